package flare.admin;

import flare.model.Machine;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Computes how many more disks or machines can fail while all objects stay readable (invariant E10).
 *
 * <p>The results are lower bounds. The metadata does not summarize which nodes each stripe or chunk is on, so every
 * failed node is assumed to hold a part of the weakest one. The disks of the voters are unknown, so the voters on one
 * machine are assumed to share a disk.
 *
 * @param recordedTolerance the number of nodes that the weakest stripe or replicated chunk can lose, by its recorded
 *     locations, including locations on unavailable nodes
 * @param holders the data nodes on which copies or shards are recorded
 * @param nodes all data nodes, including empty and unavailable ones. Their volumes show which hosts share a machine.
 */
record Survival(int recordedTolerance, List<Holder> holders, List<Holder> nodes, List<Voter> voters) {

    /** @param volume the id of the node's file system, as "boot id/device", or empty if it is unknown */
    record Holder(int id, Machine machine, String volume, boolean available) {}

    record Voter(Machine machine, boolean reachable) {}

    /** The number of disks, or alternatively of machines, that can fail, whichever ones they are. */
    record Tolerance(int disks, int machines) {

        Tolerance min(Tolerance other) {
            return new Tolerance(Math.min(disks, other.disks), Math.min(machines, other.machines));
        }
    }

    Survival {
        holders = List.copyOf(holders);
        nodes = List.copyOf(nodes);
        voters = List.copyOf(voters);
    }

    /** Returns the tolerance of the whole store. */
    Tolerance overall() {
        return data().map(metadata()::min).orElseGet(this::metadata);
    }

    /** Returns the tolerance of the data on the data nodes, or empty if they store nothing. */
    Optional<Tolerance> data() {
        if (holders.isEmpty()) {
            return Optional.empty();
        }
        Map<Machine, String> machines = machineIds();
        List<Holder> available = available();
        return Optional.of(new Tolerance(
                failuresWithin(spareNodes(), available, diskIds()),
                failuresWithin(spareNodes(), available, holder -> machineId(machines, holder.machine()))));
    }

    /** Returns the tolerance of the Raft group, which needs a majority of its voters. */
    Tolerance metadata() {
        Map<Machine, String> machines = machineIds();
        List<Voter> reachable = voters.stream().filter(Voter::reachable).toList();
        int spare = reachable.size() - (voters.size() / 2 + 1);
        int failures = failuresWithin(spare, reachable, voter -> machineId(machines, voter.machine()));
        return new Tolerance(failures, failures);
    }

    /** Returns the number of further nodes that can fail. If it is negative, some data may be unreadable already. */
    int spareNodes() {
        return recordedTolerance - (holders.size() - available().size());
    }

    /** Returns the largest group of available nodes that share a disk, or may share one. */
    List<Holder> largestSharedDisk() {
        return available().stream().collect(Collectors.groupingBy(diskIds())).values().stream()
                .max(Comparator.<List<Holder>>comparingInt(List::size)
                        .thenComparingInt(group -> -group.get(0).id()))
                .orElse(List.of());
    }

    private List<Holder> available() {
        return holders.stream().filter(Holder::available).toList();
    }

    /** A node with an unknown volume could be on any disk of its machine, so that machine counts as a single disk. */
    private Function<Holder, String> diskIds() {
        Map<Machine, String> machines = machineIds();
        Set<String> unknown = available().stream()
                .filter(holder -> holder.volume().isEmpty())
                .map(holder -> machineId(machines, holder.machine()))
                .collect(Collectors.toSet());
        return holder -> {
            String machine = machineId(machines, holder.machine());
            return unknown.contains(machine) ? machine : holder.volume();
        };
    }

    /** Hosts that report the same boot id are one machine, such as containers or several addresses of one server. */
    private Map<Machine, String> machineIds() {
        Map<Machine, String> ids = new HashMap<>();
        Map<String, Machine> firstHostOfBoot = new HashMap<>();
        for (Holder holder : nodes) {
            if (!holder.volume().isEmpty()) {
                Machine first =
                        firstHostOfBoot.computeIfAbsent(holder.volume().split("/", 2)[0], boot -> holder.machine());
                String kept = machineId(ids, first);
                String merged = machineId(ids, holder.machine());
                ids.put(holder.machine(), merged);
                ids.replaceAll((host, id) -> id.equals(merged) ? kept : id);
            }
        }
        return ids;
    }

    private static String machineId(Map<Machine, String> ids, Machine host) {
        return ids.getOrDefault(host, "machine " + host.host());
    }

    /** Returns how many groups can fail, largest first, without losing more than {@code spare} members. */
    private static <T> int failuresWithin(int spare, List<T> members, Function<T, String> group) {
        List<Long> sizes =
                members.stream().collect(Collectors.groupingBy(group, Collectors.counting())).values().stream()
                        .sorted(Comparator.reverseOrder())
                        .toList();
        int failures = 0;
        long lost = 0;
        // At least one group must remain, even if the records claim more copies than there are nodes.
        while (failures < sizes.size() - 1 && lost + sizes.get(failures) <= spare) {
            lost += sizes.get(failures);
            failures++;
        }
        return failures;
    }
}
