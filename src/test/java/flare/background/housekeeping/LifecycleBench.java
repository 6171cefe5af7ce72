package flare.background.housekeeping;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker.Step;
import flare.config.LifecycleSettings;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.metadata.state.StoredMetadata;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ObjectAttributes;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.lifecycle.LifecycleDays;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRules;
import flare.model.lifecycle.Lifecycles;
import flare.telemetry.audit.AuditLog;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Benchmark (not a test) that compares a lifecycle pass that expires 1 % of all objects with a full scan. Arguments:
 * number of buckets, objects per bucket. Results are in docs/development/decisions/0035-age-index-for-lifecycle-expiry.md.
 */
public final class LifecycleBench {

    /** Number of days over which the objects are written, 1 % per day. */
    private static final int DAYS = 100;

    private static final byte[] NONE = {};

    private final StoredMetadata metadata;
    private final List<BucketId> buckets = new ArrayList<>();
    private final LifecycleRules rules = Lifecycles.of(List.of(new LifecycleRule(
            "old",
            true,
            Lifecycles.prefix(""),
            Optional.of(Lifecycles.afterDays(DAYS + 1)),
            Optional.empty(),
            Optional.empty(),
            false,
            List.of())));

    private LifecycleBench(StoredMetadata metadata) {
        this.metadata = metadata;
    }

    public static void main(String[] arguments) throws Exception {
        int buckets = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 1_000;
        int objects = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 1_000;
        Path directory = Files.createTempDirectory("lifecycle-bench");
        try (StoredMetadata metadata = new StoredMetadata(directory.resolve("state"))) {
            new LifecycleBench(metadata).run(buckets, objects);
        }
    }

    private void run(int bucketCount, int objects) {
        for (int i = 0; i < bucketCount; i++) {
            BucketId bucket = metadata.execute(new Command.CreateBucket(new BucketName("bucket-" + i)));
            buckets.add(bucket);
        }
        long start = System.nanoTime();
        for (int day = 0; day < DAYS; day++) {
            for (int i = day; i < objects; i += DAYS) {
                for (BucketId bucket : buckets) {
                    put(bucket, i);
                }
            }
            metadata.now = metadata.now.plus(Duration.ofDays(1));
        }
        print("written", System.nanoTime() - start, (long) bucketCount * objects);
        buckets.forEach(bucket -> metadata.execute(new Command.SetLifecycle(bucket, Optional.of(rules))));
        pass("ages of all entered");
        metadata.now = metadata.now.plus(Duration.ofDays(1));
        pass("a midnight at which nothing is due");
        metadata.now = metadata.now.plus(Duration.ofDays(1));
        walk();
        find();
        pass("a midnight at which a hundredth is due");
    }

    private void put(BucketId bucket, int i) {
        metadata.execute(Commands.putObject(
                bucket,
                ObjectKey.of(String.format(Locale.ROOT, "data/%08d/some-name-of-usual-length.bin", i)),
                0,
                "d41d8cd98f00b204e9800998ecf8427e",
                ObjectAttributes.NONE,
                new Command.NewContent.Inline(NONE),
                WriteCondition.NONE));
    }

    private void pass(String what) {
        metadata.execute(new Command.ControlWorker("clock", Command.WorkerAction.RESUME));
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        LifecycleWorker worker = new LifecycleWorker(
                new BlockingMetadata(metadata, Duration.ofMinutes(1)),
                new LifecycleSettings(Duration.ofDays(1), Integer.MAX_VALUE),
                256,
                new LifecycleMetrics(meters),
                AuditLog.OFF,
                StoredMetadata.TERM);
        long start = System.nanoTime();
        while (!(worker.step() instanceof Step.Idle)) {
            // Run the next step without a pause.
        }
        print(what + ", expired " + worker.stats().done(), System.nanoTime() - start, (long)
                meters.counter("flare.lifecycle.read").count());
    }

    /** Finds the expired versions with a full scan, as would be necessary without the age index. */
    private void walk() {
        long start = System.nanoTime();
        long read = 0;
        long due = 0;
        for (BucketId bucket : buckets) {
            Optional<Query.VersionsMarker> after = Optional.of(Query.VersionsMarker.START);
            while (after.isPresent()) {
                Query.VersionPage page =
                        metadata.state.query(new Query.ListVersions(bucket, NONE, NONE, after.get(), 1_000));
                read += page.versions().size();
                due += page.versions().stream().filter(this::isDue).count();
                after = page.next();
            }
        }
        print("a walk over all, due " + due, System.nanoTime() - start, read);
    }

    /** Finds the expired versions with the age index. */
    private void find() {
        long start = System.nanoTime();
        long read = 0;
        long due = 0;
        Instant midnight = LifecycleDays.REAL.midnight(metadata.now);
        for (BucketId bucket : buckets) {
            Query.DueVersions page = metadata.state.query(
                    new Query.ListDueVersions(bucket, midnight, LifecycleDays.REAL, Optional.empty(), 10_000));
            read += page.rowsRead();
            due += page.due().size();
        }
        print("found by ages, due " + due, System.nanoTime() - start, read);
    }

    private boolean isDue(ObjectInfo info) {
        return rules.ofCurrent(LifecycleRules.Version.of(info), LifecycleDays.REAL)
                .filter(due -> !due.at().isAfter(metadata.now))
                .isPresent();
    }

    @SuppressWarnings("SystemOut") // benchmark output
    private static void print(String what, long nanos, long rows) {
        System.out.printf(Locale.ROOT, "%-70s %10.1f ms, %9d rows%n", what, nanos / 1e6, rows);
    }
}
