package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.HistoryCommand;
import flare.metadata.HistoryQuery;
import flare.metadata.Query;
import flare.metadata.codec.CommandCheck;
import flare.metadata.rows.Family;
import flare.metadata.state.HistoryOracle.Timeline;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.history.EncryptionRules;
import flare.model.history.HistoryJob;
import flare.model.history.KeySelection;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** One random sequence in which clients, an administrator and the background workers take turns. */
final class HistorySimulation {

    private static final int MAX_BUCKETS = 3;
    private static final int MAX_KEEP_MILLIS = 1500;

    private final Random random;
    private final SteppedState state;
    private final HistoryOracle oracle;
    private final RandomWrites writes;
    private final Map<BucketId, CheckedJob> jobs = new LinkedHashMap<>();
    private Instant latestReset = Instant.EPOCH;
    private int names;

    HistorySimulation(Random random, SteppedState state, Set<String> situations) {
        this.random = random;
        this.state = state;
        this.oracle = new HistoryOracle(state, situations);
        this.writes = new RandomWrites(random, state, oracle::write);
    }

    void run(int steps) throws IOException {
        oracle.follow(new BucketName("object"), Duration.ZERO);
        int nextReopen = steps / 3;
        for (int step = 0; step < steps; step++) {
            act();
            if (random.nextInt(3) == 0) {
                state.pass(random.nextInt(20));
            }
            if (step >= nextReopen && !jobs.isEmpty()) {
                boolean crash = step > steps / 2;
                state.reopen(crash);
                oracle.saw(crash ? "crash during a job" : "restart during a job", true);
                nextReopen += steps / 3 + 1;
            }
        }
        deleteEverything();
    }

    private void act() {
        List<Timeline> live = oracle.live();
        int dice = random.nextInt(100);
        if (live.size() < 2) {
            BucketName name = newName();
            oracle.accept(new Command.CreateBucket(name, "owner", Map.of(), false));
            oracle.follow(name, oracle.defaultKeep);
        } else if (live.size() > MAX_BUCKETS) {
            // Usually delete the newest bucket, so that the others get a long history.
            writes.destroy((random.nextInt(3) == 0 ? writes.pick(live) : live.get(MAX_BUCKETS)).id);
        } else if (dice < 55) {
            write(writes.pick(live));
        } else if (dice < 72) {
            continueJob();
        } else if (dice < 85) {
            startJob(anyBucket());
        } else if (dice < 89) {
            trim(anyBucket());
        } else if (dice < 94) {
            configure(writes.pick(live));
        } else if (dice < 97) {
            recode();
        } else if (dice < 99) {
            reclaim();
        } else {
            resetTime();
        }
    }

    private void write(Timeline bucket) {
        writes.write(oracle.info(bucket.name), writes.pick(oracle.live()).id);
    }

    private Timeline anyBucket() {
        return writes.pick(
                random.nextBoolean()
                        ? oracle.live()
                        : oracle.timelines.values().stream()
                                .filter(bucket -> !bucket.deleted || !bucket.keep.isZero())
                                .toList());
    }

    private void configure(Timeline bucket) {
        Duration keep = Duration.ofMillis(random.nextInt(6) == 0 ? 0 : 1 + random.nextInt(MAX_KEEP_MILLIS));
        if (random.nextInt(4) == 0) {
            oracle.accept(new HistoryCommand.SetDefaultHistory(keep));
            oracle.defaultKeep = keep;
            return;
        }
        HistoryCommand.SetHistory set =
                new HistoryCommand.SetHistory(bucket.id, keep, Optional.empty(), random.nextInt(4) > 0);
        if ((keep.compareTo(bucket.keep) < 0 && !set.mayShorten()) || (keep.isZero() && jobs.containsKey(bucket.id))) {
            oracle.reject(Fault.CONFLICT, set);
            oracle.saw("refused shortening", !keep.isZero());
            return;
        }
        oracle.accept(set);
        if (bucket.keep.isZero() && !keep.isZero()) {
            bucket.promised = state.last().point();
            oracle.saw(
                    "enabled over discarded records",
                    oracle.history(bucket).orElseThrow().expiredRecords() > 0);
        }
        bucket.keep = keep;
    }

    private void startJob(Timeline bucket) {
        if (jobs.containsKey(bucket.id)) {
            oracle.reject(Fault.CONFLICT, new HistoryCommand.PurgeKeys(bucket.id, KeySelection.ALL));
            return;
        }
        CheckedJob job = bucket.keep.isZero() ? fork(bucket, Optional.empty()) : jobAt(bucket, point(bucket));
        jobs.put(bucket.id, job);
        if (random.nextInt(3) == 0) {
            finish(job);
        }
    }

    private CheckedJob jobAt(Timeline bucket, long point) {
        HistoryCommand.StartRestore restore =
                new HistoryCommand.StartRestore(bucket.id, point, keys(), random.nextBoolean(), EncryptionRules.BUCKET);
        return switch (random.nextInt(bucket.deleted ? 5 : 14)) {
            case 0 -> new CheckedJob.Purge(oracle, bucket, new HistoryCommand.PurgeBefore(bucket.id, point));
            case 1 -> new CheckedJob.Purge(oracle, bucket, new HistoryCommand.PurgeKeys(bucket.id, keys()));
            case 2, 3, 4 -> fork(bucket, Optional.of(point));
            case 5 -> fork(bucket, Optional.empty());
            default -> new CheckedRestore(oracle, bucket, restore);
        };
    }

    private CheckedJob fork(Timeline bucket, Optional<Long> point) {
        boolean nameIsFree = state.query(new Query.FindBucket(bucket.name)).isEmpty();
        return new CheckedJob.Fork(
                oracle,
                bucket,
                new HistoryCommand.StartFork(
                        bucket.id, point, keys(), nameIsFree ? bucket.name : newName(), EncryptionRules.BUCKET));
    }

    /** Returns a point that the history claims to cover, after checking that it rejects an older one. */
    private long point(Timeline bucket) {
        long oldest = oracle.history(bucket).orElseThrow().oldest().point();
        oracle.reject(
                Fault.INVALID_ARGUMENT,
                new HistoryCommand.StartFork(
                        bucket.id, Optional.of(oldest - 1), KeySelection.ALL, newName(), EncryptionRules.BUCKET));
        List<Long> points = new ArrayList<>(bucket.states.tailMap(oldest).keySet());
        points.add(0, Objects.requireNonNull(oracle.times.ceilingKey(oldest)));
        long point = writes.pick(points);
        Long next = oracle.times.higherKey(point);
        oracle.saw("point inside an entry", next != null && next == point + 1);
        return switch (random.nextInt(5)) {
            case 0 -> points.get(0);
            case 1 ->
                state.query(new HistoryQuery.ListJobs(bucket.id)).stream()
                        .map(HistoryJob::id)
                        .filter(id -> id >= oldest)
                        .findFirst()
                        .orElse(point);
            case 2 ->
                findPoint(bucket, Objects.requireNonNull(oracle.times.get(point)))
                        .orElse(point);
            default -> point;
        };
    }

    private Optional<Long> findPoint(Timeline bucket, Instant time) {
        state.commit();
        try {
            long point = state.query(new HistoryQuery.FindPoint(bucket.id, time));
            assertThat(bucket.at(point).restorable())
                    .as("state at %s (U2)", time)
                    .isEqualTo(bucket.at(oracle.pointAt(time)).restorable());
            oracle.saw("point by time", true);
            return Optional.of(point);
        } catch (FlareException unknown) {
            assertThat(unknown).hasMessageContaining("clock was wrong");
            assertThat(time).isBefore(latestReset);
            return Optional.empty();
        }
    }

    private void continueJob() {
        if (jobs.isEmpty()) {
            return;
        }
        CheckedJob job = writes.pick(List.copyOf(jobs.values()));
        if (random.nextInt(12) == 0) {
            job.cancel();
        } else if (!job.bucket.deleted && random.nextBoolean()) {
            write(job.bucket);
        }
        step(job);
    }

    private void step(CheckedJob job) {
        if (!job.step(1 + random.nextInt(random.nextBoolean() ? 3 : 12))) {
            jobs.remove(job.bucket.id);
        }
    }

    private void finish(CheckedJob job) {
        for (int steps = 0; jobs.containsKey(job.bucket.id); steps++) {
            assertThat(steps).as("steps of one job").isLessThan(1000);
            step(job);
        }
    }

    private void trim(Timeline bucket) {
        int limit = 1 + random.nextInt(30);
        long expired = oracle.pointAt(state.clock().minus(bucket.keep));
        long count = oracle.accept(
                new HistoryCommand.TrimHistory(bucket.id, state.clock().plusSeconds(random.nextInt(2)), limit));
        bucket.promised = Math.max(bucket.promised, expired);
        state.fsck();
        oracle.checkAll();
        oracle.saw("trim during a job", count > 0 && jobs.containsKey(bucket.id));
        if (!bucket.keep.isZero() && !jobs.containsKey(bucket.id)) {
            CheckedRestore.checkPreview(
                    oracle,
                    bucket,
                    new HistoryCommand.StartRestore(
                            bucket.id, bucket.promised, KeySelection.ALL, true, EncryptionRules.BUCKET));
            if (count < limit) {
                assertThat(state.query(new HistoryQuery.ListRecords(
                                        bucket.id, KeySelection.ALL, expired, Long.MAX_VALUE, Optional.empty()))
                                .changes())
                        .as("expired records")
                        .isEmpty();
            }
        }
    }

    private void resetTime() {
        state.pass(-1L - random.nextInt(100));
        write(writes.pick(oracle.live()));
        Instant clock = state.clock();
        oracle.accept(new Command.ResetTime(clock));
        oracle.times.replaceAll((point, time) -> time.isAfter(clock) ? clock : time);
        latestReset = clock.isAfter(latestReset) ? clock : latestReset;
    }

    /** Moves one user of a blob to a successor. That user can be a version that only a history keeps. */
    private void recode() {
        List<Query.ScannedSlice> slices = state.query(new Query.ScanSlices(Query.SlicePosition.START, 1000))
                .slices();
        if (slices.isEmpty()) {
            return;
        }
        Query.ScannedSlice slice = writes.pick(slices);
        if (slice.latest().equals(slice.blob())) {
            Command.NewContent.Blob successor = writes.blob(slice.size());
            oracle.originals.put(successor.id(), oracle.original(slice.blob()));
            oracle.accept(new Command.AddSuccessor(slice.blob(), successor, SteppedState.TERM, false));
        }
        long version = slice.position().version();
        assertThat(oracle.accept(new Command.ReplaceBlobs(version, List.of(slice.blob()), SteppedState.TERM)))
                .isPositive();
        oracle.saw(
                "recoded history",
                oracle.live().stream()
                        .flatMap(bucket -> bucket.now().versions().stream())
                        .noneMatch(each -> each.version() == version));
    }

    /** Freeing a blob releases its successor, so this can take several rounds. */
    private void reclaim() {
        for (List<BlobId> dead = deadBlobs(); !dead.isEmpty(); dead = deadBlobs()) {
            for (BlobId blob : dead) {
                assertThat(oracle.reclaimed.add(blob)).isTrue();
                oracle.accept(new Command.FreeBlob(blob, 10, SteppedState.TERM));
                state.commit();
            }
            oracle.accept(new Command.ClearFreed(
                    state.query(new Query.ListFreed(SteppedState.NODE, Optional.empty(), 1000))));
        }
        oracle.checkAll();
    }

    private List<BlobId> deadBlobs() {
        return state.query(new Query.ListDeadBlobs(1000));
    }

    /** Deletes the buckets and their histories oldest first, so that each fork outlives its source (invariant U6). */
    private void deleteEverything() {
        List.copyOf(jobs.values()).forEach(this::finish);
        for (Timeline bucket : List.copyOf(oracle.timelines.values())) {
            if (!bucket.deleted) {
                writes.destroy(bucket.id);
            }
            state.pass(Duration.ofDays(1).toMillis());
            oracle.accept(new HistoryCommand.TrimHistory(bucket.id, state.clock(), CommandCheck.MAX_ROWS));
            oracle.timelines.remove(bucket.id);
            reclaim();
        }
        state.fsck();
        for (Family family : List.of(Family.BUCKET, Family.HISTORY, Family.EXTENTS, Family.BLOB, Family.CHUNK)) {
            assertThat(state.countRows(family))
                    .as("rows left in %s (U3)", family)
                    .isZero();
        }
    }

    private KeySelection keys() {
        return random.nextBoolean()
                ? KeySelection.ALL
                : new KeySelection(random.nextBoolean() ? "a" : writes.pick(RandomWrites.KEYS), random.nextInt(3) == 0);
    }

    private BucketName newName() {
        return new BucketName("bucket" + names++);
    }
}
