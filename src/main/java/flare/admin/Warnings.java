package flare.admin;

import flare.admin.doctor.SingleVoterRisk;
import flare.admin.json.NodeStatus;
import flare.admin.json.Status;
import flare.metadata.ClusterState;
import flare.metadata.Metadata;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Builds the warnings of a {@link Status}: risks and partial outages, each with its remedy. */
final class Warnings {

    private Warnings() {}

    static List<String> of(
            Metadata metadata, Optional<ClusterState> cluster, List<NodeStatus> nodes, KeyAdministration keys) {
        List<URI> urls = nodes.stream()
                .filter(node -> !node.wasRemoved())
                .map(node -> URI.create(node.url()))
                .toList();
        int copies = cluster.map(state -> state.settings().wantedCopies()).orElse(1);
        Optional<String> singleVoter = SingleVoterRisk.risk(
                        metadata.status().voters().size(), copies, urls)
                .map(risk -> risk + ". " + SingleVoterRisk.REMEDY);
        Optional<String> shortage = metadata.shortage()
                .map(reason -> "this process rejects new data, but still serves reads and deletes: " + reason);
        Optional<String> diskLoss = DiskLossRisk.warning(copies, nodes);
        return Stream.of(singleVoter.stream(), shortage.stream(), keys.warnings().stream(), diskLoss.stream())
                .flatMap(Function.identity())
                .toList();
    }
}
