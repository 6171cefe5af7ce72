package flare.background.housekeeping;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.ChangeSettings;
import flare.config.LifecycleSettings;
import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.metadata.state.StoredMetadata;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ByteSize;
import flare.model.FlareException;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.TimeGaps;
import flare.model.VersionId;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import flare.model.WriteCondition;
import flare.model.lifecycle.LifecycleDays;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRule.Expiration;
import flare.model.lifecycle.Lifecycles;
import flare.telemetry.audit.AuditLog;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Expiry after clock jumps, during an upgrade and while the clock is behind (decision 0094). */
class RunningTimeTest {
    private static final ObjectKey KEY = ObjectKey.of("key");
    private static final Duration YEAR = Duration.ofDays(365);

    private StoredMetadata metadata;
    private BlockingMetadata blocking;
    private BucketId logs;
    private BucketId vault;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        metadata = new StoredMetadata(directory);
        metadata.upgradeTo(TimeGaps.FEATURE_LEVEL - 1);
        blocking = new BlockingMetadata(metadata, Duration.ofSeconds(10));
        logs = metadata.execute(new Command.CreateBucket(new BucketName("logs")));
        vault = metadata.execute(new Command.CreateBucket(new BucketName("vault"), "", Map.of(), true));
    }

    @AfterEach
    void stop() {
        metadata.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJumpDuringAnUpgradeExpiresNoObject(boolean isFinishedLater) throws IOException {
        setRule(Lifecycles.afterDays(10));
        put(logs);
        metadata.jump(YEAR);
        assertThat(objectsAfter(4)).isOne();
        metadata.jump(YEAR);
        if (isFinishedLater) {
            metadata.finishUpgrade();
        }
        assertThat(objectsAfter(5)).isOne();
        assertThat(objectsAfter(2)).isZero();
    }

    @Test
    void aJumpDuringAnUpgradeExpiresOnlyTheChangesThatAreDue() throws IOException {
        metadata.execute(new ChangeCommand.SetFeed(logs, Optional.of(Duration.ofDays(2))));
        put(logs);
        metadata.run(Duration.ofDays(1));
        put(logs);
        metadata.jump(YEAR);
        assertThat(changesAfter(0)).isEqualTo(2);
        assertThat(changesAfter(1)).isOne();
    }

    @Test
    void expiryContinuesWhileTheClockIsBehind() throws IOException {
        finishUpgrade();
        setRule(Lifecycles.afterDays(10));
        metadata.execute(new ChangeCommand.SetFeed(logs, Optional.of(Duration.ofDays(10))));
        put(logs);
        VersionId locked = retain(put(vault), 10);

        metadata.jump(YEAR.negated());

        assertThat(changesAfter(9)).isOne();
        assertThat(objectsAfter(0)).isOne();
        assertThat(isLocked(locked)).isTrue();
        assertThat(changesAfter(2)).isZero();
        assertThat(objectsAfter(0)).isZero();
        assertThat(isLocked(locked)).isFalse();
    }

    @Test
    void aBurstOfEntriesEndsNoLockWhileTheClockIsBehind() throws IOException {
        finishUpgrade();
        VersionId locked = retain(put(vault), 1);
        metadata.jump(YEAR.negated());
        metadata.run(Duration.ofDays(1).minusMillis(10));

        for (int entry = 0; entry < 20; entry++) {
            metadata.run(Duration.ZERO);
        }

        assertThat(isLocked(locked)).isTrue();
    }

    /** The clock may be right now, and the log time wrong. */
    @Test
    void datesThatArriveWhileTheClockIsBehindWaitForIt() throws IOException {
        finishUpgrade();
        put(logs);
        VersionId locked = put(vault);
        metadata.jump(YEAR.negated());

        retain(locked, 10);
        setRule(new Expiration(Optional.empty(), Optional.of(LifecycleDays.REAL.after(metadata.now, 10)), false));

        assertThat(objectsAfter(9)).isOne();
        assertThat(isLocked(locked)).isTrue();
        metadata.run(Duration.ofDays(2));
        assertThat(isLocked(locked)).isFalse();
        metadata.jump(YEAR);
        assertThat(objectsAfter(0)).isZero();
    }

    @Test
    void aLogTimeThatNoClockHasConfirmedEndsNoLock() throws IOException {
        VersionId locked = retain(put(vault), 10);
        // An earlier version has followed a jump, and has not recorded it.
        metadata.now = metadata.now.plus(YEAR);
        put(logs);
        metadata.now = metadata.now.minus(YEAR);
        finishUpgrade();

        metadata.run(Duration.ofDays(9));
        assertThat(isLocked(locked)).isTrue();
    }

    @Test
    void aNewRetentionDoesNotInheritEarlierDowntime() throws IOException {
        finishUpgrade();
        VersionId version = put(vault);
        metadata.jump(YEAR);

        retain(version, 10);
        metadata.execute(new Command.SetLegalHold(vault, KEY, Optional.of(version), false));

        metadata.run(Duration.ofDays(9));
        assertThat(isLocked(version)).isTrue();
        metadata.run(Duration.ofDays(1));
        assertThat(isLocked(version)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 40})
    void anExtendedRetentionEndsAtTheLaterOfBothEnds(int days) throws IOException {
        finishUpgrade();
        VersionId version = retain(put(vault), 30);
        metadata.jump(YEAR);

        retain(version, days);

        metadata.run(Duration.ofDays(Math.max(30, days) - 1));
        assertThat(isLocked(version)).isTrue();
        metadata.run(Duration.ofDays(1));
        assertThat(isLocked(version)).isFalse();
    }

    private void finishUpgrade() throws IOException {
        metadata.finishUpgrade();
        metadata.run(Duration.ZERO);
    }

    private void setRule(Expiration expiration) {
        var rule = new LifecycleRule(
                "rule",
                true,
                Lifecycles.prefix(""),
                Optional.of(expiration),
                Optional.empty(),
                Optional.empty(),
                false,
                List.of());
        metadata.execute(new Command.SetLifecycle(logs, Optional.of(Lifecycles.of(List.of(rule)))));
    }

    private VersionId put(BucketId bucket) {
        var content = new Command.NewContent.Inline(new byte[1]);
        return metadata.execute(
                        Commands.putObject(bucket, KEY, 1, "e", ObjectAttributes.NONE, content, WriteCondition.NONE))
                .versionId();
    }

    private VersionId retain(VersionId version, int days) {
        Retention retention = new Retention(Mode.COMPLIANCE, metadata.now.plus(Duration.ofDays(days)));
        metadata.execute(new Command.SetRetention(vault, KEY, Optional.of(version), Optional.of(retention), false));
        return version;
    }

    /** Deletes the version if it is not locked. */
    private boolean isLocked(VersionId version) {
        try {
            metadata.execute(new Command.DeleteObject(vault, KEY, Optional.of(version), WriteCondition.NONE, false));
            return false;
        } catch (FlareException e) {
            assertThat(e).hasMessageContaining("protected by Object Lock");
            return true;
        }
    }

    private int objectsAfter(int days) throws IOException {
        var settings = new LifecycleSettings(Duration.ofDays(1), 1_000_000);
        var metrics = new LifecycleMetrics(new SimpleMeterRegistry());
        runUntilIdle(days, new LifecycleWorker(blocking, settings, 10, metrics, AuditLog.OFF, StoredMetadata.TERM));
        return blocking.read(new Query.ListVersions(logs, new byte[0], new byte[0], Query.VersionsMarker.START, 10))
                .versions()
                .size();
    }

    private int changesAfter(int days) throws IOException {
        var settings = new ChangeSettings(ByteSize.mebibytes(1));
        var metrics = new ChangeLogMetrics(new SimpleMeterRegistry(), settings);
        runUntilIdle(days, new TrimWorker(blocking, settings, metrics, () -> metadata.now, StoredMetadata.TERM));
        return blocking.read(new ChangeQuery.ListChanges(logs, 1, 10))
                .orElseThrow()
                .changes()
                .size();
    }

    private void runUntilIdle(int days, Worker worker) throws IOException {
        metadata.run(Duration.ofDays(days));
        assertThat(Stream.generate(worker::step).limit(50).anyMatch(Worker.Step.Idle.class::isInstance))
                .isTrue();
    }
}
