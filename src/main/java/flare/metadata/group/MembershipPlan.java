package flare.metadata.group;

import flare.metadata.RaftChange;
import flare.metadata.RaftPeerView;
import flare.metadata.Unavailable;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Plans a membership change from the current members, and rejects unsafe changes. Does no I/O.
 *
 * @param steps the voters after each step, from {@link SingleVoterChanges}
 * @param listeners the listeners after the last step
 */
record MembershipPlan(List<List<String>> steps, List<String> listeners) {

    /** A peer may lag by this many log entries and still count as up to date. A longer lag could delay commits. */
    static final long MAX_LAG = 10_000;

    MembershipPlan {
        steps = steps.stream().map(List::copyOf).toList();
        listeners = List.copyOf(listeners);
    }

    List<String> goal() {
        return steps.getLast();
    }

    static MembershipPlan of(RaftChange.Add add, List<RaftPeerView> members) {
        requireRespondingMajority(members);
        List<RaftPeerView> added = add.peers().stream()
                .map(name -> member(name, members))
                .distinct()
                .toList();
        for (RaftPeerView peer : added) {
            rejectAutomatic(peer, members);
            if (peer.voter()) {
                throw conflict(peer.id() + " is already a voter");
            } else if (!peer.isReachable()) {
                throw conflict(peer.id() + " does not respond at " + peer.address() + "; start it first");
            } else if (!keepsUp(peer)) {
                throw conflict(
                        peer.id() + " is " + peer.lag() + " entries behind and can become a voter once it is at most "
                                + MAX_LAG + " behind; 'flare raft status' shows its progress");
            }
        }
        Optional<RaftPeerView> replaced = add.replaced().map(name -> voter(name, members));
        replaced.ifPresent(peer -> rejectAutomatic(peer, members));
        List<String> voters = new ArrayList<>(ids(members, true));
        added.forEach(peer -> voters.add(peer.id()));
        replaced.ifPresent(peer -> voters.remove(peer.id()));
        // At most one voter leaves, so the executor does not affect the order.
        List<List<String>> steps = SingleVoterChanges.toward(voters, members, "");
        rejectEven(voters, add.even(), "Add two voters at once, or replace an existing one (--replace)");
        // Adding an up-to-date voter preserves a working majority, so only the final voters are checked.
        requireMajority(voters, members);
        List<String> listeners = new ArrayList<>(ids(members, false));
        listeners.removeAll(voters);
        return new MembershipPlan(steps, listeners);
    }

    /** Plans a removal. {@code executor} is the id of the peer that applies the plan. */
    static MembershipPlan of(RaftChange.Remove remove, List<RaftPeerView> members, String executor) {
        requireRespondingMajority(members);
        List<RaftPeerView> removed = remove.peers().stream()
                .flatMap(name -> named(name, members).stream())
                .toList();
        List<RaftPeerView> automatic =
                removed.stream().filter(peer -> isAutomatic(peer, members)).toList();
        for (RaftPeerView peer : automatic) {
            if (peersOf(peer.process(), members).stream()
                    .anyMatch(other -> other.isReachable() || !removed.contains(other))) {
                rejectAutomatic(peer, members);
            }
        }
        List<String> voters = new ArrayList<>(ids(members, true));
        List<String> listeners = new ArrayList<>(ids(members, false));
        removed.forEach(peer -> voters.remove(peer.id()));
        removed.forEach(peer -> listeners.remove(peer.id()));
        if (voters.isEmpty()) {
            throw conflict("Cannot remove all voters, because the metadata would be lost");
        }
        if (voters.size() < ids(members, true).size()) {
            // The remaining processes with local peers restore an odd number of voters by themselves.
            rejectEven(
                    voters,
                    remove.even() || !automatic.isEmpty(),
                    "Remove two voters at once, or replace this one (raft add --replace)");
            requireMajority(voters, members);
        }
        return new MembershipPlan(SingleVoterChanges.toward(voters, members, executor), listeners);
    }

    /**
     * Returns a request for the part of this plan that has not taken effect, or empty if the plan is complete.
     *
     * @param before the members from which this plan was made
     */
    Optional<RaftChange> remainder(boolean allowEven, List<RaftPeerView> before, List<RaftPeerView> now) {
        List<String> leaving =
                without(without(before.stream().map(RaftPeerView::id).toList(), goal()), listeners);
        List<String> toRemove =
                now.stream().map(RaftPeerView::id).filter(leaving::contains).toList();
        List<String> toAdd = without(without(goal(), ids(before, true)), ids(now, true));
        if (!toAdd.isEmpty()) {
            // A plan that adds voters replaces at most one.
            return Optional.of(new RaftChange.Add(toAdd, toRemove.stream().findFirst(), allowEven));
        }
        return toRemove.isEmpty() ? Optional.empty() : Optional.of(new RaftChange.Remove(toRemove, allowEven));
    }

    /**
     * Selects the next leader: the requested voter, or else the reachable remaining voter with the highest applied
     * index, because a new leader serves no requests until it has applied its log.
     */
    static RaftPeerView successor(RaftChange.Transfer transfer, List<RaftPeerView> members, List<String> among) {
        if (transfer.to().isPresent()) {
            RaftPeerView peer = voter(transfer.to().get(), members);
            if (!peer.isReachable()) {
                throw conflict(peer.id() + " does not respond at " + peer.address());
            }
            return peer;
        }
        return members.stream()
                .filter(peer -> peer.voter() && peer.isReachable() && !peer.isLeader() && among.contains(peer.id()))
                .max(Comparator.comparingLong(RaftPeerView::appliedIndex))
                .orElseThrow(() -> conflict("No other voter is reachable to take over as leader"));
    }

    /** Describes the voters after a failed or interrupted change, and how to continue or undo it. */
    static String describeProgress(List<String> before, List<String> now, List<String> goal) {
        List<String> missing = without(goal, now);
        List<String> added = without(now, before);
        List<String> leaving = without(now, goal);
        String voting = "The voters are now: " + String.join(", ", now);
        if (!goal.containsAll(added) || missing.stream().anyMatch(before::contains)) {
            return voting + ". Another change has also affected them";
        }
        if (missing.isEmpty() && !leaving.isEmpty()) {
            return voting + ". To continue, run 'flare raft remove " + String.join(" ", leaving) + even(goal) + "'";
        }
        boolean halfWay = !added.isEmpty() && !missing.isEmpty() && leaving.size() <= 1;
        if (!halfWay) {
            return voting + (missing.isEmpty() ? ", as requested" : "");
        }
        return voting + ". To continue, run 'flare raft add " + String.join(" ", missing)
                + (leaving.isEmpty() ? "" : " --replace " + leaving.get(0)) + even(goal) + "'"
                + (without(before, now).isEmpty()
                        ? "; to undo, run 'flare raft remove " + String.join(" ", added) + even(before) + "'"
                        : "")
                + (now.size() % 2 == 0
                        ? ". Until then, the number of voters is even, so one voter adds no fault tolerance"
                        : "");
    }

    private static String even(List<String> voters) {
        return voters.size() % 2 == 0 ? " --even" : "";
    }

    private static List<String> without(List<String> ids, List<String> others) {
        return ids.stream().filter(id -> !others.contains(id)).toList();
    }

    static List<String> ids(List<RaftPeerView> members, boolean voters) {
        return members.stream()
                .filter(peer -> peer.voter() == voters)
                .map(RaftPeerView::id)
                .toList();
    }

    private static boolean isAutomatic(RaftPeerView peer, List<RaftPeerView> members) {
        return !VoterPlan.manual(members).contains(peer.id());
    }

    private static void rejectAutomatic(RaftPeerView peer, List<RaftPeerView> members) {
        if (isAutomatic(peer, members)) {
            boolean isRunning = peersOf(peer.process(), members).stream().anyMatch(RaftPeerView::isReachable);
            throw conflict("Cannot change " + peer.id() + " by hand: the process " + peer.process()
                    + (isRunning ? " is still running" : " was started")
                    + " with flare.disks, and replaces its peers and assigns their votes by itself. To remove its machine, run 'flare machine retire "
                    + peer.host()
                    + "'. To remove only its peers, make sure that the process is stopped, and run 'flare raft remove "
                    + peer.process() + "'");
        }
    }

    /** Returns all peers of the process with this name or host if it has local peers, and otherwise the one named member. */
    private static List<RaftPeerView> named(String name, List<RaftPeerView> members) {
        List<String> processes = members.stream()
                .filter(peer -> isAutomatic(peer, members))
                .filter(peer -> peer.process().equals(name)
                        || hasRandomSuffix(peer.process(), name)
                        || peer.host().equals(name))
                .map(RaftPeerView::process)
                .distinct()
                .toList();
        if (processes.contains(name)) {
            return peersOf(name, members);
        }
        if (processes.size() > 1) {
            throw conflict("The name " + name + " is ambiguous; use one of " + String.join(", ", processes));
        }
        boolean exact = members.stream().anyMatch(peer -> peer.id().equals(name));
        return exact || processes.isEmpty() ? List.of(member(name, members)) : peersOf(processes.get(0), members);
    }

    private static List<RaftPeerView> peersOf(String process, List<RaftPeerView> members) {
        return members.stream().filter(peer -> peer.process().equals(process)).toList();
    }

    private static boolean hasRandomSuffix(String id, String name) {
        return id.matches(java.util.regex.Pattern.quote(name) + "-[0-9a-f]{8}");
    }

    private static void rejectEven(List<String> voters, boolean allowEven, String advice) {
        if (voters.size() % 2 == 0 && !allowEven) {
            throw conflict("The change would leave " + voters.size() + " voters, which need a majority of "
                    + (voters.size() / 2 + 1) + " and tolerate no more failures than a group of " + (voters.size() - 1)
                    + ". "
                    + advice + ", or pass --even if this is temporary");
        }
    }

    /**
     * Fails unless a majority of the current voters responds. A leader that has just lost its majority would otherwise
     * append the change, which could take effect long after the command has failed.
     */
    static void requireRespondingMajority(List<RaftPeerView> members) {
        int voters = ids(members, true).size();
        List<String> silent =
                ids(members.stream().filter(peer -> !peer.isReachable()).toList(), true);
        if (2 * silent.size() >= voters) {
            throw Unavailable.because(
                    "A change needs a majority of the " + voters + " voters, but there is no response from "
                            + String.join(", ", silent)
                            + ". Start them or repair the network. If they are permanently gone, recover the metadata (docs/recovery.md)");
        }
    }

    private static void requireMajority(List<String> voters, List<RaftPeerView> members) {
        List<RaftPeerView> unfit = members.stream()
                .filter(peer -> voters.contains(peer.id()) && !keepsUp(peer))
                .toList();
        int needed = voters.size() / 2 + 1;
        int available = voters.size() - unfit.size();
        if (available < needed) {
            throw conflict("The change would block all writes: " + voters.size() + " voters need a majority of "
                    + needed + ". A voter counts only if it responds and is at most "
                    + MAX_LAG
                    + " entries behind, and the number of such voters would be " + available + ". "
                    + unfit.stream()
                            .map(peer -> peer.id() + " at " + peer.address()
                                    + (peer.isReachable()
                                            ? " is " + peer.lag() + " entries behind"
                                            : " does not respond"))
                            .collect(Collectors.joining(", ")));
        }
    }

    static boolean keepsUp(RaftPeerView peer) {
        return peer.isReachable() && peer.lag() >= 0 && peer.lag() <= MAX_LAG;
    }

    private static RaftPeerView voter(String name, List<RaftPeerView> members) {
        RaftPeerView peer = member(name, members);
        if (!peer.voter()) {
            throw conflict(peer.id() + " is not a voter; promote it with 'flare raft add'");
        }
        return peer;
    }

    /** Finds a member by its full id, or by its id without the random suffix if that is unambiguous. */
    private static RaftPeerView member(String name, List<RaftPeerView> members) {
        List<RaftPeerView> exact =
                members.stream().filter(peer -> peer.id().equals(name)).toList();
        List<RaftPeerView> found = exact.isEmpty()
                ? members.stream()
                        .filter(peer -> hasRandomSuffix(peer.id(), name))
                        .toList()
                : exact;
        String all = members.stream().map(RaftPeerView::id).collect(Collectors.joining(", "));
        if (found.isEmpty()) {
            throw new FlareException(
                    Fault.NO_SUCH_NODE,
                    "Unknown peer " + name + "; the members are " + all
                            + ". It may have been removed already. A new peer must first start and join (docs/manual-configuration.md)");
        }
        if (found.size() > 1) {
            throw conflict("The name " + name + " is ambiguous; use the full id (the members are " + all + ")");
        }
        return found.get(0);
    }

    private static FlareException conflict(String message) {
        return new FlareException(Fault.CONFLICT, message);
    }
}
