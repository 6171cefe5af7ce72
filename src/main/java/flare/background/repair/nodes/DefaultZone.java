package flare.background.repair.nodes;

import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.Machine;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Chooses the zone for a data node that has none. The default is one zone per machine, because a machine's
 * disks fail together. If the machine already has nodes, the new node joins their zone. Otherwise the zone is named
 * after the host.
 */
final class DefaultZone {

    private static final String NONE = "";

    private DefaultZone() {}

    static String of(URI url, List<NodeInfo> nodes) {
        Machine machine = Machine.of(url);
        if (machine.isLoopback()) {
            return NONE;
        }
        List<NodeInfo> others =
                nodes.stream().filter(node -> node.state() != NodeState.REMOVED).toList();
        // Use the most common zone on this machine. Zones can differ if a node was moved here from another machine.
        Map<String, Long> neighbors = others.stream()
                .filter(node ->
                        Machine.of(node.url()).equals(machine) && !node.zone().equals(NONE))
                .collect(Collectors.groupingBy(NodeInfo::zone, Collectors.counting()));
        return neighbors.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(machine.host());
    }
}
