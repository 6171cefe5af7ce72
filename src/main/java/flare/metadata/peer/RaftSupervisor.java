package flare.metadata.peer;

import flare.metadata.ChangeSignal;
import flare.metadata.ForwardingMetadata;
import flare.metadata.Metadata;
import flare.metadata.RaftStatus;
import flare.metadata.group.RaftMembers;
import flare.metadata.raft.RemoteQueries;
import flare.util.DaemonThreads;
import flare.util.io.IoReason;
import flare.util.io.WriteObstacle;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this process's Raft peers while their disks can be written. If a full or read-only disk stops them, it
 * substitutes {@link SuspendedMetadata}, and starts them again when they can run. The same applies to listed disks
 * that are missing or return I/O errors. Any other failure stops the process.
 *
 * <p>The substitute serves reads until the new peers have a session. That is linearizable, because they
 * receive no client commands until then.
 */
public final class RaftSupervisor implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RaftSupervisor.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

    /** The longest delay between restarts. The delay grows if the peers fail again within this time. */
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

    /**
     * Temporary errors. A peer that is still closing on a slow disk keeps its directory and its port in use. Java exposes
     * no error number, so the launcher selects English system messages.
     */
    private static final Pattern TEMPORARY_ERRORS = Pattern.compile("Input/output error|is in use by another");

    /** One run of the peers. {@code failure} completes with the reason why they can no longer run. */
    private record Run(RaftMetadata raft, CompletableFuture<Throwable> failure) {}

    private final ActorSystem<?> system;
    private final RaftMetadata.Options options;
    private final Clock clock;
    private final Consumer<Throwable> onFailure;
    private final RaftMembers members;
    private final RaftMembers.Member own;
    private final ChangeSignal changes = new ChangeSignal(System::nanoTime);
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread = DaemonThreads.create("raft-supervisor", this::supervise);
    private final PeerDirectories.Examiner examiner = new PeerDirectories.Examiner();
    private final Metadata metadata = new ForwardingMetadata(this::serving) {
        @Override
        public ChangeSignal changes() {
            return changes;
        }
    };

    private volatile Optional<RaftMetadata.Disks> disks;
    private volatile Optional<Run> run = Optional.empty();
    private volatile @Nullable Metadata serving;
    private volatile boolean closed;

    // Only the supervisor's thread uses the following fields.
    private Duration backoff = Duration.ZERO;
    private long restartedNanos = System.nanoTime() - MAX_BACKOFF.toNanos();
    private long readAttemptNanos;
    private Optional<UUID> group = Optional.empty();

    /** Covers every acknowledged write. It is empty until peers have stopped that were known to be up to date. */
    private OptionalLong appliedIndex = OptionalLong.empty();

    private RaftSupervisor(
            ActorSystem<?> system,
            RaftMetadata.Options options,
            Optional<RaftMetadata.Disks> disks,
            Clock clock,
            Consumer<Throwable> onFailure) {
        this.system = system;
        this.options = options;
        this.disks = disks;
        this.clock = clock;
        this.onFailure = onFailure;
        this.members = RaftMembers.of(options.raft(), options.bind(), disks.flatMap(RaftMetadata.Disks::advertise));
        this.own = members.own();
    }

    /** Starts the peers as {@link RaftMetadata#start} does, unless their disks cannot be written. */
    public static RaftSupervisor start(
            ActorSystem<?> system,
            RaftMetadata.Options options,
            Optional<RaftMetadata.Disks> disks,
            Clock clock,
            Consumer<Throwable> onFailure)
            throws IOException {
        RaftSupervisor supervisor = new RaftSupervisor(system, options, disks, clock, onFailure);
        Optional<WriteObstacle> obstacle = supervisor.findObstacle();
        if (obstacle.isEmpty()) {
            try {
                supervisor.serving = supervisor.startRaft();
            } catch (IOException e) {
                obstacle = WriteObstacle.causing(e);
                if (obstacle.isEmpty() || supervisor.examine().peers().isEmpty()) {
                    throw e;
                }
            }
        }
        if (obstacle.isPresent()) {
            supervisor.suspend(obstacle);
        }
        supervisor.thread.start();
        return supervisor;
    }

    /** Returns a view that stays valid when the peers stop and start. */
    public Metadata metadata() {
        return metadata;
    }

    /** Records the cluster, so that no later start of the peers can found another one. */
    public void setCluster(UUID cluster) {
        disks = disks.map(old -> new RaftMetadata.Disks(
                old.set(), Optional.of(cluster), old.otherPorts(), old.onStep(), old.advertise()));
    }

    public String host() {
        return own.host();
    }

    public boolean isFounder() {
        return raft().filter(RaftMetadata::isFounder).isPresent();
    }

    public boolean hasSettled() {
        return raft().filter(RaftMetadata::hasSettled).isPresent();
    }

    public List<String> notReadyReasons() {
        return suspended()
                .map(substitute -> List.of(substitute.reason()))
                .or(() -> raft().map(RaftMetadata::notReadyReasons))
                .orElse(List.of());
    }

    /** Returns true if the peers are stopped, and this process serves reads from its own files. */
    public boolean isReadOnly() {
        return suspended().filter(SuspendedMetadata::hasState).isPresent();
    }

    public void measure(MeterRegistry metrics) {
        MetadataGauges.register(metrics, metadata, () -> raft().map(RaftMetadata::node));
    }

    private Metadata serving() {
        return Objects.requireNonNull(serving);
    }

    private Optional<RaftMetadata> raft() {
        return run.map(Run::raft);
    }

    private Optional<SuspendedMetadata> suspended() {
        return serving instanceof SuspendedMetadata substitute ? Optional.of(substitute) : Optional.empty();
    }

    private void supervise() {
        try {
            while (!closed) {
                var _ = wakeUps.tryAcquire(PERIOD.toMillis(), TimeUnit.MILLISECONDS);
                Optional<Throwable> fatal = closed ? Optional.empty() : step();
                if (fatal.isPresent() && !closed) {
                    onFailure.accept(fatal.get());
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns a failure that must stop the process. */
    private Optional<Throwable> step() {
        try {
            suspended().flatMap(SuspendedMetadata::remote).ifPresent(remote -> {
                remote.findVoters();
                // No local peer reports the changes that other processes make.
                changes.raise();
            });
            return run.isPresent() ? check(run.get()) : resumeIfPossible();
        } catch (RuntimeException e) {
            LOG.warn("Cannot check the Raft peers, retrying", e);
            return Optional.empty();
        }
    }

    private Optional<Throwable> check(Run current) {
        if (current.failure.isDone()) {
            return suspendAfter(current.failure.join());
        }
        RaftStatus status = current.raft.status();
        if (suspended().isPresent() && status.sessionLive()) {
            serve(current.raft);
            LOG.info("The metadata can be written again");
        } else if (disks.isPresent() && mayLackDisks(current, status)) {
            findObstacle().ifPresent(obstacle -> suspend(Optional.of(obstacle)));
        }
        return Optional.empty();
    }

    /** Local peers report no failure while a minority of them runs, or while they are being restarted. */
    private boolean mayLackDisks(Run current, RaftStatus status) {
        if (!options.raft().peers().isEmpty()) {
            return current.raft.node().failed();
        }
        // During a membership change, a minority may keep its leader.
        return status.leadingTerm().isEmpty()
                || !disks.orElseThrow().set().readOnly().isEmpty();
    }

    /** Returns the failure unless the state of the disks explains it. */
    private Optional<Throwable> suspendAfter(Throwable failure) {
        Optional<WriteObstacle> obstacle = WriteObstacle.causing(failure).or(this::findObstacle);
        boolean isTemporary = failure instanceof MissingDisksException
                || (disks.isPresent()
                        && TEMPORARY_ERRORS.matcher(PeerSlot.describe(failure)).find());
        if ((obstacle.isEmpty() && !isTemporary) || closed) {
            return Optional.of(failure);
        }
        LOG.warn("The Raft peers of this process have stopped: {}", PeerSlot.describe(failure));
        suspend(obstacle);
        return Optional.empty();
    }

    private Optional<Throwable> resumeIfPossible() {
        suspended()
                .filter(substitute ->
                        !substitute.servesReads() && since(readAttemptNanos).compareTo(MAX_BACKOFF) > 0)
                .ifPresent(substitute -> suspend(substitute.obstacle()));
        try {
            if (since(restartedNanos).compareTo(backoff) < 0 || !shouldStart(examine())) {
                return Optional.empty();
            }
        } catch (IOException e) {
            LOG.debug("Cannot examine the metadata directories", e);
            return Optional.empty();
        }
        boolean repeated = since(restartedNanos).compareTo(backoff.plus(MAX_BACKOFF)) < 0;
        backoff = repeated ? Collections.min(List.of(backoff.multipliedBy(2).plus(PERIOD), MAX_BACKOFF)) : PERIOD;
        restartedNanos = System.nanoTime();
        try {
            startRaft();
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            return suspendAfter(e);
        }
    }

    /** If all disks are back without the metadata, waiting cannot help, and the start reports the remedy. */
    private boolean shouldStart(PeerDirectories directories) throws IOException {
        return directories.allowRaft()
                || (directories.obstacles().isEmpty()
                        && disks.filter(own -> directories.writable().size()
                                        >= own.set().directories().size())
                                .isPresent());
    }

    private RaftMetadata startRaft() throws IOException {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        Consumer<Throwable> report = cause -> {
            failure.complete(cause);
            wakeUps.release();
        };
        RaftMetadata raft =
                RaftMetadata.start(system, options, disks.orElse(RaftMetadata.Disks.NONE), clock, changes, report);
        run = Optional.of(new Run(raft, failure));
        return raft;
    }

    /** Stops the peers. Their logs are read only afterward, when no entry can be acknowledged any more. */
    private void suspend(Optional<WriteObstacle> obstacle) {
        boolean wasServing = suspended().isEmpty();
        if (wasServing) {
            serve(new SuspendedMetadata(obstacle, own.id(), Optional.empty(), Optional.empty()));
        }
        Optional<RaftMetadata> stopping = raft();
        run = Optional.empty();
        try {
            if (stopping.isPresent()) {
                stop(stopping.get(), wasServing);
            }
            readAttemptNanos = System.nanoTime();
            if (!suspended().orElseThrow().servesReads()) {
                serve(openForReads(obstacle));
            }
        } catch (IOException e) {
            LOG.error("Cannot serve reads without the Raft peers: {}", IoReason.of(e));
        }
        LOG.error("Writes are suspended: {}.", suspended().orElseThrow().reason());
    }

    private void stop(RaftMetadata raft, boolean wasServing) throws IOException {
        group = Optional.of(raft.node().group());
        try {
            raft.abandon();
        } finally {
            if (wasServing) {
                // Opening the session has applied all entries of earlier runs.
                appliedIndex =
                        raft.hasSession() ? OptionalLong.of(raft.node().processAppliedIndex()) : OptionalLong.empty();
            }
        }
    }

    private SuspendedMetadata openForReads(Optional<WriteObstacle> obstacle) throws IOException {
        if (options.raft().peers().isEmpty()) {
            return new SuspendedMetadata(
                    obstacle, own.id(), Optional.of(examine().openState(appliedIndex)), Optional.empty());
        }
        RemoteQueries remote = new RemoteQueries(
                group.isPresent() ? group.get() : examine().readGroup(), members, options.transport());
        remote.findVoters();
        return new SuspendedMetadata(obstacle, own.id(), Optional.empty(), Optional.of(remote));
    }

    private void serve(Metadata next) {
        Optional<SuspendedMetadata> before = suspended();
        serving = next;
        changes.raise();
        // Let the queries in flight finish.
        before.ifPresent(old -> CompletableFuture.delayedExecutor(PERIOD.toMillis(), TimeUnit.MILLISECONDS)
                .execute(old::close));
    }

    private Optional<WriteObstacle> findObstacle() {
        try {
            return examine().blocking();
        } catch (IOException e) {
            LOG.debug("Cannot examine the metadata directories", e);
            return Optional.empty();
        }
    }

    private PeerDirectories examine() throws IOException {
        return examiner.examine(options, disks);
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    @Override
    public void close() throws IOException {
        closed = true;
        try {
            if (!Thread.currentThread().equals(thread)) {
                wakeUps.release();
                // A start of the peers may be waiting for disks.
                if (run.isEmpty()) {
                    thread.interrupt();
                }
                thread.join(STOP_LIMIT.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        suspended().ifPresent(SuspendedMetadata::close);
        Optional<RaftMetadata> last = raft();
        if (last.isPresent()) {
            last.get().close();
        }
    }
}
