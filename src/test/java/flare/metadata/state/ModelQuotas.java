package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.state.ModelBucket.Version;
import flare.model.BucketInfo.Versioning;
import flare.model.Fault;
import flare.model.ObjectKey;
import flare.model.Quota;
import flare.model.prefix.PrefixUsage;
import flare.model.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The model's quotas. It recomputes the bucket's totals for every write. */
final class ModelQuotas {

    private final ModelBuckets buckets;
    private final Supplier<ModelSpace> space;

    ModelQuotas(ModelBuckets buckets, Supplier<ModelSpace> space) {
        this.buckets = buckets;
        this.space = space;
    }

    Command.Done set(Command.SetQuota set) {
        ModelBucket bucket = buckets.get(set.bucket());
        ModelEntry.require(set.quota().isNone() || space.get().isCounted(), Fault.UNAVAILABLE, "not counted");
        bucket.quota = set.quota();
        return new Command.Done();
    }

    void check(ModelBucket bucket, ObjectKey key, long bytes) {
        check(bucket, key, bytes, Optional.empty());
    }

    void check(ModelBucket bucket, ObjectKey key, long bytes, Optional<Replica> replica) {
        boolean named = replica.map(one -> !one.id().isNull()).orElse(bucket.versioning == Versioning.ENABLED);
        Version replaced = named
                ? null
                : bucket.all().stream()
                        .filter(one -> one.info().key().equals(key)
                                && one.info().versionId().isNull())
                        .findFirst()
                        .orElse(null);
        check(bucket, key, bytes - (replaced == null ? 0 : replaced.info().size()), replaced == null ? 1 : 0);
    }

    void check(ModelBucket bucket, ObjectKey key, long bytes, long versions) {
        if (!bucket.quota.isNone()) {
            Query.BucketSpace has = space.get().space(bucket);
            check(
                    bucket.quota,
                    has.bytes() + has.olderBytes() + has.uploadBytes(),
                    bytes,
                    has.objects() + has.olderVersions(),
                    versions);
        }
        checkPrefixes(bucket, Optional.empty(), key, bytes, versions);
    }

    /** @param from the old key of a renamed object */
    void checkPrefixes(ModelBucket bucket, Optional<ObjectKey> from, ObjectKey key, long bytes, long versions) {
        for (PrefixUsage usage :
                bucket.prefixes.isEmpty() ? List.<PrefixUsage>of() : space.get().prefixes(bucket)) {
            Optional<String> folder = ListedPrefixes.folderOf(usage.rule(), key);
            if (folder.isPresent() && !folder.equals(from.flatMap(old -> ListedPrefixes.folderOf(usage.rule(), old)))) {
                PrefixUsage.Counter has = usage.counters().stream()
                        .filter(counter -> counter.folder().equals(folder.get()))
                        .findAny()
                        .orElse(new PrefixUsage.Counter("", 0, 0, 0, 0, 0));
                check(usage.rule().quota(), has.totalBytes(), bytes, has.objects() + has.olderVersions(), versions);
            }
        }
    }

    private static void check(Quota quota, long usedBytes, long bytes, long usedVersions, long versions) {
        ModelEntry.require(
                bytes <= 0 || usedBytes + bytes <= quota.maxBytes().orElse(Long.MAX_VALUE),
                Fault.QUOTA_EXCEEDED,
                "bytes");
        ModelEntry.require(
                versions <= 0 || usedVersions + versions <= quota.maxObjects().orElse(Long.MAX_VALUE),
                Fault.QUOTA_EXCEEDED,
                "objects");
    }
}
