package flare.admin;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.Survival.Node;
import flare.admin.Survival.Peer;
import flare.admin.Survival.Records;
import flare.admin.Survival.Tolerance;
import flare.admin.json.NodeStatus;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Machine;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks that the promised number of failures is never more than the store survives (invariant E10). */
class SurvivalTest {

    private static final int DISKS_PER_MACHINE = 3;
    private static final Records COMPLETE = new Records(2, 2, false, false);
    private static final Records CONFIRMED = new Records(2, 2, false, true);
    private static final Query.WorkerState NO_SCAN = new Query.WorkerState(WorkerCursor.NONE, 0, false);

    /** A data node or voter, and the hardware that it really runs on. Disks are numbered across all machines. */
    private record Member(int id, int disk, boolean up) {
        int machine() {
            return disk / DISKS_PER_MACHINE;
        }
    }

    /** A stripe, a replicated chunk or the Raft group. It works while {@code needed} of its members do. */
    private record Group(List<Member> members, int needed) {
        boolean survives(Predicate<Member> failed) {
            return members.stream().filter(Member::up).filter(failed.negate()).count() >= needed;
        }

        int tolerance() {
            return members.size() - needed;
        }
    }

    @Test
    void everyPromisedCombinationOfFailuresIsSurvived() {
        int promises = 0;
        for (long seed = 1; seed <= 1_500; seed++) {
            Random random = new Random(seed);
            int machines = 1 + random.nextInt(5);
            List<Member> nodes = members(random, 2 + random.nextInt(9), machines);
            List<Member> voters = members(random, 1 + random.nextInt(5), machines);
            Group raft = new Group(voters, voters.size() / 2 + 1);
            List<Group> stripes = groups(random, nodes, true);
            List<Group> replicated = groups(random, nodes, false);
            List<Group> data = new ArrayList<>(stripes);
            data.addAll(replicated);
            Survival survival = observe(random, stripes, replicated, voters);

            Tolerance promised = survival.data().orElseThrow();
            assertSurvived(seed, data, promised, machines);
            assertSurvived(seed, List.of(raft), survival.metadata(), machines);
            data.add(raft);
            assertSurvived(seed, data, survival.overall(), machines);
            if (survival.spareNodes() >= 0) {
                assertThat(data.subList(0, data.size() - 1))
                        .as("seed %d", seed)
                        .allMatch(group -> group.survives(member -> false));
            }
            promises += promised.disks() > 0 ? 1 : 0;
        }
        assertThat(promises).as("cases in which a failure is promised").isGreaterThan(150);
    }

    private static List<Member> members(Random random, int count, int machines) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> new Member(id, random.nextInt(machines * DISKS_PER_MACHINE), random.nextInt(12) > 0))
                .toList();
    }

    private static List<Group> groups(Random random, List<Member> nodes, boolean coded) {
        List<Group> groups = new ArrayList<>();
        for (int i = coded ? random.nextInt(3) : 1; i > 0; i--) {
            List<Member> shuffled = new ArrayList<>(nodes);
            Collections.shuffle(shuffled, random);
            int size = 2 + random.nextInt(Math.min(nodes.size(), 6) - 1);
            groups.add(new Group(shuffled.subList(0, size), coded ? Math.max(1, size - random.nextInt(5)) : 1));
        }
        return groups;
    }

    /** Reduces the real layout to the facts that a server knows. Some nodes do not report their volume. */
    private static Survival observe(Random random, List<Group> stripes, List<Group> replicated, List<Member> voters) {
        Query.StripeCounts counts = new Query.StripeCounts(
                Map.of(),
                0,
                0,
                stripes.stream().collect(Collectors.groupingBy(Group::tolerance, Collectors.counting())));
        List<Query.RepairItem> queue = replicated.stream()
                .map(group -> queued(group.members().size(), 6))
                .toList();
        // A zone is a machine, a pair of machines, or a set of disks on different machines.
        ToIntFunction<Member> zone = List.<ToIntFunction<Member>>of(
                        Member::machine, node -> node.machine() / 2, node -> node.disk() % DISKS_PER_MACHINE)
                .get(random.nextInt(3));
        List<Group> groups =
                Stream.concat(stripes.stream(), replicated.stream()).toList();
        boolean confirmed = groups.stream()
                .allMatch(group -> group.members().stream()
                        .collect(Collectors.groupingBy(zone::applyAsInt, Collectors.counting()))
                        .values()
                        .stream()
                        .allMatch(members -> members <= group.tolerance()));
        Function<Member, String> volume =
                member -> random.nextInt(10) == 0 ? "" : "boot" + member.machine() + "/" + member.disk();
        int tolerance = SurvivalReader.recordedTolerance(SurvivalReader.fewestCopies(6, NO_SCAN, queue), counts);
        return new Survival(
                new Records(tolerance, tolerance, false, confirmed),
                groups.stream()
                        .flatMap(group -> group.members().stream())
                        .distinct()
                        .map(node -> new Node(
                                node.id(),
                                host(node.machine()),
                                "zone " + zone.applyAsInt(node),
                                volume.apply(node),
                                true,
                                node.up()))
                        .toList(),
                voters.stream()
                        .map(voter -> new Peer(host(voter.machine()), "", volume.apply(voter), true, voter.up()))
                        .toList());
    }

    private static void assertSurvived(long seed, List<Group> groups, Tolerance promised, int machines) {
        assertSurvived(seed, groups, promised.disks(), machines * DISKS_PER_MACHINE, Member::disk);
        assertSurvived(seed, groups, promised.machines(), machines, Member::machine);
    }

    /** Tries every combination of {@code failures} out of {@code units} disks or machines. */
    private static void assertSurvived(
            long seed, List<Group> groups, int failures, int units, ToIntFunction<Member> unit) {
        for (int combination = 1; failures > 0 && combination < 1 << units; combination++) {
            int failed = combination;
            if (Integer.bitCount(failed) <= failures
                    && !groups.stream()
                            .allMatch(
                                    group -> group.survives(member -> (failed >> unit.applyAsInt(member) & 1) == 1))) {
                throw new AssertionError(
                        "Seed " + seed + ": " + failures + " failures were promised, but the failure of "
                                + Integer.toBinaryString(failed) + " is not survived by " + groups);
            }
        }
    }

    @Test
    void threeMachinesWithFourDisksSurviveOneMachineOnceTheZonesAreConfirmed() {
        List<Peer> voters = voters(0, 1, 4, 5, 8);

        assertThat(summary(CONFIRMED, nodes(12), voters)).isEqualTo("2 disks or 1 machine");
        assertThat(summary(COMPLETE, nodes(12), voters))
                .isEqualTo("2 disks: some data may not be spread over the machines yet (see the zone-check worker)");
        assertThat(summary(new Records(1, 2, true, true), nodes(12), voters))
                .isEqualTo("1 disk (normally 2 disks or 1 machine): some copies or shards are missing");
    }

    @Test
    void namesTheFailedDiskAndTheNormalValue() {
        assertThat(summary(CONFIRMED, failed(nodes(12), "2027-03-01T12:04:59Z", 6), voters(0, 1, 4, 5, 8)))
                .isEqualTo("1 more disk (normally 2 disks or 1 machine): /mnt/disk3 on host-1 failed at 12:04 UTC");
        assertThat(summary(CONFIRMED, failed(nodes(12), "2027-02-27T08:00:00Z", 6), voters(0, 1, 4, 5, 8)))
                .endsWith("/mnt/disk3 on host-1 failed on 2027-02-27 08:00 UTC");
    }

    @Test
    void lossOfOneConfirmedZoneLeavesAllObjectsReadable() {
        List<NodeStatus> nodes = failed(nodes(12), null, 8, 9, 10, 11);
        List<Peer> voters = new ArrayList<>(voters(0, 1, 4, 5));
        voters.add(new Peer(host(2), "", "", true, false));

        assertThat(summary(CONFIRMED, nodes, voters))
                .isEqualTo(
                        "no further disk failure (normally 2 disks or 1 machine): the machine host-2 is unavailable; "
                                + "4 of the metadata's 5 voters respond");
        assertThat(summary(COMPLETE, nodes, voters))
                .contains("): some objects may be unreadable ('flare fsck --disks' lists them); ");
    }

    @Test
    void votersOnSeparateVolumesOfOneMachineAreSeparateDisks() {
        assertThat(summary(COMPLETE, nodes(4), voters(0, 1, 2)))
                .isEqualTo("1 disk: the data nodes alone survive 2 disks");
        assertThat(summary(COMPLETE, nodes(4), voters(0)))
                .isEqualTo("no disk failure: the metadata is on a single disk; the data nodes alone survive 2 disks");
    }

    @Test
    void directoriesOnOneVolumeCountAsOneDisk() {
        List<NodeStatus> nodes = IntStream.range(0, 6)
                .mapToObj(i -> node(i + 1, 0, "boot0/0", "/d" + i, true, null))
                .toList();

        assertThat(summary(COMPLETE, nodes, voters(0, 0, 0, 0, 0)))
                .isEqualTo("the loss of 2 directories, but no disk failure: all directories are on one file system");
    }

    @Test
    void volumesOnOneDeviceCountAsOneDisk() {
        Survival separate = new Survival(COMPLETE, SurvivalReader.nodes(nodes(4)), voters(0, 1, 2));
        Survival partitioned = separate.withDevices(volume -> volume.equals(volume(1)) ? volume(0) : volume);

        assertThat(separate.overall().disks()).isOne();
        assertThat(partitioned.overall().disks()).isZero();
        assertThat(partitioned.normal()).isEqualTo(partitioned.overall());
        assertThat(SurvivalSummary.toJson(partitioned, List.of()).summary()).contains("nodes 1, 2 share one disk");
    }

    @Test
    void namesTheDiskOrMachineWhoseLossNeedsTheOperator() {
        Peer listener = new Peer(host(0), "/mnt/disk2/meta", "boot0/1", false, true);

        assertThat(summary(
                        new Records(1, 1, false, false),
                        nodes(2),
                        List.of(voters(0).get(0), listener)))
                .startsWith("no disk failure: the disk of /mnt/disk1/meta on host-0 holds a majority");
        assertThat(summary(COMPLETE, nodes(8), voters(0, 1, 4, 5, 6)))
                .startsWith("2 disks: the machine host-1 holds a majority of the metadata voters");
    }

    @Test
    void containersOnOneKernelCountAsOneMachine() {
        List<Node> nodes = IntStream.range(0, 3)
                .mapToObj(i -> new Node(i + 1, host(i), "zone " + i, "boot/" + i, true, true))
                .toList();
        List<Peer> voters = IntStream.range(3, 6)
                .mapToObj(i -> new Peer(host(i), "", "boot/" + i, true, true))
                .toList();

        assertThat(new Survival(CONFIRMED, nodes, voters).data()).contains(new Tolerance(2, 0));
        assertThat(new Survival(CONFIRMED, List.of(), voters).metadata()).isEqualTo(new Tolerance(1, 0));
        assertThat(SurvivalSummary.toJson(new Survival(CONFIRMED, nodes, voters), List.of())
                        .summary())
                .contains("host-0, host-1, host-2 count as one machine");
    }

    @Test
    void emptyAndUnavailableNodesShowThatVotersShareAMachine() {
        List<Peer> voters = IntStream.range(0, 3)
                .mapToObj(i -> new Peer(host(i), "", "", true, true))
                .toList();
        for (boolean up : List.of(true, false)) {
            List<Node> nodes = IntStream.range(0, 3)
                    .mapToObj(i -> new Node(i + 1, host(i), "", "boot/" + i, false, up))
                    .toList();
            assertThat(new Survival(COMPLETE, nodes, voters).overall()).isEqualTo(new Tolerance(0, 0));
        }
        assertThat(new Survival(COMPLETE, List.of(), voters).overall()).isEqualTo(new Tolerance(1, 1));
    }

    @Test
    void promisesNothingIfTheVotersAreUnknown() {
        assertThat(summary(CONFIRMED, nodes(12), List.of()))
                .startsWith("no disk failure: the state of the metadata's voters is unknown");
    }

    @Test
    void findsTheNodesThatHoldAVoter() {
        Survival survival = new Survival(COMPLETE, List.of(), voters(0, 5));

        assertThat(SurvivalReader.nodesWithVoters(survival, nodes(12))).containsExactly(1, 6);
    }

    @Test
    void raisedNumberOfCopiesCountsOnlyAfterAllChunksHaveThem() {
        Query.WorkerState scanning = new Query.WorkerState(WorkerCursor.NONE, 7, false);
        Query.WorkerState scanned =
                new Query.WorkerState(new WorkerCursor("", Map.of(WorkerCursor.POLICY_COMPLETED, 7L)), 7, false);

        assertThat(SurvivalReader.fewestCopies(3, scanning, List.of())).isEqualTo(1);
        assertThat(SurvivalReader.fewestCopies(3, scanned, List.of(queued(2, 3))))
                .isEqualTo(2);
        assertThat(SurvivalReader.fewestCopies(3, scanned, List.of(queued(4, 3))))
                .isEqualTo(3);
    }

    @Test
    void deletedChunksCountOnlyIfTheyMayHideOthersInTheQueue() {
        assertThat(SurvivalReader.fewestCopies(3, NO_SCAN, List.of(queued(1, 0))))
                .isEqualTo(3);
        assertThat(SurvivalReader.fewestCopies(
                        3, NO_SCAN, Collections.nCopies(SurvivalReader.QUEUE_SAMPLE_SIZE, queued(1, 0))))
                .isEqualTo(1);
    }

    private static Query.RepairItem queued(int copies, int wanted) {
        List<NodeId> nodes =
                IntStream.rangeClosed(1, copies).mapToObj(NodeId::new).toList();
        return new Query.RepairItem(
                new ChunkRecord(new ChunkId(new BlobId(1, 1), 0), 10, 0, nodes), wanted, nodes.size());
    }

    private static String summary(Records records, List<NodeStatus> nodes, List<Peer> peers) {
        Clock clock = Clock.fixed(Instant.parse("2027-03-01T13:00:00Z"), ZoneId.of("UTC"));
        Survival survival = new Survival(records, SurvivalReader.nodes(nodes), peers);
        return SurvivalSummary.toJson(survival, new FailedDisks(nodes, clock).describe())
                .summary();
    }

    /** Returns one node on each disk. The disks are numbered from 0, and each machine has four. */
    private static List<NodeStatus> nodes(int disks) {
        return IntStream.range(0, disks)
                .mapToObj(disk -> node(disk + 1, disk / 4, volume(disk), path(disk), true, null))
                .toList();
    }

    private static List<NodeStatus> failed(List<NodeStatus> nodes, @Nullable String time, int... disks) {
        List<NodeStatus> changed = new ArrayList<>(nodes);
        IntStream.of(disks).forEach(disk -> changed.set(disk, node(disk + 1, disk / 4, "", path(disk), false, time)));
        return changed;
    }

    private static NodeStatus node(
            int id, int machine, String volume, String path, boolean up, @Nullable String failedAt) {
        String host = host(machine).host();
        return new NodeStatus(
                id,
                "u",
                "http://" + host,
                host,
                1,
                "active",
                up,
                up,
                null,
                null,
                null,
                1,
                1,
                1,
                1,
                0,
                0,
                volume,
                path,
                failedAt,
                null);
    }

    private static List<Peer> voters(int... disks) {
        return IntStream.of(disks)
                .mapToObj(disk -> new Peer(host(disk / 4), path(disk) + "/meta", volume(disk), true, true))
                .toList();
    }

    private static String volume(int disk) {
        return "boot" + disk / 4 + "/" + disk % 4;
    }

    private static String path(int disk) {
        return "/mnt/disk" + (disk % 4 + 1);
    }

    private static Machine host(int machine) {
        return new Machine("host-" + machine);
    }
}
