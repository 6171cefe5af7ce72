package flare.sync.backup;

import flare.metadata.backup.BackupException;
import flare.metadata.recovery.PortableImport;
import flare.sync.backup.files.BackupKey;
import flare.sync.backup.files.Bundle;
import flare.sync.backup.files.Item;
import flare.sync.backup.files.Manifest;
import flare.sync.backup.files.Repository;
import flare.sync.backup.files.Root;
import flare.util.rocksdb.RocksLibrary;
import flare.util.rocksdb.ScratchMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Downloads the metadata of a backup. */
public final class MetadataFetch {

    private static final byte[] WANTED = {1};
    private static final byte[] RECEIVED = {};

    private final ScratchMap segments;
    private long missing;

    /** @param metadata a metadata backup that refers to no disks, and the importer that owns its files */
    public record Fetched(PortableImport metadata, List<byte[]> fileKeys) {}

    private MetadataFetch(ScratchMap segments) {
        this.segments = segments;
    }

    /** @param work an empty directory for temporary files, which the caller deletes after closing the result's metadata */
    public static Fetched run(Repository repository, BackupKey key, Manifest backup, Path work) throws IOException {
        RocksLibrary.load(work);
        try (ScratchMap segments = new ScratchMap(work.resolve("segments"))) {
            MetadataFetch fetch = new MetadataFetch(segments);
            Root root = Root.read(repository, key, backup, fetch::want);
            PortableImport metadata = new PortableImport(work, root.header());
            try {
                List<String> damage = new ItemFetch(repository, key, fetch::wants)
                        .run(
                                backup.bundles(Bundle.Kind.METADATA),
                                _ -> (item, bundle, offset) ->
                                        fetch.add(item.id(), bundle.read(offset, (int) item.length()), metadata));
                if (fetch.missing > 0) {
                    throw new BackupException(
                            "the metadata of backup " + backup.name().number() + " is incomplete"
                                    + damage.stream()
                                            .findFirst()
                                            .map(first -> ", because " + first)
                                            .orElse("")
                                    + ". 'flare backup verify' shows which backups are intact");
                }
                return new Fetched(metadata, root.fileKeys());
            } catch (IOException | RuntimeException e) {
                metadata.close();
                throw e;
            }
        }
    }

    private void want(Item.Id id) throws IOException {
        missing++;
        segments.put(id.bytes(), WANTED);
    }

    private boolean wants(Item.Id id) throws IOException {
        return Arrays.equals(segments.get(id.bytes()), WANTED);
    }

    private synchronized void add(Item.Id id, byte[] segment, PortableImport metadata) throws IOException {
        if (wants(id)) {
            metadata.add(segment);
            segments.put(id.bytes(), RECEIVED);
            missing--;
        }
    }
}
