package flare.admin;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.Survival.Holder;
import flare.admin.Survival.Tolerance;
import flare.admin.Survival.Voter;
import flare.admin.json.NodeStatus;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.Machine;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the promised number of failures is never more than the store survives (invariant E10). */
class SurvivalTest {

    private static final int DISKS_PER_MACHINE = 3;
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
        List<Holder> holders = Stream.concat(stripes.stream(), replicated.stream())
                .flatMap(group -> group.members().stream())
                .distinct()
                .map(node -> new Holder(
                        node.id(),
                        host(node.machine()),
                        random.nextInt(10) == 0 ? "" : "boot" + node.machine() + "/" + node.disk(),
                        node.up()))
                .toList();
        return new Survival(
                SurvivalReader.recordedTolerance(SurvivalReader.fewestCopies(6, NO_SCAN, queue), counts),
                holders,
                holders,
                voters.stream()
                        .map(voter -> new Voter(host(voter.machine()), voter.up()))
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
    void threeMachinesWithTwoParityShardsSurviveOneMachine() {
        List<Holder> holders = holders(6, 2);
        assertThat(summary(2, holders, voters(0, 1, 2)))
                .isEqualTo("1 disk or 1 machine: the data nodes alone survive 2 disks or 1 machine");

        holders.set(2, new Holder(3, host(1), "", false));
        assertThat(summary(2, holders, voters(0, 1, 2))).isEqualTo("1 more disk: node 3 is unavailable");
        assertThat(summary(0, holders, voters(0, 1, 2)))
                .isEqualTo("no further disk failure: node 3 is unavailable; some objects may be unreadable");
    }

    @Test
    void saysThatTheMetadataIsOnASingleDisk() {
        assertThat(summary(2, holders(6, 6), voters(0)))
                .isEqualTo("no disk failure: the metadata is on a single disk; the data nodes alone survive 2 disks");
    }

    @Test
    void nodesOnOneVolumeCountAsOneDisk() {
        List<Holder> holders = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> new Holder(id, host(0), "boot/1", true))
                .toList();
        assertThat(summary(2, holders, voters(0, 1, 2))).isEqualTo("no disk failure: nodes 1, 2, 3 share one disk");
    }

    @Test
    void containersOnOneKernelCountAsOneMachine() {
        List<Holder> holders = IntStream.range(0, 3)
                .mapToObj(id -> new Holder(id + 1, host(id), "boot/" + id, true))
                .toList();
        Survival survival = new Survival(2, holders, holders, voters(0, 1, 2));
        assertThat(survival.data()).contains(new Tolerance(2, 0));
        assertThat(survival.metadata()).isEqualTo(new Tolerance(0, 0));
    }

    @Test
    void emptyAndUnavailableNodesShowThatVotersShareAMachine() {
        for (boolean up : List.of(true, false)) {
            List<NodeStatus> nodes = IntStream.range(0, 3)
                    .mapToObj(i -> new NodeStatus(
                            i + 1,
                            "u",
                            "http://host-" + i + ":9000",
                            "",
                            1,
                            "active",
                            up,
                            up,
                            null,
                            null,
                            null,
                            0,
                            0,
                            1,
                            1,
                            0,
                            0,
                            "boot/" + i,
                            null))
                    .toList();
            assertThat(SurvivalReader.survival(2, nodes, voters(0, 1, 2)).overall())
                    .isEqualTo(new Tolerance(0, 0));
        }
        assertThat(SurvivalReader.survival(2, List.of(), voters(0, 1, 2)).overall())
                .isEqualTo(new Tolerance(1, 1));
    }

    @Test
    void promisesNothingIfTheVotersAreUnknown() {
        assertThat(new Survival(2, holders(6, 1), holders(6, 1), List.of()).overall())
                .isEqualTo(new Tolerance(0, 0));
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
        return new Query.RepairItem(new ChunkRecord(new ChunkId(new BlobId(1, 1), 0), 10, 0, nodes), wanted);
    }

    private static String summary(int recordedTolerance, List<Holder> holders, List<Voter> voters) {
        return SurvivalSummary.toJson(new Survival(recordedTolerance, holders, holders, voters))
                .summary();
    }

    private static List<Holder> holders(int count, int perMachine) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Holder(i + 1, host(i / perMachine), "boot" + i / perMachine + "/" + i, true))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static List<Voter> voters(int... machines) {
        return IntStream.of(machines)
                .mapToObj(machine -> new Voter(host(machine), true))
                .toList();
    }

    private static Machine host(int machine) {
        return new Machine("host-" + machine);
    }
}
