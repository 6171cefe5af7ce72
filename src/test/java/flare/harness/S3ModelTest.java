package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.Flare;
import flare.config.Settings;
import flare.testing.Results;
import flare.testing.Rounds;
import flare.testing.Seed;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares a server's S3 API with an in-memory model over random histories. The histories cover objects, versions,
 * conditions, ranges, copies, multipart uploads and listings, interleaved with restarts, reclaim, scrubbing and
 * rebalancing. A failing history is shrunk to the steps that are needed to reproduce the failure.
 */
@Tag("slow")
class S3ModelTest {

    private static final int STEPS = 100;
    /** The average number of steps between server restarts. */
    private static final int RESTART_ONE_IN = 2_000;

    private static final int WORK_ONE_IN = 100;
    private static final int LOSS_ONE_IN = 20;
    private static final long SEED = Seed.VALUE;

    @TempDir
    Path directory;

    private int buckets;
    private int restarts;
    private boolean coded;

    @Test
    void agreesWithAModel() throws IOException {
        run(Integer.getInteger("storm.histories", Rounds.of(3, 20)));
    }

    @Tag("full")
    @Test
    void agreesWithModelInLongRun() throws IOException {
        run(Integer.getInteger("storm.histories", 1_000));
    }

    /** Every other bucket is encrypted. One node repeatedly loses its files, so that many reads must reconstruct. */
    @Tag("full")
    @Test
    void agreesWithAModelWithStripes() throws IOException {
        coded = true;
        run(Integer.getInteger("storm.histories", 30));
    }

    private void run(int histories) throws IOException {
        SplittableRandom random = new SplittableRandom(SEED);
        try (Restarted server = new Restarted(directory, coded)) {
            for (int history = 0; history < histories; history++) {
                List<Long> steps = random.longs(STEPS).boxed().toList();
                boolean encrypted = coded && history % 2 == 1;
                Optional<Throwable> wrong = outcome(server, steps, encrypted);
                List<String> asked = server.exchange.take();
                if (wrong.isPresent()) {
                    List<Long> shrunk = shrunk(server, steps, encrypted);
                    server.exchange.take();
                    Optional<Throwable> again = outcome(server, shrunk, encrypted);
                    List<String> fewer = again.isPresent() ? server.exchange.take() : asked;
                    throw new AssertionError(
                            "seed " + SEED + ", history " + history + ", "
                                    + (again.isPresent() ? shrunk.size() + " of its steps" : "which went well again")
                                    + ":\n" + String.join("\n", fewer),
                            again.orElse(wrong.get()));
                }
            }
            assertThat(Admin.status(server.flare.admin())
                                    .at("/stripes/parityBytes")
                                    .asLong()
                            > 0)
                    .isEqualTo(coded);
        }
        Results.of("D10 S3 API against a model" + (coded ? ", with stripes" : ""))
                .with("seed", SEED)
                .with("histories", histories)
                .with("steps in each", STEPS)
                .with("restarts", restarts)
                .record();
    }

    /** Runs the steps on a new bucket and returns the failure, if any. */
    private Optional<Throwable> outcome(Restarted server, List<Long> steps, boolean encrypted) {
        try {
            ModelledBucket bucket = new ModelledBucket(
                    server.exchange, "model-" + buckets++, coded ? ModelledBucket.STRIPE_SIZES : ModelledBucket.SIZES);
            if (encrypted) {
                bucket.encryptByDefault();
            }
            for (long step : steps) {
                SplittableRandom random = new SplittableRandom(step);
                if (random.nextInt(RESTART_ONE_IN) == 0) {
                    server.restart();
                    restarts++;
                } else if (random.nextInt(WORK_ONE_IN) == 0) {
                    server.work(random.nextInt(3));
                } else if (coded && random.nextInt(LOSS_ONE_IN) == 0) {
                    server.loseFilesOfOneNode();
                } else {
                    bucket.step(random);
                }
            }
            bucket.compare();
            return Optional.empty();
        } catch (IOException | AssertionError | RuntimeException e) {
            return Optional.of(e);
        }
    }

    /** Removes ever shorter runs of steps for as long as the history still fails. */
    private List<Long> shrunk(Restarted server, List<Long> steps, boolean encrypted) {
        List<Long> least = steps;
        for (int run = steps.size() / 2; run > 0; run /= 2) {
            for (int from = 0; from < least.size(); ) {
                List<Long> fewer = new ArrayList<>(least.subList(0, from));
                fewer.addAll(least.subList(Math.min(from + run, least.size()), least.size()));
                if (outcome(server, fewer, encrypted).isPresent()) {
                    least = fewer;
                } else {
                    from += run;
                }
            }
        }
        return least;
    }

    private static final class Restarted implements AutoCloseable {

        private static final List<String> WORK =
                List.of("/admin/reclaim", "/admin/scrub/start", "/admin/rebalance/start");

        private static final String CODED = """
                flare.coding = "2+2", flare.data.nodes = 4, flare.copies = 3, flare.write-quorum = 3
                flare.data.packs = false, flare.copy-lag-time = 1m, flare.health.timeout = 30s
                """;

        private final Path directory;
        private final boolean coded;
        final S3Exchange exchange = new S3Exchange(this::objects);
        private Flare flare;

        Restarted(Path directory, boolean coded) {
            this.coded = coded;
            this.directory = directory;
            this.flare = start();
        }

        private URI objects() {
            return flare.objects();
        }

        private Flare start() {
            Flare started = Flare.start(Settings.load("""
                    flare.data-dir = "%s", flare.http.port = 0, flare.admin.port = 0, flare.raft.port = 0, flare.data.port = 0
                    flare.data.nodes = 3, flare.copies = 2, flare.chunk-size = 64KiB, flare.min-part-size = 1B
                    # A late answer has its status and version elsewhere.
                    flare.http.long-answer-after = 60s
                    %s
                    """.formatted(directory, coded ? CODED : "")));
            if (coded) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() ->
                                Admin.status(started.admin()).path("obstacles").isEmpty());
            }
            return started;
        }

        void loseFilesOfOneNode() throws IOException {
            for (Path file : DiskCensus.chunkFiles(directory.resolve("data-1/chunks"))) {
                Files.deleteIfExists(file);
            }
        }

        void restart() {
            flare.close();
            flare = start();
        }

        void work(int which) throws IOException {
            Admin.post(flare.admin(), WORK.get(which));
        }

        @Override
        public void close() {
            flare.close();
        }
    }
}
