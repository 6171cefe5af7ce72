package flare.node;

import flare.admin.CodingChange;
import flare.admin.SettingsAdministration;
import flare.background.repair.Repair;
import flare.background.worker.BlockingMetadata;
import flare.config.Settings;
import flare.data.health.NodeView;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.StoreFlag;
import flare.model.NodeState;
import flare.model.layout.Coding;
import flare.model.layout.CodingChoice;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import flare.model.layout.Machine;
import flare.model.layout.StripeCapacity;
import flare.node.process.ShutdownStack;
import flare.util.Poller;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@code flare.coding} to a new cluster, and keeps this process from reporting ready before it can write stripes.
 *
 * <p>The scheme cannot be part of the command that creates the cluster, because it needs a feature level and data nodes
 * that the cluster gets only later. The flag {@link StoreFlag#INITIAL_CODING} records that the scheme is still to be
 * applied, so that a restart in between does not leave the cluster without it.
 */
final class InitialCoding {

    private static final Logger LOG = LoggerFactory.getLogger(InitialCoding.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private static final int MIN_NODES = Coding.MIN_DATA + 1;

    private final Settings settings;
    private final BlockingMetadata metadata;
    private final KnownNodes nodes;
    private final Repair repair;
    private final InitialDisks disks;
    private volatile Optional<String> notReadyReason;
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();

    InitialCoding(Settings settings, Metadata metadata, KnownNodes nodes, Repair repair, InitialDisks disks) {
        this.settings = settings;
        this.metadata = new BlockingMetadata(metadata, settings.repair().callTimeout());
        this.nodes = nodes;
        this.repair = repair;
        this.disks = disks;
        boolean coded = !settings.coding().choice().isOff()
                || nodes.clusterSettings().coding().scheme().isPresent();
        this.notReadyReason = coded ? waitingFor("the data nodes are being discovered") : Optional.empty();
    }

    /** Returns the reason for waiting. Once the result is empty, it stays empty. */
    Optional<String> notReadyReason() {
        return notReadyReason;
    }

    void start(SettingsAdministration administration, ShutdownStack shutdown) {
        if (notReadyReason.isPresent()) {
            Poller polls = shutdown.repeat("initial coding", Duration.ZERO, POLL_INTERVAL, () -> poll(administration));
            var _ = ready.thenRun(polls::shutdown);
        }
    }

    private void poll(SettingsAdministration administration) {
        if (notReadyReason.isPresent()) {
            try {
                notReadyReason = step(administration);
            } catch (RuntimeException e) {
                notReadyReason = waitingFor(String.valueOf(e.getMessage()));
            }
        } else {
            ready.complete(true);
        }
    }

    private Optional<String> step(SettingsAdministration administration) {
        CodingChoice choice = settings.coding().choice();
        boolean pending = !choice.isOff() && metadata.isSet(StoreFlag.INITIAL_CODING);
        if (!areNodesProbed(pending)) {
            nodes.refresh();
            return waitingFor("the data nodes are being discovered");
        }
        if (pending && CodingChoice.of(storedPolicy()).isOff()) {
            if (choice.auto() && lacksZones()) {
                return waitingFor(
                        "coding=auto with the failure domain zone needs data nodes in " + CodingChange.MIN_ZONES
                                + " zones. Start them, or run 'flare settings set coding=auto failure-domain=disk'");
            }
            if (choice.auto() && lacksNodesOfPeers()) {
                return waitingFor(
                        "coding=auto is waiting for the data nodes of the other peers. Start them, or run 'flare settings set coding=auto' to store copies until then");
            }
            Optional<String> missing = disks.describeMissing();
            if (choice.auto() && missing.isPresent()) {
                return waitingFor(missing.get());
            }
            metadata.await(administration.changeCoding(new CodingChange(Optional.of(choice), initialDomain()), false));
        } else if (pending) {
            metadata.submit(StoreFlag.INITIAL_CODING.clear());
        }
        CodingPolicy stored = storedPolicy();
        if (!stored.equals(nodes.clusterSettings().coding())) {
            nodes.refresh();
            return waitingFor("this process is loading the new settings");
        }
        // The protection worker turns coding on later if the store has fewer copies than the scheme needs.
        boolean staysOff = nodes.clusterSettings().wantedCopies()
                > choice.scheme().map(Coding::parity).orElse(StripeCapacity.AUTO_PARITY);
        if (!choice.isOff()
                && CodingChoice.of(stored).isOff()
                && staysOff
                && !settings.isDerivedFromDisks("flare.coding")) {
            LOG.warn(
                    "Ignoring flare.coding = {}, because the copies of this cluster protect it as well. "
                            + "To turn erasure coding on, run 'flare settings set coding={}'.",
                    choice,
                    choice);
        }
        return Optional.empty();
    }

    /**
     * Returns true if the health of all active nodes is known. Before that, uploads would get narrower stripes. A new
     * cluster also waits until this process has registered its configured nodes.
     */
    private boolean areNodesProbed(boolean newCluster) {
        return (repair.hasRegisteredNodes() || !newCluster)
                && metadata.nodes().stream()
                        .filter(node -> node.state() == NodeState.ACTIVE)
                        .allMatch(node -> nodes.map()
                                .find(node.id())
                                .filter(view -> view.health() != NodeView.Health.UNKNOWN)
                                .isPresent());
    }

    /** Returns true if no automatic scheme can fit yet, typically because the other hosts are still starting. */
    private boolean lacksZones() {
        long zones = nodes.map().nodes().stream()
                .map(view -> view.node().zone())
                .distinct()
                .count();
        return initialDomain().equals(Optional.of(FailureDomain.ZONE)) && zones < CodingChange.MIN_ZONES;
    }

    /** Returns true if the peers can be expected to bring enough data nodes for a scheme, but have not done so yet. */
    private boolean lacksNodesOfPeers() {
        return settings.node().isData()
                && settings.raft().peers().size() >= MIN_NODES
                && nodes.map().nodes().size() < MIN_NODES;
    }

    private CodingPolicy storedPolicy() {
        return metadata.read(new Query.GetCluster())
                .map(cluster -> cluster.settings().coding())
                .orElse(CodingPolicy.OFF);
    }

    /** The hosts of the initial peers count as zones, because their data nodes may not have registered yet. */
    private Optional<FailureDomain> initialDomain() {
        long hosts = settings.raft().peers().stream()
                .map(peer -> Machine.ofAddress(peer.substring(peer.indexOf('@') + 1)))
                .distinct()
                .count();
        return switch (settings.coding().failureDomain()) {
            case DISK -> Optional.of(FailureDomain.DISK);
            case ZONE -> Optional.of(FailureDomain.ZONE);
            case AUTO -> hosts >= CodingChange.MIN_ZONES ? Optional.of(FailureDomain.ZONE) : Optional.empty();
        };
    }

    private static Optional<String> waitingFor(String reason) {
        return Optional.of("erasure coding is not set up yet: " + reason);
    }
}
