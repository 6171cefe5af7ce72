package flare.metadata.rows;

import flare.metadata.codec.ValueCodec;
import flare.metadata.wire.BucketRowOrBuilder;
import flare.metadata.wire.ObjectRow;
import flare.metadata.wire.WrappedKeyValue;
import flare.model.BucketId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.encryption.WrappedKey;
import flare.model.replica.VersionOrder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the versions of a key. The newest version is in the column family OBJECT, unless it is a delete marker. All
 * other versions are in the column family VERSION, newest first. If the null version is in VERSION, a row in
 * NULL_VERSION points to it. Version numbers increase with every write. Most version ids contain the version's number;
 * the column family VERSION_ID has a row for each of the others.
 */
public final class VersionRows {

    /**
     * The maximum number of rows to scan per key. If a key has more delete markers than this, lifecycle rules may fail
     * to remove an expired version.
     */
    static final int MAX_SCANNED = 1000;

    /** The maximum number of versions that one log entry may renumber. */
    public static final int MAX_RENUMBERED = 10_000;

    private static final int HIDDEN_MD5_LEVEL = 13;
    private static final Pattern MD5 = Pattern.compile("[0-9a-f]{32}");

    private final RowReader rows;

    public VersionRows(RowReader rows) {
        this.rows = rows;
    }

    /** Returns the current version, or null if the key does not exist or its newest version is a delete marker. */
    @Nullable
    public ObjectRow current(BucketId bucket, ObjectKey key) {
        return parse(Family.OBJECT, rows.get(Family.OBJECT, Keys.object(bucket, key)));
    }

    /** Returns the key's newest row in the column family VERSION. */
    @Nullable
    public ObjectRow newestOlder(BucketId bucket, ObjectKey key) {
        return parse(Family.VERSION, rows.firstVersion(Keys.versions(bucket, key.bytes())));
    }

    @Nullable
    public ObjectRow older(BucketId bucket, ObjectKey key, long number) {
        return parse(Family.VERSION, rows.get(Family.VERSION, Keys.version(bucket, key.bytes(), number)));
    }

    /** Returns the current or noncurrent version with this number. */
    public @Nullable ObjectRow byNumber(BucketId bucket, ObjectKey key, long number) {
        ObjectRow current = current(bucket, key);
        return current != null && current.getVersion() == number ? current : older(bucket, key, number);
    }

    /** Returns the key's newest version or delete marker. */
    @Nullable
    public ObjectRow newest(BucketId bucket, ObjectKey key) {
        ObjectRow current = current(bucket, key);
        return current == null ? newestOlder(bucket, key) : current;
    }

    /** Returns the next newer version, or null for the newest. */
    @Nullable
    public ObjectRow successor(BucketId bucket, ObjectKey key, long number) {
        // Without a newer row to stop at, the backward scan would cross the tombstones of all newer versions.
        ObjectRow first = newestOlder(bucket, key);
        if (first != null && first.getVersion() > number) {
            byte[] prefix = Keys.versions(bucket, key.bytes());
            try (RowScan scan = rows.scan(Family.VERSION, prefix, Keys.prefixEnd(prefix))) {
                return scan.seekBefore(Keys.version(bucket, key.bytes(), number))
                        ? parse(Family.VERSION, scan.value())
                        : first;
            }
        }
        ObjectRow current = current(bucket, key);
        return current == null || current.getVersion() == number ? null : current;
    }

    /** Returns the next older version, or null for the oldest. */
    @Nullable
    public ObjectRow predecessor(BucketId bucket, ObjectKey key, long number) {
        byte[] from = Keys.after(Keys.version(bucket, key.bytes(), number));
        try (RowScan scan = rows.scan(Family.VERSION, from, Keys.prefixEnd(Keys.versions(bucket, key.bytes())))) {
            return scan.next() ? parse(Family.VERSION, scan.value()) : null;
        }
    }

    /** Returns up to {@link #MAX_SCANNED} older versions, newest first. */
    public List<ObjectRow> olderThan(BucketId bucket, ObjectKey key, long number) {
        byte[] from = Keys.after(Keys.version(bucket, key.bytes(), number));
        byte[] to = Keys.prefixEnd(Keys.versions(bucket, key.bytes()));
        return rows.list(Family.VERSION, from, to, MAX_SCANNED, scan -> read(Family.VERSION, scan.value()));
    }

    /** Visits the key's versions, newest first, up to the first one that is not newer than {@code version}. */
    public void forEachNewer(BucketId bucket, ObjectInfo version, Consumer<ObjectRow> action) {
        ObjectKey key = version.key();
        ObjectRow current = current(bucket, key);
        if (current != null) {
            if (!isNewer(current, version)) {
                return;
            }
            action.accept(current);
        }
        byte[] from = Keys.versions(bucket, key.bytes());
        try (RowScan scan = rows.scan(Family.VERSION, from, Keys.prefixEnd(from))) {
            while (scan.next()) {
                ObjectRow row = read(Family.VERSION, scan.value());
                if (!isNewer(row, version)) {
                    return;
                }
                action.accept(row);
            }
        }
    }

    /** Compares the ids only for equal times, because parsing them is slow. Their text decides if their hashes collide. */
    private static boolean isNewer(ObjectRow row, ObjectInfo version) {
        if (orderMillis(row) != version.orderMillis()) {
            return orderMillis(row) > version.orderMillis();
        }
        int comparison = order(row).compareTo(VersionOrder.of(version));
        return comparison == 0
                ? ValueCodec.id(row).text().compareTo(version.versionId().text()) > 0
                : comparison > 0;
    }

    /** Returns true if the row is a delete marker and the key has no other versions. */
    public boolean isAlone(BucketId bucket, ObjectKey key, ObjectRow marker) {
        ObjectRow newest = newest(bucket, key);
        return marker.getDeleteMarker()
                && newest != null
                && newest.getVersion() == marker.getVersion()
                && predecessor(bucket, key, marker.getVersion()) == null;
    }

    /**
     * Counts the noncurrent versions that are newer than this one, excluding delete markers. The result is a lower
     * bound, because counting stops at {@code max} versions or {@link #MAX_SCANNED} rows.
     */
    public int countNewerNoncurrent(BucketId bucket, ObjectKey key, long number, int max) {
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

    /** Returns the key's null version if it is noncurrent or a delete marker. Otherwise, returns null. */
    public @Nullable ObjectRow olderNull(BucketId bucket, ObjectKey key) {
        byte[] number = rows.get(Family.NULL_VERSION, Keys.object(bucket, key));
        ObjectRow row = number == null
                ? null
                : older(bucket, key, ByteBuffer.wrap(number).getLong());
        return row == null || row.getNamed() ? null : row;
    }

    /** Returns the version or delete marker with this S3 version id. */
    @Nullable
    public ObjectRow find(BucketId bucket, ObjectKey key, VersionId id) {
        ObjectRow current = current(bucket, key);
        if (current != null && ValueCodec.id(current).equals(id)) {
            return current;
        }
        if (id.isNull()) {
            return olderNull(bucket, key);
        }
        ObjectRow row = older(bucket, key, id.number());
        if (row == null || !ValueCodec.id(row).equals(id)) {
            byte[] number = rows.get(Family.VERSION_ID, Keys.versionId(bucket, key.bytes(), id.toString()));
            row = number == null
                    ? null
                    : older(bucket, key, ByteBuffer.wrap(number).getLong());
        }
        return row != null && ValueCodec.id(row).equals(id) ? row : null;
    }

    /** Returns true if the version has a row in the column family VERSION_ID. */
    public static boolean isIndexedById(ObjectRow row) {
        return !row.getId().isEmpty() && ValueCodec.id(row).number() != row.getVersion();
    }

    public static VersionOrder order(ObjectRow row) {
        return VersionOrder.of(orderMillis(row), ValueCodec.id(row));
    }

    private static long orderMillis(ObjectRow row) {
        long offset =
                row.getProvenance().getOrderOffsetMillis() + row.getTracking().getOrderOffsetMillis();
        return row.getModifiedMillis() + offset;
    }

    /** Returns the id of a named version that is written in this cluster. */
    public static VersionId localId(BucketRowOrBuilder bucket, long number) {
        return bucket.hasSite() ? VersionId.global(number, bucket.getSite()) : new VersionId(number);
    }

    /**
     * Returns the version to read, by default the newest. Fails with NO_SUCH_KEY or NO_SUCH_VERSION, and with
     * METHOD_NOT_ALLOWED if the id names a delete marker. If a delete marker causes the failure, the exception carries
     * its id.
     */
    public ObjectRow readable(BucketRowOrBuilder bucket, ObjectKey key, Optional<VersionId> version) {
        BucketId id = new BucketId(bucket.getId());
        if (version.isPresent()) {
            ObjectRow row = find(id, key, version.get());
            if (row == null) {
                throw new FlareException(
                        Fault.NO_SUCH_VERSION, "Version " + version.get() + " of key " + key + " does not exist");
            } else if (row.getDeleteMarker()) {
                throw FlareException.ofDeleteMarker(
                        Fault.METHOD_NOT_ALLOWED,
                        "Version " + version.get() + " of key " + key + " is a delete marker",
                        version.get());
            }
            return row;
        }
        ObjectRow row = current(id, key);
        if (row == null) {
            ObjectRow marker = bucket.getVersions() == 0 ? null : newestOlder(id, key);
            String message = "The key " + key + " does not exist";
            throw marker == null
                    ? new FlareException(Fault.NO_SUCH_KEY, message)
                    : FlareException.ofDeleteMarker(Fault.NO_SUCH_KEY, message, ValueCodec.id(marker));
        }
        return row;
    }

    /** Returns true if the key has a current version whose version number is less than {@code number}. */
    public boolean isNewestBefore(BucketId bucket, ObjectKey key, long number) {
        ObjectRow newest = current(bucket, key);
        return newest != null && newest.getVersion() < number;
    }

    public boolean isLatest(BucketId bucket, ObjectKey key, ObjectRow row) {
        ObjectRow newest = newest(bucket, key);
        return newest != null && newest.getVersion() == row.getVersion();
    }

    /**
     * Returns the internal number for a listing's marker, even if its version no longer exists. If the id of a deleted
     * version does not contain its number, the version is treated as newer than all others.
     */
    public long number(BucketRowOrBuilder bucket, ObjectKey key, VersionId id) {
        boolean local = !id.isNull() && id.equals(localId(bucket, id.number()));
        if (local && !bucket.getTracked()) {
            return id.number();
        }
        BucketId bucketId = new BucketId(bucket.getId());
        ObjectRow row = find(bucketId, key, id);
        if (row != null) {
            return row.getVersion();
        }
        return local
                ? id.number()
                : OrderMarker.parse(id)
                        .map(marker -> marker.resolve(this, bucketId, key))
                        .orElse(Long.MAX_VALUE);
    }

    /**
     * Parses the row of a version. Before feature level 6, a copy to SSE-C kept the MD5 of the plaintext as its ETag.
     * Listings would show that hash to callers without the key, so an opaque ETag takes its place.
     */
    public ObjectRow read(Family family, byte[] bytes) {
        ObjectRow row = EntryBatch.parse(family, bytes, ObjectRow.parser());
        WrappedKeyValue key = row.getExtras().getEncryption();
        if (!key.getMode().equals(WrappedKey.Mode.SSE_C.name())
                || !MD5.matcher(row.getEtag()).matches()) {
            return row;
        }
        if (MetaRows.featureLevel(rows) < HIDDEN_MD5_LEVEL) {
            return row;
        }
        String opaque = UUID.nameUUIDFromBytes(key.getWrapped().toByteArray()).toString();
        return row.toBuilder().setEtag(opaque.replace("-", "") + "-1").build();
    }

    private @Nullable ObjectRow parse(Family family, byte @Nullable [] row) {
        return row == null ? null : read(family, row);
    }
}
