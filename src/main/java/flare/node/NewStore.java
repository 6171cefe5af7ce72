package flare.node;

import flare.config.Settings;
import flare.metadata.Command;
import flare.metadata.WorkerCursor;
import flare.model.FlareException;
import flare.worker.BlockingMetadata;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the start of a new store with {@code flare.disks} until it has its voters and its coding. Until then, the S3
 * port stays closed. The flag {@link WorkerCursor#NEW_STORE} makes an interrupted first start continue to wait, whereas
 * a store that has been complete once starts with whatever it has left.
 */
final class NewStore {

    private static final Logger LOG = LoggerFactory.getLogger(NewStore.class);
    private static final Duration POLL_PAUSE = Duration.ofMillis(100);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);

    private final OpenedMetadata opened;
    private final BlockingMetadata metadata;
    private final InitialDisks disks;
    private final InitialCoding coding;

    /** Data nodes in other processes may be started after this one, and a scheme may need them. */
    private final boolean hasSeparateDataNodes;

    private volatile Optional<String> missing = Optional.empty();

    NewStore(Settings settings, OpenedMetadata opened, InitialDisks disks, InitialCoding coding) {
        this.opened = opened;
        this.metadata =
                new BlockingMetadata(opened.metadata(), settings.repair().callTimeout());
        this.disks = disks;
        this.coding = coding;
        this.hasSeparateDataNodes = !settings.node().dataNodes().isEmpty();
    }

    Optional<String> notReadyReason() {
        return missing.or(coding::notReadyReason);
    }

    /**
     * Waits without a time limit until the store is complete.
     *
     * @param withAdminApi runs a task while the admin API is available. It is used if the wait is long, because the
     *     remedy may be a command.
     */
    void awaitComplete(Consumer<Runnable> withAdminApi) {
        if (opened.isIncomplete() && !completesWithin(LOG_INTERVAL)) {
            withAdminApi.accept(() -> {
                do {
                    LOG.warn("Still starting: this process {}", opened.step());
                } while (!completesWithin(LOG_INTERVAL));
            });
        }
        missing = Optional.empty();
        opened.setStep("is opening its ports");
    }

    private boolean completesWithin(Duration limit) {
        long startNanos = System.nanoTime();
        for (Optional<String> reason = tryComplete(); reason.isPresent(); reason = tryComplete()) {
            missing = reason;
            opened.setStep("is setting up a new store: " + reason.get());
            Await.pause(POLL_PAUSE);
            if (System.nanoTime() - startNanos > limit.toNanos()) {
                return false;
            }
        }
        return true;
    }

    /** Clears the flag if nothing is missing. Otherwise returns the reason for waiting. */
    private Optional<String> tryComplete() {
        Optional<String> noCoding = hasSeparateDataNodes ? Optional.empty() : coding.notReadyReason();
        try {
            if (noCoding.isPresent() || !metadata.isPaused(WorkerCursor.NEW_STORE)) {
                return noCoding;
            }
            Optional<String> reason = disks.describeMissing().or(this::describeMissingVoters);
            if (reason.isEmpty()) {
                metadata.submit(new Command.ControlWorker(WorkerCursor.NEW_STORE, Command.WorkerAction.RESUME));
            }
            return reason;
        } catch (RuntimeException e) {
            // Requests fail while the leader changes, which it does whenever voters were added.
            return Optional.of(FlareException.rootMessage(e));
        }
    }

    private Optional<String> describeMissingVoters() {
        if (!opened.raft().hasSettled()) {
            return Optional.of("the metadata is still being replicated to the other disks");
        }
        int expected = disks.expectedVoters();
        long voters = opened.metadata().status().voters().size();
        if (voters >= expected) {
            // A promoted peer votes only after it has learned of its promotion.
            voters = metadata.await(opened.metadata().peers().list()).stream()
                    .filter(peer ->
                            peer.voter() && (peer.isLeader() || peer.role().equals("follower")))
                    .count();
        }
        return voters >= expected
                ? Optional.empty()
                : Optional.of("the metadata has " + voters + " of its " + expected + " voters");
    }
}
