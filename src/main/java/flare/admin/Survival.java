package flare.admin;

import flare.model.layout.Machine;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes how many more disks or machines can fail while all objects stay readable (invariant E10).
 *
 * <p>The results are lower bounds. The metadata does not summarize which nodes each stripe or chunk is on, so every
 * failed node is assumed to hold a part of the weakest one, unless the zone check has shown that a whole zone can fail.
 *
 * @param nodes all data nodes, including empty and unavailable ones. Their volumes show which hosts share a machine.
 * @param peers the members of the Raft group, or an empty list if they are unknown
 * @param devices the device of each volume. A volume without an entry counts as a disk of its own.
 */
record Survival(Records records, List<Node> nodes, List<Peer> peers, Map<String, String> devices) {

    /**
     * The facts about the stored data. They follow the recorded locations, including those on unavailable nodes.
     *
     * @param tolerance the number of nodes that the weakest stripe or replicated chunk can lose
     * @param fullTolerance the value of {@code tolerance} once no copy or shard is missing
     * @param zonesConfirmed true if no stripe and no chunk is concentrated in one zone
     */
    record Records(int tolerance, int fullTolerance, boolean shardsMissing, boolean zonesConfirmed) {}

    /** A data node or a Raft peer. */
    sealed interface Member {
        Machine machine();

        /** Returns the id of the member's file system, as "boot id/device", or an empty string if it is unknown. */
        String volume();

        boolean available();
    }

    /** @param holdsData true if copies or shards are recorded on the node */
    record Node(int id, Machine machine, String zone, String volume, boolean holdsData, boolean available)
            implements Member {}

    /** @param directory the peer's metadata directory, or empty if it is unknown */
    record Peer(Machine machine, String directory, String volume, boolean voter, boolean available) implements Member {}

    /** The number of disks, or alternatively of machines, that can fail, whichever ones they are. */
    record Tolerance(int disks, int machines) {

        Tolerance min(Tolerance other) {
            return new Tolerance(Math.min(disks, other.disks), Math.min(machines, other.machines));
        }

        Tolerance max(Tolerance other) {
            return new Tolerance(Math.max(disks, other.disks), Math.max(machines, other.machines));
        }
    }

    Survival {
        nodes = List.copyOf(nodes);
        peers = List.copyOf(peers);
        devices = Map.copyOf(devices);
    }

    Survival(Records records, List<Node> nodes, List<Peer> peers) {
        this(records, nodes, peers, Map.of());
    }

    /** Returns a copy in which volumes on the same device count as one disk. */
    Survival withDevices(UnaryOperator<String> deviceOfVolume) {
        return new Survival(
                records,
                nodes,
                peers,
                Stream.<Member>concat(nodes.stream(), peers.stream())
                        .map(Member::volume)
                        .distinct()
                        .collect(Collectors.toMap(volume -> volume, deviceOfVolume)));
    }

    /** Returns the tolerance of the whole store. */
    Tolerance overall() {
        return data().map(metadata()::min).orElseGet(this::metadata);
    }

    /** Returns the tolerance of the data on the data nodes, or empty if they store nothing. */
    Optional<Tolerance> data() {
        if (holders().isEmpty()) {
            return Optional.empty();
        }
        Tolerance byNodes = tolerance(spareNodes(), available(holders()));
        boolean machineMayFail = survivesOneZone() && unavailableHolders().isEmpty() && isEachMachineInOneZone();
        return Optional.of(machineMayFail ? byNodes.max(new Tolerance(1, 1)) : byNodes);
    }

    /** Returns the tolerance of the Raft group, which needs a majority of its voters. */
    Tolerance metadata() {
        return tolerance(spareVoters(), available(voters()));
    }

    /** Returns the number of directories of data nodes and voters that can be lost, even if they share a disk. */
    int directories() {
        return Math.max(0, holders().isEmpty() ? spareVoters() : Math.min(spareVoters(), spareNodes()));
    }

    /**
     * Returns the tolerance that the store is expected to have once everything is repaired. This is not a promise. An
     * unavailable member is assumed to get a disk of its own, unless the nodes on its machine share disks.
     */
    Tolerance normal() {
        AtomicInteger newDisks = new AtomicInteger();
        Function<Member, String> volumes = member -> member.available() || sharesDisks(member.machine())
                ? member.volume()
                : member.machine().host() + "/new disk " + newDisks.incrementAndGet();
        List<Node> repairedNodes = nodes.stream()
                .filter(node -> node.available() || node.holdsData())
                .map(node ->
                        new Node(node.id(), node.machine(), node.zone(), volumes.apply(node), node.holdsData(), true))
                .toList();
        List<Peer> repairedPeers = peers.stream()
                .map(peer -> new Peer(peer.machine(), peer.directory(), volumes.apply(peer), peer.voter(), true))
                .toList();
        Records complete =
                new Records(records.fullTolerance(), records.fullTolerance(), false, records.zonesConfirmed());
        return new Survival(complete, repairedNodes, repairedPeers, devices)
                .overall()
                .max(overall());
    }

    /** Returns true if only the result of the zone check is missing for the store to survive the loss of a machine. */
    boolean awaitsZoneCheck() {
        Records confirmed = new Records(records.tolerance(), records.fullTolerance(), records.shardsMissing(), true);
        return new Survival(confirmed, nodes, peers, devices).overall().machines()
                > overall().machines();
    }

    private boolean sharesDisks(Machine machine) {
        return groups(available(nodes), disks(available(nodes))).stream()
                .anyMatch(group -> group.size() > 1 && group.get(0).machine().equals(machine));
    }

    /** Returns the number of further nodes that can fail. If it is negative, some data may be unreadable already. */
    int spareNodes() {
        int spare = records.tolerance() - unavailableHolders().size();
        boolean inOneZone =
                unavailableHolders().stream().map(Node::zone).distinct().count() == 1;
        return inOneZone && survivesOneZone() ? Math.max(0, spare) : spare;
    }

    private int spareVoters() {
        return available(voters()).size() - (voters().size() / 2 + 1);
    }

    /** The zone check ignores missing shards and chunks with a single copy, so there must be none. */
    private boolean survivesOneZone() {
        return records.zonesConfirmed() && !records.shardsMissing() && records.tolerance() > 0;
    }

    private boolean isEachMachineInOneZone() {
        return groups(holders(), machines()).stream()
                .allMatch(group -> group.stream().map(Node::zone).distinct().count() == 1);
    }

    /** Returns true if all available data nodes and voters are known to be on the same file system. */
    boolean isOnOneVolume() {
        Set<String> volumes = Stream.<Member>concat(available(nodes).stream(), available(voters()).stream())
                .map(Member::volume)
                .collect(Collectors.toSet());
        return volumes.size() == 1 && !volumes.contains("");
    }

    List<Node> holders() {
        return nodes.stream().filter(Node::holdsData).toList();
    }

    List<Node> unavailableHolders() {
        return holders().stream().filter(node -> !node.available()).toList();
    }

    List<Peer> voters() {
        return peers.stream().filter(Peer::voter).toList();
    }

    /** Returns the largest group of available nodes with data that share a disk, or may share one. */
    List<Node> largestSharedDisk() {
        List<Node> available = available(holders());
        return groups(available, disks(available)).stream()
                .max(Comparator.<List<Node>>comparingInt(List::size)
                        .thenComparingInt(group -> -group.get(0).id()))
                .orElse(List.of());
    }

    /**
     * Finds the disk whose loss would leave the voters without a majority, and returns one of its voters. Returns empty
     * unless there is exactly one such disk and another disk also has a peer.
     */
    Optional<Peer> decisiveDisk() {
        return decisive(disks(available(peers)));
    }

    /** Like {@link #decisiveDisk}, but for machines. */
    Optional<Peer> decisiveMachine() {
        return decisive(machines());
    }

    private Optional<Peer> decisive(Function<Member, String> unit) {
        List<List<Peer>> needed = groups(available(voters()), unit).stream()
                .filter(group -> group.size() > spareVoters())
                .toList();
        return needed.size() == 1 && groups(available(peers), unit).size() > 1
                ? Optional.of(needed.get(0).get(0))
                : Optional.empty();
    }

    private Tolerance tolerance(int spare, List<? extends Member> members) {
        return new Tolerance(
                failuresWithin(spare, members, disks(members)), failuresWithin(spare, members, machines()));
    }

    /** A member with an unknown volume could be on any disk of its machine, so that machine counts as a single disk. */
    private Function<Member, String> disks(List<? extends Member> members) {
        Function<Member, String> machines = machines();
        Set<String> unknown = members.stream()
                .filter(member -> member.volume().isEmpty())
                .map(machines)
                .collect(Collectors.toSet());
        return member -> unknown.contains(machines.apply(member)) ? machines.apply(member) : device(member);
    }

    private String device(Member member) {
        return devices.getOrDefault(member.volume(), member.volume());
    }

    /** Hosts that report the same boot id are one machine, such as containers or several addresses of one server. */
    private Function<Member, String> machines() {
        Map<Machine, String> ids = new HashMap<>();
        Map<String, Machine> firstHostOfBoot = new HashMap<>();
        for (Member member :
                Stream.<Member>concat(nodes.stream(), peers.stream()).toList()) {
            if (!member.volume().isEmpty()) {
                Machine first =
                        firstHostOfBoot.computeIfAbsent(member.volume().split("/", 2)[0], boot -> member.machine());
                String kept = machineId(ids, first);
                String merged = machineId(ids, member.machine());
                ids.put(member.machine(), merged);
                ids.replaceAll((host, id) -> id.equals(merged) ? kept : id);
            }
        }
        return member -> machineId(ids, member.machine());
    }

    /** Returns the names of the hosts with data that count as one machine, or none if all hosts are separate. */
    List<String> hostsOnOneMachine() {
        return groups(holders(), machines()).stream()
                .map(group -> group.stream()
                        .map(node -> node.machine().host())
                        .distinct()
                        .sorted()
                        .toList())
                .filter(hosts -> hosts.size() > 1)
                .min(Comparator.comparing(hosts -> hosts.get(0)))
                .orElse(List.of());
    }

    private static String machineId(Map<Machine, String> ids, Machine host) {
        return ids.getOrDefault(host, "machine " + host.host());
    }

    private static <T extends Member> List<T> available(List<T> members) {
        return members.stream().filter(Member::available).toList();
    }

    private static <T extends Member> List<List<T>> groups(List<T> members, Function<Member, String> unit) {
        return List.copyOf(members.stream().collect(Collectors.groupingBy(unit)).values());
    }

    /** Returns how many groups can fail, largest first, without losing more than {@code spare} members. */
    private static int failuresWithin(int spare, List<? extends Member> members, Function<Member, String> unit) {
        List<Integer> sizes = groups(members, unit).stream()
                .map(List::size)
                .sorted(Comparator.reverseOrder())
                .toList();
        int failures = 0;
        int lost = 0;
        // At least one group must remain, even if the records claim more copies than there are nodes.
        while (failures < sizes.size() - 1 && lost + sizes.get(failures) <= spare) {
            lost += sizes.get(failures);
            failures++;
        }
        return failures;
    }
}
