package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.SpaceTally;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.BucketRowOrBuilder;
import flare.model.Fault;
import flare.model.Quota;
import java.util.Optional;

/** Sets and enforces bucket quotas. Quotas are exact, because one command both checks and updates the totals. */
final class Quotas {

    static final HandlerTable<Quotas> HANDLERS = new HandlerTable<Quotas>().on(Command.SetQuota.class, Quotas::set);

    private final ApplyContext entry;
    private final BucketCommands buckets;

    Quotas(ApplyContext entry, BucketCommands buckets) {
        this.entry = entry;
        this.buckets = buckets;
    }

    Command.Done set(Command.SetQuota set) {
        BucketRow.Builder bucket = buckets.get(set.bucket());
        if (set.quota().isNone()) {
            bucket.clearQuota();
            return new Command.Done();
        }
        ApplyContext.require(
                SpaceTally.isComplete(entry.batch().counters()),
                Fault.UNAVAILABLE,
                () -> "Space usage is still being calculated after an upgrade. Try again later.");
        bucket.setQuota(ValueCodec.encode(set.quota()));
        return new Command.Done();
    }

    /**
     * Rejects a change that would exceed the bucket's quota. A change that adds nothing is always allowed.
     *
     * @param bytes the net change in bytes
     * @param versions the net change in the number of versions
     */
    static void check(BucketRowOrBuilder bucket, long bytes, long versions) {
        if (!bucket.hasQuota()) {
            return;
        }
        Quota quota = ValueCodec.decode(bucket.getQuota());
        long usedBytes = bucket.getBytes() + bucket.getOlderBytes() + bucket.getUploadBytes();
        require(bucket, quota.maxBytes(), usedBytes, bytes, "bytes");
        require(
                bucket,
                quota.maxObjects(),
                bucket.getObjects() + bucket.getVersions(),
                versions,
                "objects and versions");
    }

    private static void require(BucketRowOrBuilder bucket, Optional<Long> max, long used, long added, String unit) {
        ApplyContext.require(
                added <= 0 || max.isEmpty() || used + added <= max.get(),
                Fault.QUOTA_EXCEEDED,
                () -> "Bucket " + bucket.getName() + " would exceed its quota of " + max.orElseThrow() + " " + unit
                        + " (used: " + used + ", requested: " + added + ")");
    }
}
