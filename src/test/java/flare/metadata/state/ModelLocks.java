package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.state.ModelBucket.Version;
import flare.model.BucketInfo.Versioning;
import flare.model.Fault;
import flare.model.ObjectInfo;
import flare.model.VersionLock;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import java.util.Optional;

/** The model's object lock. It is derived from the S3 rules, independently of the production code. */
final class ModelLocks {

    private final ModelEntry entry;
    private final ModelBuckets buckets;
    private final ModelCluster cluster;

    ModelLocks(ModelEntry entry, ModelBuckets buckets, ModelCluster cluster) {
        this.entry = entry;
        this.buckets = buckets;
        this.cluster = cluster;
    }

    Command.Done set(Command.SetObjectLock set) {
        ModelBucket bucket = buckets.get(set.bucket());
        ModelEntry.require(bucket.versioning == Versioning.ENABLED, Fault.INVALID_BUCKET_STATE, "no versions");
        bucket.lock = Optional.of(set.lock());
        return new Command.Done();
    }

    void require(ModelBucket bucket, VersionLock requested) {
        ModelEntry.require(requested.isNone() || bucket.lock.isPresent(), Fault.INVALID_REQUEST, "no object lock");
        requireFuture(requested.retention());
    }

    private void requireFuture(Optional<Retention> requested) {
        ModelEntry.require(
                requested.isEmpty() || requested.get().until().compareTo(entry.earliestNow()) > 0,
                Fault.INVALID_ARGUMENT,
                "past");
    }

    VersionLock lockForNewVersion(ModelBucket bucket, VersionLock requested) {
        if (requested.retention().isPresent()
                || bucket.lock.flatMap(lock -> lock.defaultRetention()).isEmpty()) {
            return requested;
        }
        boolean usesLogTime =
                cluster.state != null && cluster.state.featureLevel() >= FeatureLevel.RETENTION_FROM_LOG_TIME;
        return new VersionLock(
                Optional.of(bucket.lock
                        .get()
                        .defaultRetention()
                        .get()
                        .from(usesLogTime ? entry.now() : entry.earliestNow())),
                requested.legalHold());
    }

    void requireFree(Version version, boolean bypass) {
        VersionLock lock = version.info().extras().lock();
        boolean retained = inForce(lock) && !(bypass && lock.retention().get().mode() == Mode.GOVERNANCE);
        ModelEntry.require(!retained && !lock.legalHold().equals(Optional.of(true)), Fault.ACCESS_DENIED, "locked");
    }

    boolean inForce(VersionLock lock) {
        return lock.retention().isPresent()
                && entry.earliestNow().isBefore(lock.retention().get().until());
    }

    ObjectInfo retain(Command.SetRetention set) {
        requireFuture(set.retention());
        ModelBucket bucket = lockable(buckets.get(set.bucket()));
        Version old = bucket.readable(set.key(), set.version());
        VersionLock lock = old.info().extras().lock();
        if (inForce(lock)) {
            Retention is = lock.retention().get();
            boolean longer = set.retention().isPresent()
                    && set.retention().get().mode() == is.mode()
                    && set.retention().get().until().compareTo(is.until()) >= 0;
            ModelEntry.require(
                    longer || (is.mode() == Mode.GOVERNANCE && set.bypass()), Fault.ACCESS_DENIED, "shorter");
        }
        return replace(bucket, old, new VersionLock(set.retention(), lock.legalHold()), false);
    }

    ObjectInfo hold(Command.SetLegalHold set) {
        ModelBucket bucket = lockable(buckets.get(set.bucket()));
        Version old = bucket.readable(set.key(), set.version());
        return replace(
                bucket, old, new VersionLock(old.info().extras().lock().retention(), Optional.of(set.on())), true);
    }

    private static ModelBucket lockable(ModelBucket bucket) {
        ModelEntry.require(bucket.lock.isPresent(), Fault.INVALID_REQUEST, "no object lock");
        return bucket;
    }

    private ObjectInfo replace(ModelBucket bucket, Version old, VersionLock lock, boolean hold) {
        ObjectInfo info = old.info().withExtras(old.info().extras().withLock(lock));
        info = bucket.stamp(entry, info, false, hold);
        bucket.replace(old, new Version(info, old.content()));
        return info;
    }
}
