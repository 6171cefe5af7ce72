package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.HistoryCommand;
import flare.metadata.Query;
import flare.metadata.codec.Outcome;
import flare.metadata.rows.Family;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.Checksum;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.PartInfo;
import flare.model.Quota;
import flare.model.UploadRef;
import flare.model.history.EncryptionRules;
import flare.model.history.KeySelection;
import flare.model.prefix.PrefixRule;
import flare.model.prefix.PrefixUsage;
import flare.testing.Rounds;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the counters of declared prefixes with full listings, after random commands on the real state machine. */
@Tag("slow")
class PrefixModelTest {

    private static final int STEPS = 1000;
    private static final int MAX_ROUNDS = 20;
    private static final List<String> KEYS = List.of(
            "logs",
            "logs/",
            "logs/a",
            "logs/b",
            "logs2/a",
            "t/",
            "t/a",
            "t//a",
            "t/a/1",
            "t/a/2",
            "t/a/x/1",
            "t/a\1/1",
            "t/*/x/1",
            "t/\u00e9/1");
    private static final List<String> PATTERNS = List.of("logs/", "*/", "t/*/", "t/a/", "t/*/x/", "*/*/");

    /** The commands that must have changed a counter, and the other cases that must have been checked. */
    private static final List<String> SITUATIONS = List.of("""
            PutObject, CopyObject, RenameObject, PutPart, CompleteUpload, AbortUpload, DeleteObject, PutReplicaMarker
            ExpireVersions, ContinueCopy, DiscardVersion, DiscardPart, CountSpace
            write during the count, rejected by a prefix, recovered with prefixes
            """.split(", |\n"));

    @Test
    void everyCounterEqualsAFullListing(@TempDir Path directory) throws Exception {
        Set<String> situations = new TreeSet<>();
        Random seeds = new Random(Seed.VALUE);
        int rounds = Rounds.of(1, MAX_ROUNDS);
        for (int round = 0; round < rounds || (round < MAX_ROUNDS && !situations.containsAll(SITUATIONS)); round++) {
            try (SteppedState state = new SteppedState(directory.resolve("round" + round))) {
                new Simulation(new Random(seeds.nextLong()), state, situations).run();
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError(
                        "Seed " + Seed.VALUE + ", round " + round + ": " + failure.getMessage(), failure);
            }
        }
        assertThat(situations).containsAll(SITUATIONS);
    }

    private static final class Simulation {
        private static final BucketName NAME = new BucketName("data");

        private final Random random;
        private final SteppedState state;
        private final Set<String> situations;
        private final RandomWrites writes;
        private final List<Long> points = new ArrayList<>();
        private BucketId bucket = new BucketId(1);

        Simulation(Random random, SteppedState state, Set<String> situations) {
            this.random = random;
            this.state = state;
            this.situations = situations;
            this.writes = new RandomWrites(random, state, (id, command) -> apply(command), KEYS);
        }

        void run() throws IOException {
            state.accept(new HistoryCommand.SetDefaultHistory(Duration.ofDays(1)));
            create();
            for (int step = 1; step <= STEPS; step++) {
                act();
                if (random.nextInt(3) == 0) {
                    state.pass(random.nextInt(20));
                }
                if (step % 150 == 0) {
                    replaceBucket();
                } else if (step % 10 == 0) {
                    state.fsck();
                } else if (step % 701 == 0) {
                    state.reopen(true);
                }
            }
            writes.destroy(bucket);
            assertThat(state.countRows(Family.PREFIX)).isZero();
        }

        private void create() {
            bucket = state.accept(new Command.CreateBucket(NAME));
            points.add(state.last().point());
            assertThat(usage()).isEmpty();
        }

        private void act() {
            int dice = random.nextInt(100);
            if (dice < 4) {
                declare();
            } else if (dice < 24) {
                apply(new Command.CountSpace(1 + random.nextInt(15), SteppedState.TERM));
            } else if (dice < 36) {
                changeOpenUpload();
            } else if (dice < 38) {
                finish(
                        bucket,
                        new HistoryCommand.StartRestore(
                                bucket, writes.pick(points), KeySelection.ALL, true, EncryptionRules.BUCKET));
            } else if (dice < 40 && !state.versions(bucket).isEmpty()) {
                ObjectInfo version = writes.pick(state.versions(bucket));
                apply(new Command.DiscardVersion(bucket, version.key(), version.version()));
            } else {
                writes.write(state.query(new Query.GetBucket(NAME)).orElseThrow(), bucket);
                points.add(state.last().point());
            }
        }

        private void declare() {
            List<PrefixRule> rules = PATTERNS.stream()
                    .filter(pattern -> random.nextInt(4) > 0)
                    .map(pattern -> new PrefixRule(pattern, random.nextInt(4) > 0 ? Quota.NONE : quota()))
                    .toList();
            assertThat(apply(new Command.SetPrefixes(bucket, rules, 1 + random.nextInt(5))))
                    .isInstanceOf(Outcome.Accepted.class);
        }

        private Quota quota() {
            return new Quota(Optional.of(1L + random.nextInt(200)), Optional.of(1L + random.nextInt(20)));
        }

        private void changeOpenUpload() {
            List<UploadRef> open = uploads();
            if (open.size() < 3) {
                apply(new Command.CreateUpload(
                        bucket,
                        writes.key(),
                        ObjectAttributes.NONE,
                        ObjectExtras.NONE,
                        Optional.empty(),
                        Checksum.Type.FULL_OBJECT));
                return;
            }
            UploadRef upload = writes.pick(open);
            int size = random.nextInt(9);
            List<PartInfo> parts = parts(upload);
            apply(
                    switch (parts.isEmpty() ? 2 : random.nextInt(5)) {
                        case 0 -> new Command.AbortUpload(upload);
                        case 1 ->
                            new Command.DiscardPart(
                                    upload,
                                    parts.getFirst().number(),
                                    parts.getFirst().version());
                        default ->
                            new Command.PutPart(
                                    upload,
                                    1 + random.nextInt(3),
                                    size,
                                    "part",
                                    Optional.empty(),
                                    new Command.NewContent.Inline(new byte[size]));
                    });
        }

        /** Deletes the bucket with its open uploads, and then creates it again or recovers it from its history. */
        private void replaceBucket() {
            List<PrefixRule> rules = usage().stream().map(PrefixUsage::rule).toList();
            BucketId old = bucket;
            long point = points.getLast();
            writes.destroy(old);
            points.clear();
            if (random.nextBoolean()) {
                create();
                return;
            }
            finish(
                    old,
                    new HistoryCommand.StartFork(
                            old, Optional.of(point), KeySelection.ALL, NAME, EncryptionRules.BUCKET));
            points.add(state.last().point());
            assertThat(usage().stream().map(PrefixUsage::rule)).containsExactlyElementsOf(rules);
            saw("recovered with prefixes", !rules.isEmpty());
        }

        private void finish(BucketId source, HistoryCommand<Long> start) {
            long job = state.accept(start);
            bucket = state.query(new Query.FindBucket(NAME)).orElseGet(() -> new BucketId(source.value() + 1));
            Command<Boolean> step = new HistoryCommand.ContinueCopy(source, job, 4);
            while (apply(step).equals(new Outcome.Accepted(true))) {
                state.commit();
            }
        }

        private Outcome apply(Command<?> command) {
            List<PrefixUsage> before = usage();
            Outcome outcome = state.submit(command);
            List<PrefixUsage> after = usage();
            if (outcome instanceof Outcome.Rejected rejected) {
                assertThat(after).as("after the rejected %s", command).isEqualTo(before);
                saw("rejected by a prefix", rejected.message().startsWith("Prefix "));
            } else if (!after.equals(before)) {
                situations.add(command.getClass().getSimpleName());
            }
            List<ObjectInfo> versions = after.isEmpty() ? List.of() : state.versions(bucket);
            Map<ObjectKey, Long> uploadBytes = after.isEmpty() ? Map.of() : uploadBytes();
            for (PrefixUsage prefix : after) {
                if (prefix.counted()) {
                    assertThat(prefix.counters())
                            .as("%s after %s", prefix.rule(), command)
                            .isEqualTo(ListedPrefixes.count(prefix.rule(), versions, uploadBytes));
                } else {
                    saw("write during the count", command instanceof Command.PutObject && !before.contains(prefix));
                }
            }
            return outcome;
        }

        private List<PrefixUsage> usage() {
            return state.query(new Query.ListPrefixUsage(List.of(NAME), 1000));
        }

        private List<UploadRef> uploads() {
            return state
                    .query(new Query.ListUploads(bucket, new byte[0], new byte[0], Query.UploadsMarker.START, 1000))
                    .uploads()
                    .stream()
                    .map(upload -> new UploadRef(bucket, upload.key(), upload.id()))
                    .toList();
        }

        private List<PartInfo> parts(UploadRef upload) {
            return state.query(new Query.ListParts(upload, 0, 1000)).parts();
        }

        private Map<ObjectKey, Long> uploadBytes() {
            return uploads().stream()
                    .collect(Collectors.toMap(
                            UploadRef::key,
                            upload -> parts(upload).stream()
                                    .mapToLong(PartInfo::size)
                                    .sum(),
                            Long::sum));
        }

        private void saw(String situation, boolean happened) {
            if (happened) {
                situations.add(situation);
            }
        }
    }
}
