package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ChangeCommand;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.HistoryCommand;
import flare.metadata.HistoryQuery;
import flare.metadata.Query;
import flare.metadata.codec.EntryCodec;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.model.Cause;
import flare.model.history.Author;
import flare.model.history.EncryptionRules;
import flare.model.history.HistoryChange;
import flare.model.history.HistoryJob;
import flare.model.history.KeySelection;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the feature level and the limit of the authors in a history. {@link AuthorRestoreModelTest} tests the restore. */
class HistoryAuthorsTest extends HistoryFixture {
    private static final Cause ANN = new Cause("ann", "", "", "", "");
    private static final Optional<Author> AUTHOR = Optional.of(new Author("ann", ""));

    @Test
    void recordsAuthorsOnlyFromTheirFeatureLevelAndWhileHistoryIsOn() throws Exception {
        accept(new ChangeCommand.WithCause<>(ANN, upload("key", 1)));
        assertThat(state.recordsAuthors(BUCKET)).isFalse();

        raiseLevel();
        accept(new ChangeCommand.WithCause<>(ANN, upload("key", 2)));
        assertThat(state.recordsAuthors(BUCKET)).isTrue();
        assertThat(state.query(new HistoryQuery.ListRecords(
                                BUCKET, KeySelection.ALL, Long.MAX_VALUE, Long.MAX_VALUE, Optional.empty()))
                        .changes())
                .map(HistoryChange::author)
                .containsExactly(AUTHOR, Optional.empty());

        accept(new HistoryCommand.SetHistory(BUCKET, Duration.ZERO, Optional.empty(), true));
        assertThat(state.recordsAuthors(BUCKET)).isFalse();
    }

    @Test
    void skipsAKeyWithTooManyChangesToCheck() throws Exception {
        raiseLevel();
        long point = write("busy", 1);
        Envelope overwrite = new Envelope(0, 0, 0, new ChangeCommand.WithCause<>(ANN, upload("busy", 2)));
        List<Envelope> entry = Collections.nCopies(EntryCodec.MAX_COMMANDS, overwrite);
        while (history().records() <= 100_001) {
            index++;
            state.apply(new ReplicatedState.Position(TERM, index), LogTime.of(index), entry);
        }

        accept(new HistoryCommand.StartRestore(
                BUCKET, point, KeySelection.key("busy"), false, EncryptionRules.BUCKET, AUTHOR));
        finishJob();

        assertThat(jobs().getFirst().problems())
                .map(HistoryJob.Problem::reason)
                .singleElement()
                .asString()
                .contains("too many");
    }

    @Test
    void skipsAKeyWhoseLaterChangeWasErasedWithALostVersion() throws Exception {
        raiseLevel();
        long point = write("key", 1);
        long lost = accept(new ChangeCommand.WithCause<>(ANN, upload("key", 2))).version();
        write("key", 3);
        accept(new Command.DiscardVersion(BUCKET, KEY, lost));

        accept(new HistoryCommand.StartRestore(BUCKET, point, KeySelection.ALL, false, EncryptionRules.BUCKET, AUTHOR));
        finishJob();

        assertThat(state.query(new Query.StatObject(BUCKET, KEY, Optional.empty()))
                        .size())
                .isEqualTo(3);
    }

    private void raiseLevel() throws Exception {
        accept(new Command.CloseSession(session));
        session = accept(new Command.OpenSession(new UUID(3, 2), Optional.empty(), FeatureLevel.HISTORY_AUTHORS));
        accept(new Command.RaiseFeatureLevel(FeatureLevel.HISTORY_AUTHORS));
    }
}
