package flare.cli;

import flare.admin.json.NodeStatus;
import flare.admin.json.Status;
import flare.admin.json.StripeStatus;
import flare.admin.json.WorkerStatus;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The lines {@code coding}, {@code survives} and {@code rebuild} of {@code flare status}. */
final class ProtectionLines {

    private ProtectionLines() {}

    static void print(Status status, PrintWriter out) {
        Status.Cluster cluster = status.cluster();
        StripeStatus stripes = status.stripes();
        boolean coded = cluster != null && stripes != null && (stripes.bytes() > 0 || !"off".equals(cluster.coding()));
        if (coded && cluster != null && stripes != null) {
            out.println("coding    " + coding(cluster, stripes));
        }
        if (status.survives() != null) {
            out.println("survives  " + status.survives().summary());
        }
        if (coded && stripes != null) {
            rebuild(status, stripes).ifPresent(line -> out.println("rebuild   " + line));
        }
    }

    private static String coding(Status.Cluster cluster, StripeStatus stripes) {
        String setting = SettingsCommand.coding(cluster)
                + (cluster.codingScheme() == null
                        ? ""
                        : ", failure domain " + cluster.failureDomain() + ", small objects in "
                                + Text.count(cluster.wantedCopies(), "copy"));
        String stored = stripes.bytesByScheme().entrySet().stream()
                .map(scheme -> Text.bytes(scheme.getValue()) + " stored as " + scheme.getKey())
                .collect(Collectors.joining(", "));
        return stored.isEmpty() ? setting : setting + "; " + stored;
    }

    private static Optional<String> rebuild(Status status, StripeStatus stripes) {
        List<String> work = new ArrayList<>();
        if (stripes.missingShards() > 0) {
            work.add(Text.count(stripes.missingShards(), "missing shard"));
        }
        long bytes = status.nodes().stream()
                .filter(node -> node.state().equals("lost") || (node.state().equals("draining") && !node.readable()))
                .mapToLong(NodeStatus::bytes)
                .sum();
        if (bytes > 0) {
            work.add(Text.bytes(bytes) + " from failed nodes");
        }
        if (work.isEmpty()) {
            return Optional.empty();
        }
        String progress = status.workers().stream()
                .filter(worker -> worker.name().equals("heal"))
                .findFirst()
                .map(ProtectionLines::progress)
                .orElse("");
        return Optional.of(String.join(" and ", work) + " left" + (progress.isEmpty() ? "" : "; " + progress));
    }

    private static String progress(WorkerStatus heal) {
        Long secondsLeft = heal.secondsLeft();
        return secondsLeft == null
                ? heal.note()
                : String.format(Locale.ROOT, "%.1f chunks per second, ends in ", heal.perSecond())
                        + Text.duration(secondsLeft);
    }
}
