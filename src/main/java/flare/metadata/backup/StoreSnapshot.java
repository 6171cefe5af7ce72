package flare.metadata.backup;

import flare.model.BlobId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The metadata at one instant, in a form that depends neither on the disks nor on RocksDB. Only one thread may use it.
 * docs/development/backup-format.md describes the segments.
 */
public interface StoreSnapshot extends Closeable {

    /**
     * The stored bytes that a version refers to.
     *
     * @param origin the id by which backups know the bytes
     * @param current the blob that holds the bytes now
     */
    record Blob(BlobId origin, BlobId current, long size) {}

    /**
     * @param restoredAt the log index of the store's last restore, or 0
     * @param fileKeys the fingerprints of the keys that encrypted objects need, the newest last
     */
    record Summary(BackupHeader header, long restoredAt, long objects, long blobBytes, List<String> fileKeys) {}

    interface Visitor<T> {
        void visit(T value) throws IOException;
    }

    Summary summary();

    /** Returns a path for temporary files, which are deleted with the snapshot. */
    Path scratch();

    /** Visits a blob once for each slice that refers to it. */
    void forEachBlob(Visitor<Blob> visitor) throws IOException;

    /** Visits the rows in segments. A change of some rows leaves the other segments as they were. */
    void forEachSegment(Visitor<byte[]> visitor) throws IOException;
}
