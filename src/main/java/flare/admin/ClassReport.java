package flare.admin;

import flare.admin.json.ClassStatus;
import flare.admin.json.NodeStatus;
import flare.admin.json.SpaceTotals;
import flare.metadata.ClusterSettings;
import flare.model.DiskClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Reports the space of each disk class and the failures that it survives. */
final class ClassReport {

    private ClassReport() {}

    /** Returns an empty list for a store without classes. */
    static List<ClassStatus> of(
            ClusterSettings settings, List<NodeStatus> nodes, SpaceTotals space, Survival survival) {
        List<ClassStatus> classes = new ArrayList<>();
        for (ClusterSettings own : settings.declared().isPresent() ? settings.classes() : List.<ClusterSettings>of()) {
            List<NodeStatus> members = NodeStatus.inClass(nodes, own.diskClass());
            Optional<Survival.Tolerance> tolerance = new Survival(
                            survival.records(), SurvivalReader.nodes(members), survival.peers(), survival.devices())
                    .data();
            String name = settings.nameOf(own.diskClass()).orElseThrow();
            classes.add(new ClassStatus(
                    name,
                    own.diskClass() == DiskClass.DEFAULT,
                    (int) members.stream()
                            .filter(node -> node.state().equals("active"))
                            .count(),
                    Objects.requireNonNull(space.classes().get(name)),
                    tolerance.map(Survival.Tolerance::disks).orElse(null),
                    tolerance.map(Survival.Tolerance::machines).orElse(null)));
        }
        return classes;
    }
}
