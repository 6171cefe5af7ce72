package flare.admin;

import flare.admin.json.ClassStatus;
import flare.admin.json.NodeStatus;
import flare.metadata.ClusterSettings;
import flare.metadata.Query;
import flare.model.DiskClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reports the space of each disk class and the failures that it survives. */
final class ClassReport {

    private ClassReport() {}

    /** Returns an empty list for a store without classes. */
    static List<ClassStatus> of(
            ClusterSettings settings, List<NodeStatus> nodes, Query.Space space, Survival survival, int writeQuorum) {
        List<ClassStatus> classes = new ArrayList<>();
        for (ClusterSettings own : settings.declared().isPresent() ? settings.classes() : List.<ClusterSettings>of()) {
            List<NodeStatus> members = NodeStatus.inClass(nodes, own.diskClass());
            Optional<Survival.Tolerance> tolerance = new Survival(
                            survival.records(), SurvivalReader.nodes(members), survival.peers(), survival.devices())
                    .data();
            classes.add(new ClassStatus(
                    settings.nameOf(own.diskClass()).orElseThrow(),
                    own.diskClass() == DiskClass.DEFAULT,
                    (int) members.stream()
                            .filter(node -> node.state().equals("active"))
                            .count(),
                    SpaceSums.roomOf(own, space, nodes, writeQuorum),
                    tolerance.map(Survival.Tolerance::disks).orElse(null),
                    tolerance.map(Survival.Tolerance::machines).orElse(null)));
        }
        return classes;
    }
}
