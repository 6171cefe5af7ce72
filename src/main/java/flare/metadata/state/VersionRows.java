package flare.metadata.state;

import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.wire.BucketRowOrBuilder;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectKey;
import flare.model.VersionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where a key's versions are: the newest, unless it is a delete marker, in OBJECT; all others in VERSION, the newest
 * first; and which of those is the null version in NULL_VERSION. Numbers rise with every version written, so that what is
 * written last is the newest.
 */
public final class VersionRows {

    /** Rows of one key that are read to count its versions: of more delete markers in a row something stays that might go. */
    static final int MAX_SCANNED = 1000;

    private final RowReader rows;

    public VersionRows(RowReader rows) {
        this.rows = rows;
    }

    /** What a plain reader of the key gets; null where the key does not exist or a delete marker hides it. */
    @Nullable
    ObjectRow current(BucketId bucket, ObjectKey key) {
        return parse(Family.OBJECT, rows.get(Family.OBJECT, Keys.object(bucket, key)));
    }

    /** The newest of those in VERSION. */
    @Nullable
    ObjectRow newestOlder(BucketId bucket, ObjectKey key) {
        byte[] from = Keys.versions(bucket, key.bytes());
        try (RowScan scan = rows.scan(Family.VERSION, from, Keys.prefixEnd(from))) {
            return scan.next() ? parse(Family.VERSION, scan.value()) : null;
        }
    }

    /** One of those in VERSION, by its number. */
    @Nullable
    ObjectRow older(BucketId bucket, ObjectKey key, long number) {
        return parse(Family.VERSION, rows.get(Family.VERSION, Keys.version(bucket, key.bytes(), number)));
    }

    /** By its number, wherever it is. */
    public @Nullable ObjectRow byNumber(BucketId bucket, ObjectKey key, long number) {
        ObjectRow current = current(bucket, key);
        return current != null && current.getVersion() == number ? current : older(bucket, key, number);
    }

    /** The key's newest version or delete marker. */
    @Nullable
    ObjectRow newest(BucketId bucket, ObjectKey key) {
        ObjectRow current = current(bucket, key);
        return current == null ? newestOlder(bucket, key) : current;
    }

    /** The next newer one; null for the newest. */
    @Nullable
    ObjectRow successor(BucketId bucket, ObjectKey key, long number) {
        byte[] prefix = Keys.versions(bucket, key.bytes());
        try (RowScan scan = rows.scan(Family.VERSION, prefix, Keys.prefixEnd(prefix))) {
            boolean found = scan.seekBefore(Keys.version(bucket, key.bytes(), number))
                    && Arrays.compareUnsigned(scan.key(), prefix) > 0;
            if (found) {
                return parse(Family.VERSION, scan.value());
            }
        }
        ObjectRow current = current(bucket, key);
        return current == null || current.getVersion() == number ? null : current;
    }

    /** The next older one; null for the oldest. */
    @Nullable
    ObjectRow predecessor(BucketId bucket, ObjectKey key, long number) {
        byte[] from = Keys.after(Keys.version(bucket, key.bytes(), number));
        try (RowScan scan = rows.scan(Family.VERSION, from, Keys.prefixEnd(Keys.versions(bucket, key.bytes())))) {
            return scan.next() ? parse(Family.VERSION, scan.value()) : null;
        }
    }

    /** The next older ones, up to a limit. */
    List<ObjectRow> olderThan(BucketId bucket, ObjectKey key, long number) {
        List<ObjectRow> older = new ArrayList<>();
        byte[] from = Keys.after(Keys.version(bucket, key.bytes(), number));
        try (RowScan scan = rows.scan(Family.VERSION, from, Keys.prefixEnd(Keys.versions(bucket, key.bytes())))) {
            while (older.size() < MAX_SCANNED && scan.next()) {
                older.add(EntryBatch.parse(Family.VERSION, scan.value(), ObjectRow.parser()));
            }
        }
        return older;
    }

    /** Whether a delete marker is all that there is of its key. */
    boolean isAlone(BucketId bucket, ObjectKey key, ObjectRow marker) {
        ObjectRow newest = newest(bucket, key);
        return marker.getDeleteMarker()
                && newest != null
                && newest.getVersion() == marker.getVersion()
                && predecessor(bucket, key, marker.getVersion()) == null;
    }

    /**
     * How many versions there are between this one and the key's newest. Delete markers don't count, nor does what is past the
     * limits: then there are more than it says.
     */
    int countNewerNoncurrent(BucketId bucket, ObjectKey key, long number, int max) {
        byte[] from = Keys.versions(bucket, key.bytes());
        int count = 0;
        try (RowScan scan = rows.scan(Family.VERSION, from, Keys.version(bucket, key.bytes(), number))) {
            for (int scanned = 0; count < max && scanned < MAX_SCANNED && scan.next(); scanned++) {
                count += EntryBatch.parse(Family.VERSION, scan.value(), ObjectRow.parser())
                                .getDeleteMarker()
                        ? 0
                        : 1;
            }
        }
        return count;
    }

    /** The null version, if it is in VERSION. */
    public @Nullable ObjectRow olderNull(BucketId bucket, ObjectKey key) {
        byte[] number = rows.get(Family.NULL_VERSION, Keys.object(bucket, key));
        ObjectRow row = number == null
                ? null
                : older(bucket, key, ByteBuffer.wrap(number).getLong());
        return row == null || row.getNamed() ? null : row;
    }

    /** By the id that clients have; a marker as well. */
    @Nullable
    ObjectRow find(BucketId bucket, ObjectKey key, VersionId id) {
        ObjectRow current = current(bucket, key);
        if (current != null && ValueCodec.id(current).equals(id)) {
            return current;
        }
        if (id.isNull()) {
            return olderNull(bucket, key);
        }
        ObjectRow row = older(bucket, key, id.number());
        return row != null && row.getNamed() ? row : null;
    }

    /**
     * The object that a reader means. NO_SUCH_KEY, NO_SUCH_VERSION; METHOD_NOT_ALLOWED for a delete marker named by its
     * id. A delete marker that stands in the way is named by the refusal.
     *
     * @param version empty: the newest
     */
    ObjectRow readable(BucketRowOrBuilder bucket, ObjectKey key, Optional<VersionId> version) {
        BucketId id = new BucketId(bucket.getId());
        if (version.isPresent()) {
            ObjectRow row = find(id, key, version.get());
            if (row == null) {
                throw new FlareException(
                        Fault.NO_SUCH_VERSION, "there is no version " + version.get() + " of key " + key);
            } else if (row.getDeleteMarker()) {
                throw FlareException.ofDeleteMarker(
                        Fault.METHOD_NOT_ALLOWED,
                        "version " + version.get() + " of key " + key + " is a delete marker",
                        version.get());
            }
            return row;
        }
        ObjectRow row = current(id, key);
        if (row == null) {
            ObjectRow marker = bucket.getVersions() == 0 ? null : newestOlder(id, key);
            String message = "there is no object with key " + key;
            throw marker == null
                    ? new FlareException(Fault.NO_SUCH_KEY, message)
                    : FlareException.ofDeleteMarker(Fault.NO_SUCH_KEY, message, ValueCodec.id(marker));
        }
        return row;
    }

    /** Whether the key is there to be read, and its version is older than the one of that number. */
    boolean isNewestBefore(BucketId bucket, ObjectKey key, long number) {
        ObjectRow newest = current(bucket, key);
        return newest != null && newest.getVersion() < number;
    }

    /** Whether the row, which is there, is its key's newest. */
    boolean isLatest(BucketId bucket, ObjectKey key, ObjectRow row) {
        ObjectRow newest = current(bucket, key);
        if (newest == null) {
            newest = newestOlder(bucket, key);
        }
        return newest != null && newest.getVersion() == row.getVersion();
    }

    /** The internal number of a version that may be gone; of the null version one above all then, since any may have been older. */
    long number(BucketId bucket, ObjectKey key, VersionId id) {
        if (!id.isNull()) {
            return id.number();
        }
        ObjectRow row = find(bucket, key, id);
        return row == null ? Long.MAX_VALUE : row.getVersion();
    }

    private static @Nullable ObjectRow parse(Family family, byte @Nullable [] row) {
        return row == null ? null : EntryBatch.parse(family, row, ObjectRow.parser());
    }
}
