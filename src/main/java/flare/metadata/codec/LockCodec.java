package flare.metadata.codec;

import flare.metadata.wire.BucketLockValue;
import flare.metadata.wire.LockValue;
import flare.metadata.wire.RetentionValue;
import flare.model.BucketLock;
import flare.model.BucketLock.DefaultRetention;
import flare.model.VersionLock;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import java.time.Instant;
import java.util.Optional;

/** Converts the object lock settings of buckets and versions to and from Protocol Buffers. */
public final class LockCodec {

    private LockCodec() {}

    static LockValue encode(VersionLock lock) {
        LockValue.Builder encoded = LockValue.newBuilder();
        lock.legalHold().ifPresent(encoded::setLegalHold);
        lock.retention().ifPresent(retention -> encoded.setRetention(encode(retention)));
        return encoded.build();
    }

    static VersionLock decode(LockValue lock) {
        return new VersionLock(
                lock.hasRetention() ? Optional.of(decode(lock.getRetention())) : Optional.empty(),
                lock.hasLegalHold() ? Optional.of(lock.getLegalHold()) : Optional.empty());
    }

    static RetentionValue encode(Retention retention) {
        return RetentionValue.newBuilder()
                .setUntilMillis(retention.until().toEpochMilli())
                .setCompliance(retention.mode() == Mode.COMPLIANCE)
                .build();
    }

    static Retention decode(RetentionValue retention) {
        return new Retention(mode(retention.getCompliance()), Instant.ofEpochMilli(retention.getUntilMillis()));
    }

    public static BucketLockValue encode(BucketLock lock) {
        BucketLockValue.Builder encoded = BucketLockValue.newBuilder();
        lock.defaultRetention()
                .ifPresent(retention -> encoded.setCompliance(retention.mode() == Mode.COMPLIANCE)
                        .setDays(retention.days())
                        .setYears(retention.years()));
        return encoded.build();
    }

    public static BucketLock decode(BucketLockValue lock) {
        boolean retains = lock.getDays() != 0 || lock.getYears() != 0;
        return new BucketLock(
                retains
                        ? Optional.of(new DefaultRetention(mode(lock.getCompliance()), lock.getDays(), lock.getYears()))
                        : Optional.empty());
    }

    private static Mode mode(boolean compliance) {
        return compliance ? Mode.COMPLIANCE : Mode.GOVERNANCE;
    }
}
