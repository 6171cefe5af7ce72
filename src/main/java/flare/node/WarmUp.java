package flare.node;

import flare.StartFailedException;
import flare.config.Settings;
import flare.config.WarmUpSettings.When;
import flare.model.ByteSize;
import flare.model.FlareException;
import flare.node.process.ShutdownStack;
import flare.node.warmup.Traffic;
import flare.node.warmup.WarmUpProgress;
import flare.object.Encryption;
import flare.telemetry.Metrics;
import flare.util.DaemonThreads;
import flare.util.Unlogged;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Sends requests to a scratch store in the same process, so that the JVM compiles the request path before clients need
 * it. A failure ends only the warm-up (docs/development/decisions/0038-jit-warm-up.md).
 */
final class WarmUp {

    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

    /** The length of one burst of warm-up requests. It bounds how long the warm-up competes with clients for CPU. */
    private static final Duration SLICE = Duration.ofMillis(250);

    /** The idle time that is required before the warm-up starts or resumes. */
    private static final Duration QUIET = Duration.ofSeconds(2);

    /** The longest wait for the server to become idle. After this time, client traffic has warmed up the JVM anyway. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(5);

    /** The request rate up to which the server counts as idle. It allows for health checks and manual requests. */
    private static final int IDLE_REQUESTS_PER_SECOND = 20;

    /** The longest time that shutdown waits for the warm-up thread. */
    private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

    private static final ByteSize MIN_HEAP = ByteSize.mebibytes(600);
    /** The free space required beyond the disk reserve, so that the warm-up never makes a client's write fail. */
    private static final ByteSize MIN_FREE_SPACE = ByteSize.mebibytes(4096);

    private final Settings settings;
    private final Metrics metrics;
    private final ScratchStore store;
    private final ShutdownStack scratch = new ShutdownStack();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final long giveUpNanos = System.nanoTime() + MAX_WAIT.toNanos();
    private double requestsSeen;
    private long completed;

    private WarmUp(Settings settings, Metrics metrics) {
        this.settings = settings;
        this.metrics = metrics;
        this.store = new ScratchStore(settings);
    }

    /** Starts the warm-up; the server must already have locked its data directory. Blocks only in mode START. */
    static void begin(Settings settings, Metrics metrics, ShutdownStack shutdown) {
        WarmUp warmUp = new WarmUp(settings, metrics);
        Thread thread = DaemonThreads.create("flare-warm-up", warmUp::run);
        shutdown.add("warm-up", () -> {
            warmUp.stopping.countDown();
            warmUp.scratch.close();
            thread.join(STOP_LIMIT.toMillis());
        });
        thread.start();
        if (settings.warmUp().when() == When.START) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StartFailedException("Startup was interrupted", e);
            }
        }
    }

    private void run() {
        try {
            if (ScratchStore.parent(settings).isEmpty()) {
                LOG.atLevel(isBeforeReady() ? Level.WARN : Level.DEBUG)
                        .log("Skipping the warm-up: it needs a writable flare.data-dir outside of flare.disks");
                return;
            }
            store.remove();
            if (!isEnabled()) {
                return;
            }
            Optional<String> missing = missingResource();
            if (missing.isPresent()) {
                LOG.warn("Skipping the warm-up: {}", missing.get());
            } else if (awaitIdle() && hasFreeSpace()) {
                LOG.info("Warming up on a scratch store{}", isBeforeReady() ? "" : " while the server is idle");
                long beganNanos = System.nanoTime();
                Encryption.warmUp();
                onScratchStores();
                LOG.info(
                        "Warm-up finished after {} s and {} requests",
                        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos),
                        completed);
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            if (stopping.getCount() > 0) {
                LOG.warn(
                        "Warm-up aborted, so requests may be slower in the first few minutes: {}",
                        FlareException.rootMessage(e));
            }
        }
    }

    private boolean isBeforeReady() {
        return settings.warmUp().when() == When.START;
    }

    /**
     * Returns true if the warm-up should run. In mode IDLE it runs only on a standalone server. A cluster member can be
     * busy with work for other processes even if it has no S3 traffic.
     */
    private boolean isEnabled() {
        boolean alone = settings.node().isData()
                && settings.node().dataNodes().isEmpty()
                && settings.raft().peers().isEmpty();
        return isBeforeReady() || (settings.warmUp().when() == When.IDLE && alone);
    }

    private Optional<String> missingResource() throws IOException {
        if (Runtime.getRuntime().maxMemory() < MIN_HEAP.bytes()) {
            return Optional.of("it needs " + MIN_HEAP.format() + " of heap");
        }
        if (!hasFreeSpace()) {
            return Optional.of("it needs " + MIN_FREE_SPACE.format() + " of free space above the reserve in "
                    + settings.node().dataDir());
        }
        return Optional.empty();
    }

    private boolean hasFreeSpace() throws IOException {
        FileStore disk = Files.getFileStore(settings.node().dataDir());
        double reserve = Math.max(settings.data().reserve(), settings.raft().reserve());
        return disk.getUsableSpace() - reserve * disk.getTotalSpace() >= MIN_FREE_SPACE.bytes();
    }

    @SuppressWarnings("try") // the resource is only held open
    private void onScratchStores() throws IOException, InterruptedException {
        try (Unlogged unlogged = Unlogged.open();
                scratch) {
            Consumer<Throwable> onFailure = failure -> LOG.warn("The scratch store failed", failure);
            try (ShutdownStack single = new ShutdownStack()) {
                scratch.add("scratch server", single);
                exercise(List.of(Node.start(store.settings(), single, onFailure)
                        .objectPort()
                        .orElseThrow()));
            }
            if (settings.warmUp().cluster() && hasFreeSpace() && (isBeforeReady() || awaitIdle())) {
                exercise(ScratchCluster.start(store, scratch, onFailure));
            }
        } finally {
            store.remove();
        }
    }

    private void exercise(List<URI> endpoints) throws IOException, InterruptedException {
        Traffic traffic = new Traffic(endpoints, store.signer());
        long completedBefore = completed;
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        boolean measurable = compiler != null && compiler.isCompilationTimeMonitoringSupported();
        WarmUpProgress progress = new WarmUpProgress(settings.warmUp().limit());
        while (!progress.isDone() && stopping.getCount() > 0 && (isBeforeReady() || wasIdle(SLICE) || awaitIdle())) {
            if (!hasFreeSpace()) {
                return;
            }
            long beganNanos = System.nanoTime();
            traffic.send(SLICE);
            completed = completedBefore + traffic.completed();
            progress.add(
                    Duration.ofNanos(System.nanoTime() - beganNanos),
                    traffic.completed(),
                    measurable ? compiler.getTotalCompilationTime() : 0);
        }
    }

    /** Waits until the server is idle. Returns false if the server shuts down or stays busy for too long. */
    private boolean awaitIdle() throws InterruptedException {
        while (!isBeforeReady() && System.nanoTime() - giveUpNanos < 0) {
            if (stopping.await(QUIET.toMillis(), TimeUnit.MILLISECONDS)) {
                return false;
            }
            if (wasIdle(QUIET)) {
                return true;
            }
        }
        return isBeforeReady();
    }

    /** Returns true if the real server was idle since the last call. */
    private boolean wasIdle(Duration time) {
        double before = requestsSeen;
        requestsSeen = metrics.registry().find("flare.requests").counters().stream()
                .mapToDouble(Counter::count)
                .sum();
        double transfers = Stream.of("flare.uploads.active", "flare.reads.active")
                .flatMap(name -> metrics.registry().find(name).gauges().stream())
                .mapToDouble(Gauge::value)
                .sum();
        return transfers == 0 && (requestsSeen - before) * 1000 <= IDLE_REQUESTS_PER_SECOND * time.toMillis();
    }
}
