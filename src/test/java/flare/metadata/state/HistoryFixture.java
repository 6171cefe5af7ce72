package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.metadata.HistoryCommand;
import flare.metadata.HistoryQuery;
import flare.metadata.Query;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.history.BucketHistory;
import flare.model.history.EncryptionRules;
import flare.model.history.HistoryJob;
import flare.model.history.KeySelection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;

/** A cluster whose bucket has history, with helpers to write objects and run jobs. */
abstract class HistoryFixture extends VersionRulesFixture {

    static final Duration KEEP = Duration.ofDays(7);
    static final BucketName NAME = new BucketName("object");
    static final BucketName FORK = new BucketName("fork");

    @BeforeEach
    void enableHistory() throws Exception {
        for (int level = 2; level <= FeatureLevel.BASELINE; level++) {
            accept(new Command.RaiseFeatureLevel(level));
        }
        accept(new Command.CountSpace(1000, TERM));
        accept(new HistoryCommand.SetHistory(BUCKET, KEEP, Optional.empty(), false));
    }

    static Command.PutObject upload(String key, int size) {
        return Commands.putObject(
                BUCKET,
                ObjectKey.of(key),
                size,
                "etag",
                ObjectAttributes.NONE,
                new Command.NewContent.Inline(new byte[size]),
                WriteCondition.NONE);
    }

    /** Returns the point of the write, which is also the number of its version. */
    long write(String key, int size) throws Exception {
        return accept(upload(key, size)).version();
    }

    void remove(String key) throws Exception {
        accept(Commands.deleteObject(BUCKET, ObjectKey.of(key), WriteCondition.NONE));
    }

    HistoryJob restore(long point) throws Exception {
        return run(new HistoryCommand.StartRestore(BUCKET, point, KeySelection.ALL, true, EncryptionRules.BUCKET));
    }

    static HistoryCommand.StartFork fork(long point, BucketName destination) {
        return new HistoryCommand.StartFork(
                BUCKET, Optional.of(point), KeySelection.ALL, destination, EncryptionRules.BUCKET);
    }

    HistoryJob run(HistoryCommand<Long> start) throws Exception {
        accept(start);
        finishJob();
        return jobs().get(0);
    }

    /** Returns the number of steps that the running job needed. */
    int finishJob() throws Exception {
        HistoryJob job = history().job().orElseThrow();
        Command<Boolean> step = job.isCopying()
                ? new HistoryCommand.ContinueCopy(BUCKET, job.id(), 1000)
                : new HistoryCommand.ContinueRemoval(BUCKET, job.id(), 1000);
        int steps = 1;
        while (accept(step)) {
            assertThat(++steps).isLessThan(100);
        }
        return steps;
    }

    long trim() throws Exception {
        return accept(new HistoryCommand.TrimHistory(BUCKET, now(), 1000));
    }

    BucketHistory history() {
        return state.query(new HistoryQuery.GetHistory(BUCKET)).orElseThrow();
    }

    List<HistoryJob> jobs() {
        return state.query(new HistoryQuery.ListJobs(BUCKET));
    }

    void rejectQuery(Fault fault, Query<?> query) {
        assertThatThrownBy(() -> state.query(query))
                .as("%s", query)
                .isInstanceOfSatisfying(
                        FlareException.class,
                        failure -> assertThat(failure.fault()).isEqualTo(fault));
    }
}
