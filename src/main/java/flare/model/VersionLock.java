package flare.model;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * What keeps a version from being deleted: a retention until its time has come, a legal hold until it is taken off.
 * Either is enough.
 *
 * @param legalHold empty: nobody ever said
 */
public record VersionLock(Optional<Retention> retention, Optional<Boolean> legalHold) {

    public static final VersionLock NONE = new VersionLock(Optional.empty(), Optional.empty());

    public enum Mode {
        /** Whoever has the right to may lift it before its time. */
        GOVERNANCE,
        /** Nobody may: the time can only be put off. */
        COMPLIANCE
    }

    /** @param until to the millisecond, as it is kept */
    public record Retention(Mode mode, Instant until) {

        public Retention {
            Objects.requireNonNull(mode);
            until = Instant.ofEpochMilli(until.toEpochMilli());
        }

        /** @param bypass whether who asks has, and uses, the right to lift governance */
        boolean isActive(Instant now, boolean bypass) {
            return until.isAfter(now) && !(bypass && mode == Mode.GOVERNANCE);
        }

        /** Whether it may take the place of this one while this one holds: it gives up nothing. */
        boolean isExtendedBy(Optional<Retention> next) {
            return next.filter(other -> other.mode == mode && !other.until.isBefore(until))
                    .isPresent();
        }
    }

    public VersionLock {
        Objects.requireNonNull(retention);
        Objects.requireNonNull(legalHold);
    }

    public boolean hasLegalHold() {
        return legalHold.orElse(false);
    }

    public boolean isNone() {
        return equals(NONE);
    }

    /** Whether the version must stay. */
    public boolean preventsDeletion(Instant now, boolean bypass) {
        return hasLegalHold()
                || retention.filter(one -> one.isActive(now, bypass)).isPresent();
    }

    /** Whether the retention may become another one, or none. A legal hold has no say in it. */
    public boolean allowsRetentionChange(Optional<Retention> next, Instant now, boolean bypass) {
        return retention
                .filter(one -> one.isActive(now, bypass) && !one.isExtendedBy(next))
                .isEmpty();
    }

    public VersionLock withRetention(Optional<Retention> next) {
        return new VersionLock(next, legalHold);
    }

    public VersionLock withLegalHold(boolean on) {
        return new VersionLock(retention, Optional.of(on));
    }
}
