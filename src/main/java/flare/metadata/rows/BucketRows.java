package flare.metadata.rows;

import flare.metadata.wire.BucketRow;
import flare.metadata.wire.BucketRowOrBuilder;
import flare.metadata.wire.QuotaValue;
import flare.model.BucketId;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketInfo.Versioning;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Interprets the settings in a bucket's row. */
public final class BucketRows {

    private BucketRows() {}

    public static @Nullable BucketRow find(RowReader rows, BucketId id) {
        return rows.read(Family.BUCKET, Keys.bucket(id), BucketRow.parser());
    }

    /** Returns the row of a bucket that was found in the name index. */
    public static BucketRow indexed(RowReader rows, BucketId id) {
        return rows.existing(
                Family.BUCKET,
                Keys.bucket(id),
                BucketRow.parser(),
                () -> "The name index refers to bucket " + id.value() + ", which has no row");
    }

    /** Returns the given row of a bucket. Fails if the bucket does not exist or is not ready. */
    public static <B extends BucketRowOrBuilder> B requireUsable(BucketId id, @Nullable B bucket) {
        if (bucket == null) {
            throw notFound(id);
        }
        requireReady(bucket);
        return bucket;
    }

    public static FlareException notFound(BucketId id) {
        return new FlareException(Fault.NO_SUCH_BUCKET, "The bucket with id " + id.value() + " does not exist");
    }

    /** Fails with BUCKET_NOT_READY while the bucket is an incomplete fork. */
    public static void requireReady(BucketRowOrBuilder bucket) {
        if (!bucket.getForkingFrom().isEmpty()) {
            throw new FlareException(
                    Fault.BUCKET_NOT_READY,
                    "Bucket " + bucket.getName() + " is still being created as a fork. Try again later");
        }
    }

    public static boolean encrypts(BucketRowOrBuilder bucket) {
        return bucket.getDocumentsList().contains(DocumentKind.ENCRYPTION.name());
    }

    public static Versioning versioning(BucketRowOrBuilder bucket) {
        String state = bucket.getVersioning();
        return state.isEmpty() ? Versioning.UNVERSIONED : Versioning.valueOf(state);
    }

    /**
     * Rejects a change that would exceed the bucket's quota. A change that adds nothing is always allowed. Quotas are
     * exact, because one command both checks and updates the totals.
     *
     * @param bytes the net change in bytes
     * @param versions the net change in the number of versions
     */
    static void checkQuota(BucketRowOrBuilder bucket, long bytes, long versions) {
        if (bucket.hasQuota()) {
            long usedBytes = bucket.getBytes() + bucket.getOlderBytes() + bucket.getUploadBytes();
            Supplier<String> subject = () -> "Bucket " + bucket.getName();
            checkBytes(subject, bucket.getQuota(), usedBytes, bytes);
            checkVersions(subject, bucket.getQuota(), bucket.getObjects() + bucket.getVersions(), versions);
        }
    }

    static void checkBytes(Supplier<String> subject, QuotaValue quota, long used, long added) {
        checkLimit(subject, quota.getMaxBytes(), used, added, "bytes");
    }

    static void checkVersions(Supplier<String> subject, QuotaValue quota, long used, long added) {
        checkLimit(subject, quota.getMaxObjects(), used, added, "objects and versions");
    }

    private static void checkLimit(Supplier<String> subject, long max, long used, long added, String unit) {
        if (added > 0 && max > 0 && used + added > max) {
            String suffix = unit.equals("bytes") ? " bytes" : "";
            throw new FlareException(
                    Fault.QUOTA_EXCEEDED,
                    subject.get() + " would exceed its quota of " + max + " " + unit + " (used: " + used + suffix
                            + ", requested: " + added + suffix + ")");
        }
    }
}
