package flare.metadata.group;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.PeerIds;
import flare.metadata.RaftPeerView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@link VoterPlan} and {@link VoterStep} on a model of a group in which each process has its own machine. */
class VoterStepTest {

    /** The members, and whether each one votes. */
    private final Map<String, Boolean> members = new TreeMap<>();

    private final Set<String> dead = new HashSet<>();
    private final Set<String> retiring = new HashSet<>();
    private final Set<String> lagging = new HashSet<>();
    private final Set<String> stoppedProcesses = new HashSet<>();
    private int nextId;
    private String context = "";

    @Test
    void allProcessesTogetherMayRunAtLeastFivePeers() {
        assertThat(IntStream.rangeClosed(1, 6).map(VoterPlan::peerLimit)).containsExactly(5, 3, 2, 2, 1, 1);
    }

    @ParameterizedTest
    @CsvSource({"aa,a", "aaa,aaa", "aaaa,aaa", "aaaaa,aaaaa", "aaabbb,aaabb", "aabbcc,aabbc", "aabc,abc", "aaaabc,abc"})
    void growsFromOneVoter(String peers, String expected) {
        peers.chars().forEach(process -> add(Character.toString(process), members.isEmpty()));
        settle();
        assertThat(votingProcesses()).isEqualTo(expected);
        List<Integer> disks = peers.chars()
                .distinct()
                .mapToObj(process ->
                        (int) peers.chars().filter(other -> other == process).count())
                .toList();
        assertThat(VoterPlan.expectedVoters(disks)).isEqualTo(expected.length());
    }

    @Test
    void shrinksToThreeVotersAndGrowsAgain() {
        List<String> five = add("a", true, 5);
        String spare = add("a", false);
        dead.addAll(five.subList(0, 2));
        settle();
        assertThat(ids(this::votes)).isEqualTo(five.subList(2, 5));
        assertThat(members).containsEntry(spare, false).hasSize(4);

        add("a", false);
        settle();
        assertThat(votingProcesses()).isEqualTo("aaaaa");
    }

    @Test
    void keepsTwoVotersSoThatWritesStayOnTwoDisks() {
        dead.add(add("a", true, 3).get(0));
        settle();
        assertThat(votingProcesses()).isEqualTo("aa");
    }

    @Test
    void keepsFourVotersWhileTheFifthCatchesUp() {
        dead.add(add("a", true, 5).get(0));
        lagging.add(add("a", false));
        settle();
        assertThat(votingProcesses()).isEqualTo("aaaa");
        assertThat(step("a").isSettled()).isFalse();

        lagging.clear();
        settle();
        assertThat(members).hasSize(5).doesNotContainValue(false);
        assertThat(step("a").isSettled()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1,a", "2,a", "3,aaa", "4,aaa", "5,aaaaa"})
    void replacesTheOldPeerAtOptIn(int disks, String expected) {
        members.put("a", true);
        retiring.add("a");
        settle();
        assertThat(members).containsKey("a");

        add("a", false, disks);
        settle();
        assertThat(members).doesNotContainKey("a");
        assertThat(votingProcesses()).isEqualTo(expected);
    }

    @Test
    void keepsARetiringVoterThatNothingReplaces() {
        retiring.add(add("a", true, 3).get(0));
        settle();
        assertThat(votingProcesses()).isEqualTo("aaa");
        assertThat(step("a").isSettled()).isFalse();
    }

    @Test
    void spreadsTheVotesOfOneMachineOverThree() {
        add("a", true, 5);
        add("b", false, 2);
        add("c", false, 2);
        settle();
        assertThat(votingProcesses()).isEqualTo("aabbc");
    }

    @Test
    void finishesAnInterruptedExchangeWhileAListenerLags() {
        add("a", true, 3);
        add("b", true, 2);
        add("c", true);
        lagging.add(add("c", false));
        settle();
        assertThat(votingProcesses()).isEqualTo("aabbc");
    }

    @Test
    void finishesReplacingARetiringVoterWhileAListenerLags() {
        retiring.add(add("a", true, 2).get(0));
        add("b", true);
        add("c", true);
        lagging.add(add("c", false));
        settle();
        assertThat(votingProcesses()).isEqualTo("abc");
    }

    @Test
    void countsManualVotersAndLeavesManualPeersAlone() {
        members.putAll(Map.of("x", true, "y", true, "z", true, "listener", false));
        add("a", false, 3);
        settle();
        assertThat(votingProcesses()).isEqualTo("aaxyz");
        assertThat(members).containsEntry("listener", false);
    }

    @Test
    void aStoppedProcessKeepsItsVotes() {
        add("a", true, 2);
        add("b", true, 2);
        add("c", true);
        add("c", false);
        stoppedProcesses.add("a");
        settle();
        assertThat(votingProcesses()).isEqualTo("aabbc");
    }

    @Test
    void staysSafeAndConvergesUnderRandomFailures() {
        for (int seed = 0; seed < 300; seed++) {
            context = "seed " + seed;
            Random random = new Random(seed);
            List<String> processes = List.of("a", "b", "c", "d", "e").subList(0, 1 + random.nextInt(5));
            members.clear();
            add("a", true);
            for (int event = 0; event < 80; event++) {
                randomEvent(random, processes.get(random.nextInt(processes.size())));
            }
            lagging.clear();
            stoppedProcesses.clear();
            processes.forEach(process -> add(process, false, VoterPlan.peerLimit(processes.size())));
            settle();

            assertThat(ids(id -> dead.contains(id) || retiring.contains(id)))
                    .as(context)
                    .isEmpty();
            assertThat(ids(this::votes)).as(context).hasSize(5);
            assertThat(survivesMachineLoss()).as(context).isEqualTo(processes.size() >= 3);
            assertThat(processes).as(context).allMatch(process -> step(process).isSettled());
        }
    }

    /** Any order of steps can happen, and compare-and-set rejects a step whose view of the members is outdated. */
    private void randomEvent(Random random, String process) {
        List<String> own = ids(id -> PeerIds.processOf(id).equals(process));
        String peer = own.isEmpty() ? "none" : own.get(random.nextInt(own.size()));
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> add(process, false, own.size() < 3 ? 1 : 0);
            case 3 -> failIfMajorityRemains(dead, peer);
            case 4 -> failIfMajorityRemains(random.nextBoolean() ? lagging : retiring, peer);
            case 5 -> failIfMajorityRemains(stoppedProcesses, process);
            case 6 -> (random.nextBoolean() ? lagging : stoppedProcesses).clear();
            case 7, 8 -> interruptStep(process, random);
            default -> applyStep(process);
        }
    }

    private void failIfMajorityRemains(Set<String> failures, String name) {
        if (failures.add(name) && tolerated() < 0) {
            failures.remove(name);
        }
    }

    private void settle() {
        for (int round = 0; round < 30; round++) {
            boolean changed = false;
            for (String process :
                    members.keySet().stream().map(PeerIds::processOf).distinct().toList()) {
                changed |= process.compareTo("e") <= 0 && applyStep(process);
            }
            if (!changed) {
                return;
            }
        }
        throw new AssertionError("The changes do not end (" + context + "): " + members);
    }

    /** Applies the process's next change and checks that it is safe. Returns false if there is none. */
    private boolean applyStep(String process) {
        Optional<VoterStep.Change> next = stoppedProcesses.contains(process)
                ? Optional.empty()
                : step(process).next();
        if (next.isEmpty()) {
            return false;
        }
        VoterStep.Change change = next.get();
        Map<String, Boolean> before = Map.copyOf(members);
        List<String> oldVoters = ids(this::votes);
        int toleratedBefore = tolerated();
        members.clear();
        change.voters().forEach(id -> members.put(id, true));
        change.listeners().forEach(id -> members.put(id, false));

        String what = context + ": " + before + " to " + members;
        List<String> promoted = ids(id -> votes(id) && !oldVoters.contains(id));
        List<String> removed =
                before.keySet().stream().filter(id -> !members.containsKey(id)).toList();
        assertThat(removed).as(what).allMatch(id -> PeerIds.processOf(id).equals(process));
        assertThat(promoted).as(what).allMatch(this::isUpToDate);
        assertThat(change.listeners()).as("Ratis cannot demote. " + what).noneMatch(oldVoters::contains);
        assertThat((change.voters().size() == 2 && oldVoters.size() == 1)
                        || 2 * promoted.size() < change.voters().size())
                .as("Ratis rejects a majority of new voters. " + what)
                .isTrue();
        // Only giving up working voters, for lack of five suitable members, may cost tolerance, and never all of it.
        boolean shrinks =
                promoted.isEmpty() && removed.stream().anyMatch(id -> oldVoters.contains(id) && !dead.contains(id));
        assertThat(tolerated())
                .as(what)
                .isGreaterThanOrEqualTo(shrinks ? Math.min(1, toleratedBefore) : toleratedBefore);
        return true;
    }

    /** Applies only the first few single-voter changes of the process's next change. */
    private void interruptStep(String process, Random random) {
        step(process)
                .next()
                .filter(change -> !stoppedProcesses.contains(process))
                .ifPresent(change -> {
                    List<List<String>> steps = SingleVoterChanges.toward(
                            change.voters(),
                            members.keySet().stream().map(this::view).toList(),
                            "");
                    for (List<String> voters : steps.subList(0, 1 + random.nextInt(steps.size()))) {
                        int majorities = (ids(this::votes).size() / 2 + 1) + (voters.size() / 2 + 1);
                        assertThat(ids(id -> votes(id) || voters.contains(id)))
                                .as("The majorities must overlap. " + context)
                                .hasSizeLessThan(majorities);
                        ids(this::votes).forEach(members::remove);
                        voters.forEach(id -> members.put(id, true));
                        assertThat(tolerated()).as(context).isNotNegative();
                    }
                });
    }

    private VoterStep step(String process) {
        List<String> alive = ids(id -> PeerIds.processOf(id).equals(process) && !dead.contains(id));
        return new VoterStep(
                members.keySet().stream().map(this::view).toList(),
                process,
                alive.stream().filter(id -> !retiring.contains(id)).collect(Collectors.toSet()),
                alive.stream().filter(retiring::contains).collect(Collectors.toSet()));
    }

    private RaftPeerView view(String id) {
        long lag = !isReachable(id) ? -1 : lagging.contains(id) ? MembershipPlan.MAX_LAG + 1 : 0;
        String role = isReachable(id) ? "follower" : RaftPeerView.UNREACHABLE;
        return new RaftPeerView(id, PeerIds.processOf(id) + ":8010", role, votes(id), 1, 1, 1, lag);
    }

    private boolean votes(String id) {
        return members.getOrDefault(id, false);
    }

    private boolean isReachable(String id) {
        return !dead.contains(id) && !stoppedProcesses.contains(PeerIds.processOf(id));
    }

    private boolean isUpToDate(String id) {
        return isReachable(id) && !lagging.contains(id);
    }

    /** Returns how many more voters may fail, or a negative number if there is no majority. */
    private int tolerated() {
        return ids(id -> votes(id) && isUpToDate(id)).size() - (ids(this::votes).size() / 2 + 1);
    }

    private boolean survivesMachineLoss() {
        String voters = votingProcesses();
        return voters.chars()
                .allMatch(lost ->
                        2 * voters.chars().filter(other -> other != lost).count() > voters.length());
    }

    private String votingProcesses() {
        return ids(this::votes).stream().map(PeerIds::processOf).sorted().collect(Collectors.joining());
    }

    private List<String> ids(Predicate<String> test) {
        return members.keySet().stream().filter(test).toList();
    }

    private String add(String process, boolean voter) {
        String id = PeerIds.local(process, nextId++);
        members.put(id, voter);
        return id;
    }

    private List<String> add(String process, boolean voter, int count) {
        List<String> added = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            added.add(add(process, voter));
        }
        return added;
    }
}
