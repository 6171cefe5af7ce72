package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ChangeCommand;
import flare.metadata.Command;
import flare.metadata.HistoryCommand;
import flare.metadata.HistoryQuery;
import flare.metadata.Query;
import flare.metadata.codec.Outcome;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.Cause;
import flare.model.Quota;
import flare.model.history.Author;
import flare.model.history.EncryptionRules;
import flare.model.history.HistoryJob;
import flare.model.history.KeySelection;
import flare.model.history.RestoreAction;
import flare.model.history.RestoredKey;
import flare.testing.Rounds;
import flare.testing.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests invariant U7. The model compares the bucket before and after each command, and knows nothing about records. */
class AuthorRestoreModelTest {
    private static final List<Author> AUTHORS =
            List.of(new Author("ann", "LAPTOP"), new Author("ann", "PHONE"), new Author("bob", "BOB"));
    private static final List<Author> SELECTIONS =
            List.of(new Author("ann", ""), new Author("", "PHONE"), new Author("bob", "BOB"));
    private static final int RESTORES_PER_BUCKET = 15;

    private record Write(Optional<Author> author, boolean isReplica, BucketView before, BucketView after) {
        boolean changes(String key) {
            return !identify(before, key).equals(identify(after, key));
        }

        /** A late replica is briefly the newest version, so it can count as a change that no client sees. */
        boolean mayChange(String key) {
            return isReplica && !before.versionsOf(key).equals(after.versionsOf(key));
        }

        private static Optional<List<?>> identify(BucketView view, String key) {
            return Optional.ofNullable(view.objects().get(key))
                    .map(object -> List.of(object.info().version(), object.restorable()));
        }
    }

    private final Random random = new Random(Seed.VALUE);
    private final List<Write> writes = new ArrayList<>();
    private final Set<String> outcomes = new TreeSet<>();

    @Test
    void undoesExactlyTheChangesOfTheSelectedAuthor(@TempDir Path directory) throws Exception {
        try (SteppedState state = new SteppedState(directory)) {
            RandomWrites clients = new RandomWrites(random, state, (bucket, command) -> write(state, bucket, command));
            state.accept(new HistoryCommand.SetDefaultHistory(Duration.ofDays(7)));
            for (int round = 0; round < Rounds.of(9, 150); round++) {
                BucketName name = new BucketName("bucket" + round);
                BucketId bucket = state.accept(new Command.CreateBucket(name));
                for (int restore = 0; restore < RESTORES_PER_BUCKET; restore++) {
                    long point = state.last().point();
                    writes.clear();
                    for (int count = random.nextInt(40); count >= 0; count--) {
                        clients.write(state.query(new Query.GetBucket(name)).orElseThrow(), bucket);
                        state.pass(1);
                    }
                    state.accept(new Command.SetQuota(bucket, Quota.NONE));
                    restore(
                            state,
                            new HistoryCommand.StartRestore(
                                    bucket,
                                    point,
                                    random.nextBoolean() ? KeySelection.ALL : KeySelection.prefix("a"),
                                    random.nextBoolean(),
                                    EncryptionRules.BUCKET,
                                    Optional.of(clients.pick(SELECTIONS))));
                }
            }
            state.fsck();
        }
        assertThat(outcomes).containsExactly("restored", "skipped", "unaffected");
    }

    private Outcome write(SteppedState state, BucketId bucket, Command<?> command) {
        Author author = AUTHORS.get(random.nextInt(AUTHORS.size()));
        boolean hasCause = ChangeCommand.WithCause.bucketOf(command).isPresent() && random.nextInt(10) > 0;
        boolean isReplica = command instanceof Command.PutReplicaMarker
                || (command instanceof Command.PutObject put && put.replica().isPresent());
        Cause cause = new Cause(author.user(), author.accessKey(), "", "", "", "", Optional.empty());
        BucketView before = read(state, bucket);
        Outcome outcome = state.submit(hasCause ? new ChangeCommand.WithCause<>(cause, command) : command);
        writes.add(new Write(
                Optional.of(author).filter(any -> hasCause && !isReplica), isReplica, before, read(state, bucket)));
        return outcome;
    }

    private void restore(SteppedState state, HistoryCommand.StartRestore start) {
        BucketId bucket = start.bucket();
        state.commit();
        BucketView before = read(state, bucket);
        List<RestoredKey> preview = state.query(new HistoryQuery.PreviewRestore(
                        bucket,
                        start.point(),
                        start.keys(),
                        start.deleteNewer(),
                        new byte[0],
                        start.rules(),
                        start.author()))
                .keys();
        long job = state.accept(start);
        while (state.accept(new HistoryCommand.ContinueCopy(bucket, job, 1 + random.nextInt(8)))) {
            state.commit();
        }
        List<String> named = state.query(new HistoryQuery.ListJobs(bucket)).getFirst().problems().stream()
                .map(HistoryJob.Problem::key)
                .toList();
        assertThat(preview)
                .filteredOn(key -> key.action() == RestoreAction.SKIP)
                .map(RestoredKey::key)
                .containsExactlyInAnyOrderElementsOf(named);
        BucketView after = read(state, bucket);
        RandomWrites.KEYS.forEach(key -> check(start, key, before, after, named.contains(key)));
    }

    private void check(
            HistoryCommand.StartRestore start, String key, BucketView before, BucketView after, boolean named) {
        String description = "seed " + Seed.VALUE + ", key " + key + " after " + start + " (U7)";
        Author selection = start.author().orElseThrow();
        List<Write> since = writes.stream()
                .dropWhile(write -> !write.changes(key) || !isSelected(selection, write))
                .toList();
        Optional<List<?>> wanted = since.isEmpty()
                ? before.restorable(key)
                : since.getFirst().before().restorable(key);
        boolean unaffected = !start.keys().contains(key)
                || wanted.equals(before.restorable(key))
                || (wanted.isEmpty() && !start.deleteNewer());
        boolean conflict = since.stream()
                .anyMatch(write -> write.changes(key) ? !isSelected(selection, write) : named && write.mayChange(key));

        assertThat(named).as(description).isEqualTo(!unaffected && conflict);
        if (unaffected || conflict) {
            assertThat(after.versionsOf(key)).as(description).isEqualTo(before.versionsOf(key));
        } else {
            assertThat(after.restorable(key)).as(description).isEqualTo(wanted);
        }
        outcomes.add(unaffected ? "unaffected" : conflict ? "skipped" : "restored");
    }

    private static boolean isSelected(Author selection, Write write) {
        return write.author()
                .filter(author -> selection.accessKey().isEmpty()
                        ? author.user().equals(selection.user())
                        : author.accessKey().equals(selection.accessKey()))
                .isPresent();
    }

    private static BucketView read(SteppedState state, BucketId bucket) {
        return BucketView.read(state, bucket, UnaryOperator.identity());
    }
}
