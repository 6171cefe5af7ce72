package flare.background.repair;

import flare.data.DataNode.NodeHealth;
import flare.metadata.ClusterState;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.FlareException;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.util.Futures;
import flare.util.Stages;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The addresses that data-only machines have announced to this process, and that the node map lacks. The node sync
 * treats them like configured addresses. Announcing a known node reads only local metadata (decision 0113).
 */
final class AnnouncedNodes {

    /** A machine repeats its announcement much sooner, until all its nodes are members. */
    private static final Duration LIFETIME = Duration.ofMinutes(1);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private final Metadata metadata;
    private final Repair.NodeSources sources;
    private final LongSupplier nanoTime;
    private final Map<URI, Long> announcedAtNanos = new LinkedHashMap<>();

    AnnouncedNodes(Metadata metadata, Repair.NodeSources sources, LongSupplier nanoTime) {
        this.metadata = metadata;
        this.sources = sources;
        this.nanoTime = nanoTime;
    }

    synchronized List<URI> urls() {
        announcedAtNanos.values().removeIf(since -> nanoTime.getAsLong() - since > LIFETIME.toNanos());
        return List.copyOf(announcedAtNanos.keySet());
    }

    /** @param nodes the address of each data node of one machine */
    CompletionStage<JoinReport> announce(Map<UUID, URI> nodes) {
        return metadata.readStale(new Query.ListNodes())
                .thenCombine(metadata.readStale(new Query.GetCluster()), (usages, cluster) -> {
                    Map<UUID, NodeInfo> known = usages.stream()
                            .map(Query.NodeUsage::node)
                            .collect(Collectors.toMap(NodeInfo::uuid, node -> node));
                    return compare(nodes, known, cluster.map(ClusterState::clusterId));
                })
                .thenCompose(report -> report);
    }

    private CompletionStage<JoinReport> compare(
            Map<UUID, URI> nodes, Map<UUID, NodeInfo> known, Optional<UUID> cluster) {
        List<UUID> removed = new ArrayList<>();
        List<URI> missing = new ArrayList<>();
        nodes.forEach((uuid, address) -> {
            NodeInfo node = known.get(uuid);
            URI url = sources.withCurrentScheme().apply(address);
            if (node != null && node.state() == NodeState.REMOVED) {
                removed.add(uuid);
            } else if (node == null || !url.equals(sources.withCurrentScheme().apply(node.url()))) {
                missing.add(url);
            }
        });
        return Stages.inParallel(missing, url -> probe(url, cluster))
                .thenApply(problems -> new JoinReport(removed, problems));
    }

    private CompletionStage<String> probe(URI url, Optional<UUID> cluster) {
        CompletionStage<NodeHealth> identified =
                Futures.attempt(() -> sources.identify().apply(url));
        return Futures.withTimeout(identified, PROBE_TIMEOUT).handle((health, failure) -> {
            if (failure != null) {
                return "the cluster cannot reach " + url + " (" + FlareException.rootMessage(failure)
                        + "). Check that the other machines resolve this name, and that no firewall blocks the port";
            }
            if (health.clusterId().isPresent() && !health.clusterId().equals(cluster)) {
                return "the disk at " + url + " belongs to another cluster, "
                        + health.clusterId().get() + ". Correct FLARE_PEERS, or start with empty disks";
            }
            add(url);
            return "the disk at " + url + " is being registered";
        });
    }

    private void add(URI url) {
        synchronized (this) {
            announcedAtNanos.put(url, nanoTime.getAsLong());
        }
        metadata.changes().raise();
    }
}
