package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.BucketLock;
import flare.model.BucketLock.DefaultRetention;
import flare.model.Fault;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.VersionId;
import flare.model.VersionLock;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import flare.model.WriteCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which versions object lock protects, for how long, and who may override it. */
final class LockRulesTest extends VersionRulesFixture {

    private static final Optional<VersionId> NEWEST = Optional.empty();

    @BeforeEach
    void upgrade() throws Exception {
        for (int level = 2; level < FeatureLevel.RETENTION_FROM_LOG_TIME; level++) {
            accept(new Command.RaiseFeatureLevel(level));
        }
    }

    @Test
    void objectLockRequiresVersioning() throws Exception {
        Command.SetObjectLock lock = new Command.SetObjectLock(BUCKET, new BucketLock(Optional.empty()));
        reject(Fault.INVALID_BUCKET_STATE, lock);
        put("a");
        reject(Fault.INVALID_REQUEST, retention(Mode.GOVERNANCE, 10, false));
        reject(Fault.INVALID_REQUEST, new Command.SetLegalHold(BUCKET, KEY, NEWEST, true));
        reject(Fault.INVALID_REQUEST, locked("b", Mode.GOVERNANCE, 10));
        versioning(true);
        accept(lock);
        accept(retention(Mode.GOVERNANCE, 10, false));
        reject(Fault.INVALID_BUCKET_STATE, new Command.SetVersioning(BUCKET, false));
    }

    @Test
    void complianceRetentionCannotBeBypassed() throws Exception {
        lockable(Optional.empty());
        VersionId version = accept(locked("a", Mode.COMPLIANCE, 60)).versionId();
        reject(Fault.ACCESS_DENIED, deletion(version, false));
        reject(Fault.ACCESS_DENIED, deletion(version, true));
        reject(Fault.ACCESS_DENIED, retention(Mode.COMPLIANCE, 59, true));
        reject(Fault.ACCESS_DENIED, retention(Mode.GOVERNANCE, 90, true));
        reject(Fault.ACCESS_DENIED, new Command.SetRetention(BUCKET, KEY, NEWEST, Optional.empty(), true));
        accept(retention(Mode.COMPLIANCE, 90, false));
        pass(Duration.ofSeconds(89));
        reject(Fault.ACCESS_DENIED, deletion(version, true));
        pass(Duration.ofSeconds(2));
        assertThat(accept(deletion(version, false)).removed()).isTrue();
    }

    @Test
    void governanceRetentionIsBypassedOnlyOnRequest() throws Exception {
        lockable(Optional.empty());
        VersionId version = accept(locked("a", Mode.GOVERNANCE, 60)).versionId();
        reject(Fault.ACCESS_DENIED, deletion(version, false));
        reject(Fault.ACCESS_DENIED, retention(Mode.GOVERNANCE, 30, false));
        reject(Fault.ACCESS_DENIED, retention(Mode.COMPLIANCE, 90, false));
        accept(retention(Mode.GOVERNANCE, 60, false));
        accept(retention(Mode.GOVERNANCE, 30, true));
        assertThat(accept(deletion(version, true)).removed()).isTrue();
    }

    @Test
    void untrustedClockDoesNotEndALock() throws Exception {
        lockable(Optional.empty());
        VersionId version = accept(locked("a", Mode.COMPLIANCE, 60)).versionId();
        long earliest = now().toEpochMilli();
        pass(Duration.ofDays(3650));
        Envelope deletion = new Envelope(0, 0, 0, deletion(version, false));
        LogTime jumped = new LogTime(now().toEpochMilli(), earliest);
        index++;
        Outcome outcome = state.apply(new Position(TERM, index), jumped, List.of(deletion))
                .get(0);
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    void legalHoldAppliesUntilRemovedRegardlessOfRetention() throws Exception {
        lockable(Optional.empty());
        VersionId version = put("a").versionId();
        accept(new Command.SetLegalHold(BUCKET, KEY, NEWEST, true));
        pass(Duration.ofDays(36_500));
        reject(Fault.ACCESS_DENIED, deletion(version, true));
        accept(new Command.SetLegalHold(BUCKET, KEY, NEWEST, false));
        assertThat(accept(deletion(version, false)).removed()).isTrue();
    }

    @Test
    void lockedKeyAcceptsNewVersionsAndUnlockedDeleteMarkers() throws Exception {
        lockable(Optional.of(new DefaultRetention(Mode.COMPLIANCE, 1, 0)));
        VersionId first = put("a").versionId();
        put("b");
        VersionId marker = delete().versionId().orElseThrow();
        assertThat(accept(deletion(marker, false)).removed()).isTrue();
        reject(Fault.ACCESS_DENIED, deletion(first, true));
    }

    @Test
    void defaultRetentionAppliesToLaterVersionsWithoutTheirOwn() throws Exception {
        lockable(Optional.empty());
        assertThat(put("a").extras().lock()).isEqualTo(VersionLock.NONE);
        lockable(Optional.of(new DefaultRetention(Mode.GOVERNANCE, 0, 1)));
        ObjectInfo byDefault = put("b");
        Retention retention = byDefault.extras().lock().retention().orElseThrow();
        assertThat(retention.mode()).isEqualTo(Mode.GOVERNANCE);
        assertThat(Duration.between(byDefault.lastModified(), retention.until()).toDays())
                .isBetween(365L, 366L);
        ObjectInfo requested = accept(locked("c", Mode.COMPLIANCE, 5));
        assertThat(requested.extras().lock().retention().orElseThrow().mode()).isEqualTo(Mode.COMPLIANCE);
    }

    @Test
    void aClockThatIsBehindShortensTheDefaultRetentionOnlyBeforeTheUpgrade() throws Exception {
        lockable(Optional.of(new DefaultRetention(Mode.COMPLIANCE, 30, 0)));
        pass(Duration.ofDays(100));
        long behind = now().minus(Duration.ofDays(20)).toEpochMilli();
        assertThat(retentionAt(new LogTime(now().toEpochMilli(), behind)))
                .isCloseTo(Duration.ofDays(10), Duration.ofMinutes(1));

        accept(new Command.RaiseFeatureLevel(FeatureLevel.RETENTION_FROM_LOG_TIME));

        // The clock is still a little behind, or it was corrected after the start.
        for (long stamp : List.of(now().minus(Duration.ofHours(12)).toEpochMilli(), now().toEpochMilli())) {
            assertThat(retentionAt(new LogTime(stamp, behind))).isCloseTo(Duration.ofDays(30), Duration.ofMinutes(1));
        }
    }

    /** A clock that is behind and a clock that was ahead produce the same entries. */
    @Test
    void setsNoDefaultRetentionWhileTheClockIsFarBehindTheLogTime() throws Exception {
        accept(new Command.RaiseFeatureLevel(FeatureLevel.RETENTION_FROM_LOG_TIME));
        lockable(Optional.of(new DefaultRetention(Mode.COMPLIANCE, 30, 0)));
        LogTime correct = new LogTime(now().toEpochMilli(), now().toEpochMilli());
        state.apply(
                new Position(TERM, ++index),
                LogTime.of(now().plus(Duration.ofDays(3650)).toEpochMilli()),
                List.of());

        assertThat(applyWith(correct, put(KEY, "a", WriteCondition.NONE)))
                .asString()
                .contains("reset-time");
        assertThat(state.query(new Query.GetCounts()).objects()).isZero();

        applyWith(correct, new Command.ResetTime(now()));
        assertThat(retentionAt(correct)).isCloseTo(Duration.ofDays(30), Duration.ofMinutes(1));
    }

    @Test
    void setsNoDefaultRetentionWhileTheClocksDisagreeExceptBeforeTheUpgrade() throws Exception {
        lockable(Optional.of(new DefaultRetention(Mode.COMPLIANCE, 30, 0)));
        LogTime disputed = new LogTime(now().toEpochMilli(), Long.MAX_VALUE, true, 0, 0);
        assertThat(retentionAt(disputed)).isCloseTo(Duration.ofDays(30), Duration.ofMinutes(1));

        accept(new Command.RaiseFeatureLevel(FeatureLevel.RETENTION_FROM_LOG_TIME));
        assertThat(applyWith(disputed, put(KEY, "b", WriteCondition.NONE)))
                .asString()
                .contains("differ by more than a day");
    }

    private Outcome applyWith(LogTime time, Command<?> command) throws Exception {
        return state.apply(new Position(TERM, ++index), time, List.of(new Envelope(0, 0, 0, command)))
                .get(0);
    }

    private Duration retentionAt(LogTime time) throws Exception {
        applyWith(time, put(KEY, "a", WriteCondition.NONE));
        ObjectInfo stored = state.query(new Query.StatObject(BUCKET, KEY));
        return Duration.between(
                now(), stored.extras().lock().retention().orElseThrow().until());
    }

    private void lockable(Optional<DefaultRetention> byDefault) throws Exception {
        versioning(true);
        accept(new Command.SetObjectLock(BUCKET, new BucketLock(byDefault)));
    }

    private Instant in(int seconds) {
        return now().plusSeconds(seconds);
    }

    private Command.PutObject locked(String etag, Mode mode, int seconds) {
        Command.PutObject put = put(KEY, etag, WriteCondition.NONE);
        VersionLock lock = new VersionLock(Optional.of(new Retention(mode, in(seconds))), Optional.empty());
        return new Command.PutObject(
                put.bucket(),
                put.key(),
                put.size(),
                put.etag(),
                put.attributes(),
                ObjectExtras.NONE.withLock(lock),
                put.content(),
                put.condition(),
                Optional.empty());
    }

    private Command.SetRetention retention(Mode mode, int seconds, boolean bypass) {
        return new Command.SetRetention(BUCKET, KEY, NEWEST, Optional.of(new Retention(mode, in(seconds))), bypass);
    }

    private static Command.DeleteObject deletion(VersionId version, boolean bypass) {
        return new Command.DeleteObject(BUCKET, KEY, Optional.of(version), WriteCondition.NONE, bypass);
    }
}
