package flare.admin;

import flare.metadata.RaftStatus;
import flare.model.text.Durations;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides if an API process should receive requests ({@code /health/serving}). The check asks no other process and
 * ignores full disks, so that a slow leader or a full cluster does not take all processes out of a load balancer at once.
 */
public final class ServingCheck {

    /** The interval at which {@link #sample} must be called. */
    public static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(3);

    private static final Duration MIN_LEADER_TIMEOUT = Duration.ofSeconds(30);

    private final Supplier<RaftStatus> raft;
    private final Supplier<List<String>> startupReasons;
    private final Supplier<CompletionStage<List<String>>> localFaults;
    private final Duration leaderTimeout;
    private final LongSupplier nanoTime;

    private volatile BooleanSupplier readOnly = () -> false;
    private boolean started;
    private boolean caughtUp;
    private long appliedIndex = -1;
    private long leaderContactNanos;

    /**
     * @param startupReasons the reasons why this process has not caught up yet. They are ignored after they were empty
     *     once
     * @param localFaults the faults of this process's own disks
     * @param sessionTimeout the lifetime of a session. Renewals extend the Raft log several times within this period,
     *     also in an idle cluster
     */
    public ServingCheck(
            Supplier<RaftStatus> raft,
            Supplier<List<String>> startupReasons,
            Supplier<CompletionStage<List<String>>> localFaults,
            Duration sessionTimeout,
            LongSupplier nanoTime) {
        this.raft = raft;
        this.startupReasons = startupReasons;
        this.localFaults = localFaults;
        this.leaderTimeout = sessionTimeout.compareTo(MIN_LEADER_TIMEOUT) > 0 ? sessionTimeout : MIN_LEADER_TIMEOUT;
        this.nanoTime = nanoTime;
        this.leaderContactNanos = nanoTime.getAsLong();
    }

    /** Lets the check pass while a standalone server serves only reads, because no other process can serve them. */
    public void passWhile(BooleanSupplier servesOnlyReads) {
        readOnly = servesOnlyReads;
    }

    /** Records that the process can write, or has given up waiting for enough usable data nodes. */
    public synchronized void finishStartup() {
        started = true;
    }

    /**
     * Records whether this process is in contact with a leader. Knowing a leader is not enough, because a listener starts
     * no election and therefore remembers an unreachable leader forever.
     */
    public synchronized void sample() {
        RaftStatus status = raft.get();
        if (status.leadingTerm().isPresent() || status.appliedIndex() != appliedIndex) {
            appliedIndex = status.appliedIndex();
            leaderContactNanos = nanoTime.getAsLong();
        }
        caughtUp = caughtUp || (started && startupReasons.get().isEmpty());
    }

    /** Returns the reasons why this process should receive no requests, or an empty list. */
    CompletionStage<List<String>> notServingReasons() {
        if (readOnly.getAsBoolean()) {
            return CompletableFuture.completedStage(List.of());
        }
        List<String> reasons = metadataReasons();
        return localFaults
                .get()
                .thenApply(faults -> Stream.concat(reasons.stream(), faults.stream())
                        .distinct()
                        .toList());
    }

    private synchronized List<String> metadataReasons() {
        sample();
        if (!caughtUp) {
            return Stream.concat(Stream.of("this process is starting"), startupReasons.get().stream())
                    .toList();
        }
        return nanoTime.getAsLong() - leaderContactNanos > leaderTimeout.toNanos()
                ? List.of("this process has had no contact with a Raft leader for more than "
                        + Durations.format(leaderTimeout))
                : List.of();
    }
}
