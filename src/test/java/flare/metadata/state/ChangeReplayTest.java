package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.fsck.Fsck;
import flare.model.BucketId;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.VersionId;
import flare.model.change.BucketChange;
import flare.model.change.ChangeKind;
import flare.model.change.ChangeSource;
import flare.testing.Rounds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Invariant EV1: replaying a change log gives the bucket's listing. The model only helps to generate the commands. */
@Tag("slow")
class ChangeReplayTest {
    private static final int SEEDS = Rounds.of(6, 40);
    private static final int ENTRIES = 400;

    private record Content(String etag, long size, Instant modified, boolean deleteMarker) {}

    private final Set<ChangeKind> kinds = EnumSet.noneOf(ChangeKind.class);
    private final Set<ChangeSource> sources = EnumSet.noneOf(ChangeSource.class);

    @Test
    void logHasOneRowForEachChangeAndNoneForARejection(@TempDir Path directory) throws Exception {
        for (int seed = 1; seed <= SEEDS; seed++) {
            try (RocksState state = States.open(directory.resolve("seed-" + seed))) {
                new Run(seed, state).run();
                assertThat(Fsck.run(state, 100).first()).as("seed %d", seed).isEmpty();
            }
        }
        assertThat(kinds)
                .contains(
                        ChangeKind.PUT,
                        ChangeKind.COPY,
                        ChangeKind.COMPLETE_MULTIPART_UPLOAD,
                        ChangeKind.DELETE,
                        ChangeKind.DELETE_MARKER_CREATED,
                        ChangeKind.PUT_TAGGING);
        assertThat(sources).contains(ChangeSource.CLIENT, ChangeSource.LIFECYCLE, ChangeSource.IMPORT);
    }

    private final class Run {
        private final int seed;
        private final RocksState state;
        private final ModelState model = new ModelState();
        private final Map<BucketId, Follower> followers = new HashMap<>();

        Run(int seed, RocksState state) {
            this.seed = seed;
            this.state = state;
        }

        void run() throws IOException {
            RandomCommands commands = new RandomCommands(new Random(seed), model);
            for (int i = 0; i < ENTRIES; i++) {
                for (Envelope envelope : i == 0 ? commands.firstEntry() : commands.entry(1)) {
                    // A follower cannot see past a trim, and the removal of a lost version is not logged.
                    if (!(envelope.command() instanceof ChangeCommand.TrimChanges)
                            && !(envelope.command() instanceof Command.DiscardVersion)) {
                        applyAndFollow(envelope);
                    }
                }
            }
        }

        private void applyAndFollow(Envelope envelope) throws IOException {
            boolean rejected = apply(envelope) instanceof Outcome.Rejected;
            String context = "seed " + seed + ", " + envelope;
            int rows = 0;
            for (ModelBucket bucket : model.buckets.all.values()) {
                if (!followers.containsKey(bucket.id)) {
                    apply(new Envelope(0, 0, 0, new ChangeCommand.WatchBucket(bucket.id)));
                }
                rows += followers
                        .computeIfAbsent(bucket.id, id -> new Follower(state, id))
                        .catchUp(context);
            }
            assertThat(rows).as(context).isLessThanOrEqualTo(rejected ? 0 : maxChanges(envelope.command()));
        }

        private Outcome apply(Envelope envelope) throws IOException {
            ReplicatedState.Position next =
                    new ReplicatedState.Position(1, state.applied().index() + 1);
            long millis = 1_000_000 + next.index();
            model.apply(next, LogTime.of(millis), List.of(envelope));
            return state.apply(next, LogTime.of(millis), List.of(envelope)).get(0);
        }
    }

    private static int maxChanges(Command<?> command) {
        if (command instanceof Command.ExpireVersions expire) {
            return expire.expiries().size();
        }
        if (ChangeOrigin.of(command).command() instanceof Command.RenameObject) {
            return 2;
        }
        return command instanceof Command.ReplaceBlobs || command instanceof Command.SetMasterKeys ? 0 : 1;
    }

    /** An index of one bucket that is built from the log alone. */
    private final class Follower {
        private final RocksState state;
        private final BucketId bucket;
        private final Map<String, Content> replayed = new HashMap<>();

        /** The tags, ACL and lock of each version as of its last logged change. */
        private final Map<String, ObjectExtras> extras = new HashMap<>();

        private long next = 1;

        Follower(RocksState state, BucketId bucket) {
            this.state = state;
            this.bucket = bucket;
        }

        /** Replays the new changes, compares the result with a listing, and returns the number of changes. */
        int catchUp(String context) {
            List<BucketChange> changes = state.query(new ChangeQuery.ListChanges(bucket, next, 1000))
                    .orElseThrow()
                    .changes();
            changes.forEach(change -> replay(change, context));
            Map<String, Content> listed = new HashMap<>();
            Query.ListVersions all =
                    new Query.ListVersions(bucket, new byte[0], new byte[0], Query.VersionsMarker.START, 1000);
            for (ObjectInfo info : state.query(all).versions()) {
                String name = info.key() + " " + info.versionId();
                listed.put(
                        name,
                        new Content(
                                info.etag(),
                                info.size(),
                                info.lastModified(),
                                info.mark().deleteMarker()));
                assertThat(info.extras()).as(context).isEqualTo(extras.computeIfAbsent(name, any -> info.extras()));
            }
            assertThat(replayed).as(context).isEqualTo(listed);
            return changes.size();
        }

        private void replay(BucketChange change, String context) {
            assertThat(change.sequence()).as(context).isEqualTo(next++);
            kinds.add(change.kind());
            sources.add(change.source());
            String name = change.key() + " " + change.versionId().orElse(VersionId.NULL);
            Content content = new Content(change.etag(), change.size(), change.modified(), change.deleteMarker());
            extras.remove(name);
            if (change.kind().createsObject() || change.kind() == ChangeKind.DELETE_MARKER_CREATED) {
                replayed.put(name, content);
            } else {
                Content known = change.kind() == ChangeKind.DELETE ? replayed.remove(name) : replayed.get(name);
                assertThat(known).as(context).isEqualTo(content);
            }
        }
    }
}
