package flare.metadata.rows;

import flare.metadata.wire.BlobRow;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.CountersRowOrBuilder;
import flare.model.BucketId;
import flare.model.UploadRef;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the totals of stored bytes. Older releases did not keep these totals, so {@code SpaceCommands} computes
 * them once by scanning all rows, family by family in key order. A change to a row updates the totals only if the scan
 * has already passed that row. The totals are therefore correct when the scan ends, and identical on all peers. Each
 * {@link DeclaredPrefix} follows the same rule with a scan of its own.
 */
public final class SpaceTally {

    /** The scan order. Rows that refer to blobs come first, because a blob's unused bytes depend on them. */
    public static final List<Family> SCAN_ORDER =
            List.of(Family.EXTENTS, Family.PART, Family.BLOB, Family.OBJECT, Family.VERSION);

    private final CountersRow.Builder counters;
    private final Function<BucketId, BucketPrefixes> prefixes;

    SpaceTally(CountersRow.Builder counters, Function<BucketId, BucketPrefixes> prefixes) {
        this.counters = counters;
        this.prefixes = prefixes;
    }

    public boolean isStarted() {
        return counters.getSpacePhase() > 0;
    }

    public static boolean isComplete(CountersRowOrBuilder counters) {
        return counters.getSpacePhase() > SCAN_ORDER.size();
    }

    /** Returns true if the scan has passed this key, so that a row with this key is included in the totals. */
    public boolean isCounted(Family family, byte[] key) {
        int phase = counters.getSpacePhase();
        int familyPhase = SCAN_ORDER.indexOf(family) + 1;
        if (familyPhase != phase) {
            return familyPhase < phase;
        }
        return !counters.getSpacePosition().isEmpty()
                && Arrays.compareUnsigned(key, counters.getSpacePosition().toByteArray()) <= 0;
    }

    /** Records a change in the number and the size of the rows in OBJECT. */
    public void object(BucketRow.Builder bucket, byte[] key, int rows, long change) {
        bucket.setObjects(bucket.getObjects() + rows);
        counters.setObjects(counters.getObjects() + rows);
        prefixes.apply(new BucketId(bucket.getId())).record(Family.OBJECT, key, rows, change);
        if (isCounted(Family.OBJECT, key)) {
            addObject(bucket, change);
        }
    }

    public void addObject(BucketRow.Builder bucket, long change) {
        bucket.setBytes(bucket.getBytes() + change);
        counters.setBytes(counters.getBytes() + change);
    }

    /** Records a change in the number and the size of the rows in VERSION. */
    public void older(BucketRow.Builder bucket, byte[] key, int rows, long change) {
        bucket.setVersions(bucket.getVersions() + rows);
        prefixes.apply(new BucketId(bucket.getId())).record(Family.VERSION, key, rows, change);
        if (isCounted(Family.VERSION, key)) {
            addOlder(bucket, change);
        }
    }

    public void addOlder(BucketRow.Builder bucket, long change) {
        bucket.setOlderBytes(bucket.getOlderBytes() + change);
        counters.setOlderBytes(counters.getOlderBytes() + change);
    }

    /** Records a change in the size of a row in PART. The bucket is null if it was deleted. */
    public void part(BucketRow.@Nullable Builder bucket, UploadRef upload, int number, long change) {
        prefixes.apply(upload.bucket())
                .record(Family.UPLOAD, Keys.upload(upload.bucket(), upload.key(), upload.id()), 0, change);
        if (isCounted(Family.PART, Keys.part(upload.id(), number))) {
            addPart(bucket, change);
        }
    }

    public void addPart(BucketRow.@Nullable Builder bucket, long change) {
        if (bucket != null) {
            bucket.setUploadBytes(bucket.getUploadBytes() + change);
        }
        counters.setUploadBytes(counters.getUploadBytes() + change);
    }

    /** Records that a blob's row was created, changed or deleted. */
    public void blob(byte[] key, @Nullable BlobRow before, @Nullable BlobRow after) {
        if (isCounted(Family.BLOB, key)) {
            if (before != null) {
                add(before, -1);
            }
            if (after != null) {
                add(after, 1);
            }
        }
    }

    public void add(BlobRow blob, int sign) {
        if (blob.getReferences() > 0) {
            counters.setBlobBytes(counters.getBlobBytes() + sign * blob.getSize());
            counters.setHeldBytes(counters.getHeldBytes() + sign * held(blob));
        } else {
            counters.setDeadBytes(counters.getDeadBytes() + sign * blob.getSize());
        }
    }

    /** Returns a lower bound on the unused bytes of a blob. The real number is higher if slices of the blob overlap. */
    static long held(BlobRow blob) {
        return Math.max(0, blob.getSize() - blob.getReferredBytes());
    }
}
