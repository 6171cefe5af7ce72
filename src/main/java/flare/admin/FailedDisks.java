package flare.admin;

import flare.admin.json.NodeStatus;
import flare.model.layout.Machine;
import java.net.URI;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Names the unavailable data nodes for operators: by path, machine and time, as far as these are known. */
final class FailedDisks {

    private static final int MAX_NOTES = 4;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm z", Locale.US);
    private static final DateTimeFormatter DATE_AND_TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm z", Locale.US);

    private final List<NodeStatus> nodes;
    private final Clock clock;

    FailedDisks(List<NodeStatus> nodes, Clock clock) {
        this.nodes = nodes.stream().filter(node -> !node.wasRemoved()).toList();
        this.clock = clock;
    }

    /** Returns one note for each unavailable disk, or for a machine if all of its disks are unavailable. */
    List<String> describe() {
        List<String> notes = new ArrayList<>();
        nodes.stream()
                .collect(Collectors.groupingBy(FailedDisks::machine, LinkedHashMap::new, Collectors.toList()))
                .forEach((machine, own) -> {
                    List<NodeStatus> failed =
                            own.stream().filter(FailedDisks::isFailed).toList();
                    if (failed.size() > 1 && own.stream().noneMatch(NodeStatus::readable) && !machine.isLoopback()) {
                        notes.add("the machine " + machine.host() + " " + event(failed));
                    } else {
                        failed.forEach(node -> notes.add(name(node) + " " + event(List.of(node))
                                + (isReplaced(node, own) ? " and has been replaced" : "")));
                    }
                });
        return notes.size() <= MAX_NOTES
                ? notes
                : List.of(nodes.stream().filter(FailedDisks::isFailed).count() + " data nodes are unavailable");
    }

    /** An empty node does not affect the data, but a listed disk still needs to be replaced. */
    private static boolean isFailed(NodeStatus node) {
        return !node.readable() && (node.copies() > 0 || node.directory() != null);
    }

    private static boolean isReplaced(NodeStatus node, List<NodeStatus> neighbors) {
        return node.directory() != null
                && neighbors.stream()
                        .anyMatch(other -> other.readable() && Objects.equals(other.directory(), node.directory()));
    }

    /** Returns the path and the machine of a listed disk, or the id and the machine of any other node. */
    static String name(NodeStatus node) {
        return Objects.requireNonNullElse(node.directory(), "node " + node.id()) + on(machine(node));
    }

    /** Returns the suffix that names the machine after a disk's path, or an empty string for a loopback address. */
    static String on(Machine machine) {
        return machine.isLoopback() ? "" : " on " + machine.host();
    }

    static Machine machine(NodeStatus node) {
        return Machine.of(URI.create(node.url()));
    }

    private String event(List<NodeStatus> failed) {
        Optional<ZonedDateTime> time = failed.stream()
                .map(NodeStatus::failedAt)
                .filter(Objects::nonNull)
                .map(Instant::parse)
                .max(Comparator.naturalOrder())
                .map(instant -> instant.atZone(clock.getZone()));
        return time.map(at -> at.toLocalDate().equals(LocalDate.now(clock))
                        ? "failed at " + TIME.format(at)
                        : "failed on " + DATE_AND_TIME.format(at))
                .orElse("is unavailable");
    }
}
