package flare.node;

import flare.background.worker.BlockingMetadata;
import flare.config.Settings;
import flare.metadata.RaftPeerView;
import flare.metadata.StoreFlag;
import flare.metadata.peer.RaftMetadata;
import flare.model.FlareException;
import flare.node.process.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the start of a new store with {@code flare.disks} until it has its voters and its coding. Until then, the S3
 * port stays closed. The flag {@link StoreFlag#NEW_STORE} makes an interrupted first start continue to wait, whereas
 * a store that has been complete once starts with its remaining disks.
 *
 * <p>A restored store also begins with one voter, and waits in the same way ({@link StoreFlag#RESTORED_STORE}). It may
 * have lost disks, so it needs only the voters that its remaining disks allow.
 */
public final class NewStore {

    private static final Logger LOG = LoggerFactory.getLogger(NewStore.class);
    private static final String REPLICATING = "the metadata is still being replicated to the other disks";
    private static final Duration POLL_PAUSE = Duration.ofMillis(100);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);

    /** The time to wait for late disks if a restored store has fewer voters than expected. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(10);

    private final OpenedMetadata opened;
    private final BlockingMetadata metadata;
    private final InitialDisks disks;
    private final InitialCoding coding;

    /** Data nodes in other processes may be started after this one, and a scheme may need them. */
    private final boolean hasSeparateDataNodes;

    private volatile Optional<String> missing = Optional.empty();
    private OptionalLong settledNanos = OptionalLong.empty();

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
        if ((opened.initial().incomplete() || opened.initial().restored()) && !completesWithin(LOG_INTERVAL)) {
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
            opened.setStep("is setting up a " + (opened.initial().restored() ? "restored" : "new") + " store: "
                    + reason.get());
            Await.pause(POLL_PAUSE);
            if (System.nanoTime() - startNanos > limit.toNanos()) {
                return false;
            }
        }
        return true;
    }

    /** Clears the flag if nothing is missing. Otherwise returns the reason for waiting. */
    private Optional<String> tryComplete() {
        try {
            if (opened.initial().restored()) {
                // Voters cannot be added on full or read-only disks, which must not prevent reads.
                return opened.raft().isReadOnly()
                        ? Optional.empty()
                        : clearUnless(StoreFlag.RESTORED_STORE, this::describeUnfinishedRestore);
            }
            return coding.notReadyReason()
                    .filter(reason -> !hasSeparateDataNodes)
                    .or(() -> clearUnless(
                            StoreFlag.NEW_STORE, () -> disks.describeMissing().or(this::describeMissingVoters)));
        } catch (RuntimeException e) {
            // Requests fail while the leader changes, which it does whenever voters were added.
            return Optional.of(FlareException.rootMessage(e));
        }
    }

    private Optional<String> clearUnless(StoreFlag flag, Supplier<Optional<String>> obstacle) {
        if (!metadata.isSet(flag)) {
            return Optional.empty();
        }
        Optional<String> reason = obstacle.get();
        if (reason.isEmpty()) {
            metadata.submit(flag.clear());
        }
        return reason;
    }

    private Optional<String> describeUnfinishedRestore() {
        List<RaftPeerView> members = metadata.await(opened.metadata().peers().list());
        List<String> absent = disks.expectedMachines().stream()
                .filter(host -> members.stream()
                        .noneMatch(peer -> peer.host().equals(host) && (peer.voter() || peer.isReachable())))
                .toList();
        if (!absent.isEmpty() || !opened.raft().hasSettled() || !RaftMetadata.hasPlannedVoters(members)) {
            settledNanos = OptionalLong.empty();
            return Optional.of(
                    absent.isEmpty()
                            ? REPLICATING
                            : "the machines " + absent
                                    + " have not joined the restored metadata. Rename their meta/ directories"
                                    + " and start them. If they are gone, run 'flare node lost' for their data nodes (docs/recovery.md)");
        }
        long sinceNanos = settledNanos.orElseGet(System::nanoTime);
        settledNanos = OptionalLong.of(sinceNanos);
        return describeMissingVoters().filter(reason -> System.nanoTime() - sinceNanos < SETTLE_TIME.toNanos());
    }

    private Optional<String> describeMissingVoters() {
        if (!opened.raft().hasSettled()) {
            return Optional.of(REPLICATING);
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
