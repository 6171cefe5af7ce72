package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.SpaceTally;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.BucketRowOrBuilder;
import flare.model.Fault;
import flare.model.Quota;
import java.util.Optional;

/** How much buckets may hold. Exact, since the rows that count it are changed by the very commands that are judged. */
final class Quotas {

    static final Effects<Quotas> HANDLERS = new Effects<Quotas>().on(Command.SetQuota.class, Quotas::set);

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
                () -> "what is stored is still being counted, after an update: try again later");
        bucket.setQuota(ValueCodec.encode(set.quota()));
        return new Command.Done();
    }

    /**
     * Refuses what would take the bucket past its quota. What takes nothing more always goes, however full the bucket is.
     *
     * @param bytes that come, less those that go with what is replaced
     * @param versions likewise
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
                () -> "bucket " + bucket.getName() + " may hold " + max.orElseThrow() + " " + unit + ", and has " + used
                        + ": " + added + " more do not fit");
    }
}
