package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.PeerIds;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.PeerRecord;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.group.RaftMembers.Member;
import flare.metadata.raft.GroupMembers;
import flare.metadata.recovery.Ownership;
import flare.util.io.DiskSet.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerPlanTest {

    private static final UUID GROUP = new UUID(0, 0);
    private static final Origin ORIGIN = new Origin(new UUID(1, 1), 1, GROUP);
    private static final double RESERVE = 0.05;

    @Test
    void addsAPeerOnTheFirstUnusedDisk() {
        assertThat(plan(List.of("a"), running(0, "a"), unused(2, 1), unused(1, 1))
                        .next())
                .contains(unused(1, 1));
    }

    @Test
    void addsAPeerOnTheDeviceWithTheFewestPeers() {
        List<SlotState> slots = List.of(
                onDevice("a", running(0, "a")),
                onDevice("a", running(1, "b")),
                onDevice("a", unused(2, 1)),
                onDevice("b", running(3, "c")),
                onDevice("b", unused(4, 1)));

        assertThat(PeerPlan.best(slots, RESERVE)).contains(slots.get(4));
    }

    @Test
    void keepsFiveVotersUntilAJoiningMachineHasEnoughPeers() {
        SlotState[] slots =
                IntStream.range(0, 5).mapToObj(disk -> running(disk, id(disk))).toArray(SlotState[]::new);
        List<Member> voters = IntStream.range(0, 5)
                .mapToObj(disk -> new Member(id(disk), "a", 1))
                .toList();
        List<Member> joined =
                List.of(new Member(PeerIds.local("b", 1), "b", 1), new Member(PeerIds.local("b", 2), "b", 2));

        assertThat(Stream.of(0, 1, 2)
                        .map(count -> new GroupMembers(GROUP, voters, joined.subList(0, count), true))
                        .map(members -> new PeerPlan(List.of(slots), members, "a", ORIGIN, RESERVE).retiresTooEarly()))
                .containsExactly(false, true, false);
    }

    @Test
    void prefersADiskWithFreeSpace() {
        assertThat(plan(List.of("a"), running(0, "a"), unused(1, 0.01), unused(2, 0.5))
                        .next())
                .contains(unused(2, 0.5));
    }

    @Test
    void addsOnePeerAtATime() {
        SlotState joining = slot(1, SlotState.Phase.RUNNING, empty(1), Optional.of(id(1)), true, 1);
        PeerPlan plan = plan(List.of("a"), running(0, "a"), joining, unused(2, 1));
        assertThat(plan.next()).isEmpty();
        assertThat(plan.removed()).isEmpty();
    }

    @Test
    void retiresThePeersBeyondTheLimitForThreeProcesses() {
        PeerPlan plan = plan(
                List.of("a", id(1), id(2), "b", "c"),
                running(0, "a"),
                running(1, id(1)),
                running(2, id(2)),
                unused(3, 1));
        assertThat(plan.retiring()).containsExactly(id(2));
        assertThat(plan.next()).isEmpty();
    }

    @Test
    void retiresThePeerOutsideTheDisksOnceAnotherRuns() {
        SlotState former = new SlotState(
                Path.of("meta"),
                Optional.empty(),
                SlotState.Phase.RUNNING,
                Optional.empty(),
                Optional.of("a"),
                false,
                false,
                0,
                true,
                1);
        assertThat(plan(List.of("a"), former, unused(0, 1)).retiring()).isEmpty();
        assertThat(plan(List.of("a", id(0)), former, running(0, id(0))).retiring())
                .containsExactly("a");
    }

    @Test
    void stopsARunningPeerThatIsNoLongerAMember() {
        assertThat(plan(List.of("a"), running(0, "a"), running(1, id(1))).removed())
                .containsExactly(running(1, id(1)));
    }

    @Test
    void keepsTheDirectoryOfAStoppedPeerWhileItIsAMember() {
        SlotState stopped = idle(1, found(Optional.of(id(1)), Optional.of(ORIGIN)));
        assertThat(plan(List.of("a", id(1)), running(0, "a"), stopped).obsolete())
                .isEmpty();
        assertThat(plan(List.of("a"), running(0, "a"), stopped).obsolete()).containsExactly(stopped);
    }

    @Test
    void keepsADirectoryWithoutIdentityWhileAMemberIsMissing() {
        SlotState damaged = idle(1, found(Optional.empty(), Optional.of(ORIGIN)));
        assertThat(plan(List.of("a", id(1)), running(0, "a"), damaged).obsolete())
                .isEmpty();
        assertThat(plan(List.of("a"), running(0, "a"), damaged).obsolete()).containsExactly(damaged);
    }

    @Test
    void neverTouchesTheDirectoryOfAnotherCluster() {
        PeerPlan plan = plan(
                List.of(id(0)),
                running(0, id(0)),
                idle(1, found(Optional.of(id(1)), Optional.of(new Origin(new UUID(2, 2), 1, GROUP)))),
                idle(2, found(Optional.of("a"), Optional.empty())));
        assertThat(plan.obsolete()).isEmpty();
        assertThat(plan.next()).isEmpty();
        assertThat(plan.expectsPeer()).isFalse();
    }

    @Test
    void movesAsideADirectoryFromBeforeARestoreEvenIfItsIdIsInUse() {
        SlotState old = idle(1, found(Optional.of("a"), Optional.of(new Origin(ORIGIN.cluster(), 0, GROUP))));
        assertThat(plan(List.of("a"), running(0, "a"), old).obsolete()).containsExactly(old);
    }

    @Test
    void servesTheLatestEpochOfTheKnownCluster() throws IOException {
        List<FoundPeer> found = Stream.of(
                        new Origin(ORIGIN.cluster(), 0, GROUP), ORIGIN, new Origin(new UUID(2, 2), 7, GROUP))
                .map(origin -> found(Optional.of("a"), Optional.of(origin)))
                .toList();
        assertThat(Ownership.choose(found, Optional.of(ORIGIN.cluster()))).contains(ORIGIN);
        assertThatThrownBy(() -> Ownership.choose(found, Optional.empty())).hasMessageContaining("different servers");
    }

    @Test
    void rejectsTwoRestoresWithTheSameEpoch() {
        List<FoundPeer> found = Stream.of(ORIGIN, new Origin(ORIGIN.cluster(), ORIGIN.epoch(), new UUID(3, 3)))
                .map(origin -> found(Optional.of("a"), Optional.of(origin)))
                .toList();
        assertThatThrownBy(() -> Ownership.choose(found, Optional.of(ORIGIN.cluster())))
                .hasMessageContaining("or restores");
    }

    @Test
    void aRemovedPeerIsRedundantOnlyIfAFormerFellowMemberStillRunsLocally() {
        SlotState removed = formerMember(Map.of(id(0), "host:1", id(1), "host:2", "b", "other:1"));
        assertThat(plan(List.of(id(1), "b"), removed, running(1, id(1))).isRedundant(removed, false))
                .isTrue();
        assertThat(plan(List.of(id(2), "b"), removed, running(1, id(1)), running(2, id(2)))
                        .isRedundant(removed, false))
                .isFalse();
    }

    @Test
    void aPeerThatNeverJoinedIsRedundant() {
        SlotState failed = formerMember(Map.of("b", "other:1"));
        assertThat(plan(List.of(id(1), "b"), failed, running(1, id(1))).isRedundant(failed, false))
                .isTrue();
    }

    @Test
    void aPeerWithAnUnreadableConfigurationMayHaveJoined() {
        Optional<PeerRecord> peerRecord = Optional.of(new PeerRecord(0, Optional.of(ORIGIN)));
        SlotState damaged = idle(
                0,
                new FoundPeer(
                        Path.of("meta"), Optional.of(id(0)), peerRecord, Map.of(), false, Optional.of("I/O error")));
        PeerPlan plan = plan(List.of(id(1), "b"), damaged, running(1, id(1)));

        assertThat(plan.isRedundant(damaged, false)).isFalse();
        assertThat(plan.isRedundant(damaged, true)).isTrue();
    }

    @Test
    void aPeerWithoutAConfigurationIsRedundantOnlyIfItWasStillJoining(@TempDir Path meta) throws IOException {
        try (MetaDirectory directory = MetaDirectory.open(meta)) {
            directory.writeIdentity(new MetaDirectory.Identity(id(0), ORIGIN.group()));
            new PeerRecord(0, Optional.of(ORIGIN)).write(meta);
            for (boolean joining : List.of(true, false)) {
                directory.setJoining(joining);
                SlotState removed = idle(0, FoundPeer.in(meta));

                assertThat(plan(List.of(id(1), "b"), removed, running(1, id(1))).isRedundant(removed, false))
                        .isEqualTo(joining);
            }
        }
    }

    private static SlotState formerMember(Map<String, String> members) {
        Optional<PeerRecord> peerRecord = Optional.of(new PeerRecord(0, Optional.of(ORIGIN)));
        return idle(
                0, new FoundPeer(Path.of("meta"), Optional.of(id(0)), peerRecord, members, false, Optional.empty()));
    }

    private static PeerPlan plan(List<String> voters, SlotState... slots) {
        List<Member> members =
                voters.stream().map(id -> new Member(id, "host", 1)).toList();
        return new PeerPlan(List.of(slots), new GroupMembers(GROUP, members, List.of(), true), "a", ORIGIN, RESERVE);
    }

    private static String id(int disk) {
        return PeerIds.local("a", disk);
    }

    private static FoundPeer found(Optional<String> id, Optional<Origin> origin) {
        return new FoundPeer(
                Path.of("meta"),
                id,
                Optional.of(new PeerRecord(0, origin)),
                Map.of(),
                false,
                id.isPresent() ? Optional.empty() : Optional.of("the identity is missing"));
    }

    private static FoundPeer empty(int disk) {
        return new FoundPeer(
                Path.of("meta-" + disk), Optional.empty(), Optional.empty(), Map.of(), false, Optional.empty());
    }

    private static SlotState unused(int disk, double freeShare) {
        return slot(disk, SlotState.Phase.IDLE, empty(disk), Optional.empty(), false, freeShare);
    }

    private static SlotState idle(int disk, FoundPeer found) {
        return slot(disk, SlotState.Phase.IDLE, found, Optional.empty(), false, 1);
    }

    private static SlotState running(int disk, String id) {
        return slot(disk, SlotState.Phase.RUNNING, empty(disk), Optional.of(id), false, 1);
    }

    private static SlotState onDevice(String device, SlotState slot) {
        Disk disk = slot.disk().orElseThrow();
        Disk moved = new Disk(disk.index(), disk.directory(), disk.volume(), device, 1, false, false);
        return slot(moved, slot.phase(), empty(disk.index()), slot.id(), false, 1);
    }

    private static SlotState slot(
            int index, SlotState.Phase phase, FoundPeer found, Optional<String> id, boolean joining, double freeShare) {
        Disk disk = new Disk(index, Path.of("disk-" + index), "volume-" + index, "volume-" + index, 1, false, false);
        return slot(disk, phase, found, id, joining, freeShare);
    }

    private static SlotState slot(
            Disk disk, SlotState.Phase phase, FoundPeer found, Optional<String> id, boolean joining, double freeShare) {
        return new SlotState(
                disk.directory().resolve("meta"),
                Optional.of(disk),
                phase,
                Optional.of(found),
                id,
                joining,
                false,
                0,
                true,
                freeShare);
    }
}
