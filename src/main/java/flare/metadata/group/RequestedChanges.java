package flare.metadata.group;

import flare.metadata.RaftChange;
import flare.metadata.RaftChange.Add;
import flare.metadata.RaftChange.Remove;
import flare.metadata.RaftChange.Transfer;
import flare.metadata.RaftPeerView;
import flare.model.Fault;
import flare.model.FlareException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the changes that an operator requests with {@code flare raft}. All methods block. */
final class RequestedChanges {

    private static final Logger LOG = LoggerFactory.getLogger(RequestedChanges.class);

    /** The time to wait for a leader election or another membership change to finish. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);

    private static final int MAX_PLANS = 10;

    private final GroupClient client;
    private final String ownId;

    RequestedChanges(GroupClient client, String ownId) {
        this.client = client;
        this.ownId = ownId;
    }

    void run(RaftChange change) {
        if (change instanceof Add add) {
            LOG.info(
                    "Adding the Raft peers {}{}",
                    add.peers(),
                    add.replaced().map(old -> ", replacing " + old).orElse(""));
            List<String> voters = changeMembers(add, client.fetchLeaderView());
            if (voters.size() > 1) {
                client.changeLeader(voters);
            }
        } else if (change instanceof Remove remove) {
            LOG.info("Removing the Raft peers {}", remove.peers());
            changeMembers(remove, client.fetchLeaderView());
        } else if (change instanceof Transfer transfer) {
            LOG.info("Transferring Raft leadership to {}", transfer.to().orElse("another voter"));
            transfer(client.fetchLeaderView(), transfer);
        }
    }

    void transfer(GroupView view, Transfer transfer) {
        List<RaftPeerView> views = view.views();
        RaftPeerView to = MembershipPlan.successor(transfer, views, MembershipPlan.ids(views, true));
        long deadline = System.nanoTime() + STEP_TIMEOUT.toNanos();
        for (GroupView current = view; ; current = client.pollForLeader(deadline)) {
            try {
                client.transfer(current, to);
                return;
            } catch (IOException e) {
                boolean isNewLeader = FlareException.causes(e).anyMatch(LeaderNotReadyException.class::isInstance);
                if (!isNewLeader || System.nanoTime() > deadline) {
                    throw conflict("Cannot transfer leadership to " + to.id(), e);
                }
            }
        }
    }

    /**
     * Adds or removes peers, and returns the resulting voters. Processes join and promote listeners at any time, so the
     * rest of the request is planned and checked again if the members no longer match {@code seen}.
     */
    List<String> changeMembers(RaftChange change, GroupView seen) {
        MembershipPlan original = plan(change, seen);
        MembershipPlan plan = original;
        GroupView view = seen;
        try {
            for (int attempt = 1; ; attempt++) {
                try {
                    applySteps(plan, view);
                    return plan.goal();
                } catch (FlareException e) {
                    GroupView now = client.fetchStableView(STEP_TIMEOUT).orElseThrow(() -> e);
                    if (attempt == MAX_PLANS || now.hasMembers(view.voterIds(), view.listenerIds())) {
                        throw e;
                    }
                    Optional<RaftChange> rest = plan.remainder(allowsEven(change), view.views(), now.views());
                    if (rest.isEmpty()) {
                        return now.voterIds();
                    }
                    plan = plan(rest.get(), now);
                    view = now;
                }
            }
        } catch (FlareException e) {
            throw new FlareException(e.fault(), e.getMessage() + ". " + describeProgress(original, seen), e);
        }
    }

    private MembershipPlan plan(RaftChange change, GroupView view) {
        return change instanceof Add add
                ? MembershipPlan.of(add, view.views())
                : MembershipPlan.of((Remove) change, view.views(), ownId);
    }

    private static boolean allowsEven(RaftChange change) {
        return change instanceof Add add ? add.even() : ((Remove) change).even();
    }

    /** Describes the voters after a failed change. A partly applied change may leave an even number of voters. */
    private String describeProgress(MembershipPlan plan, GroupView before) {
        GroupView now = client.fetchView();
        if (now.leader().isEmpty()) {
            return "A part of the change may still take effect. Once there is a leader, 'flare raft status' shows the voters";
        }
        return now.isChanging()
                ? "A membership change is still in progress; 'flare raft status' shows the voters"
                : MembershipPlan.describeProgress(before.voterIds(), now.voterIds(), plan.goal());
    }

    private void applySteps(MembershipPlan plan, GroupView seen) {
        GroupView view = seen;
        for (int i = 0; i < plan.steps().size(); i++) {
            List<String> voters = plan.steps().get(i);
            boolean last = i == plan.steps().size() - 1;
            List<String> listeners = last
                    ? plan.listeners()
                    : view.listenerIds().stream()
                            .filter(id -> !voters.contains(id))
                            .toList();
            // Transfer leadership before the first step of a removal, because this process may stop after that step.
            List<String> leaders = view.voterIds().containsAll(plan.goal()) ? plan.goal() : voters;
            view = step(view, voters, listeners, leaders);
        }
    }

    /**
     * Applies one step of a plan. Retries after leader changes, but fails if the membership was changed concurrently.
     *
     * @param leaders the voters that may lead the step
     */
    private GroupView step(GroupView decidedFor, List<String> voters, List<String> listeners, List<String> leaders) {
        long deadline = System.nanoTime() + STEP_TIMEOUT.toNanos();
        GroupView view = decidedFor;
        while (true) {
            try {
                if (view.leader().isEmpty()) {
                    view = client.pollForLeader(deadline);
                }
                if (view.hasMembers(voters, listeners)) {
                    // An earlier attempt has appended the change, but a later leader could still discard it.
                    client.requireCommitted(view);
                } else {
                    view.requireMembersOf(decidedFor);
                    view = client.transferIfLeaderLeaves(view, leaders);
                    if (view.leader().isEmpty()) {
                        view = client.pollForLeader(deadline);
                    }
                    view.requireMembersOf(decidedFor);
                    client.setMembers(
                            view,
                            voters.stream().map(view::peer).toList(),
                            listeners.stream().map(view::peer).toList());
                }
                return view.withMembers(voters, listeners);
            } catch (IOException e) {
                if (!isRetryable(e) || System.nanoTime() > deadline) {
                    throw conflict("Cannot change the voters to " + voters, e);
                }
                LOG.info("The Raft membership change has not succeeded yet, retrying: {}", e.toString());
                view = client.pollForLeader(deadline);
            }
        }
    }

    private static boolean isRetryable(IOException failure) {
        return FlareException.causes(failure)
                .anyMatch(cause -> cause instanceof NotLeaderException
                        || cause instanceof LeaderNotReadyException
                        || cause instanceof LeaderSteppingDownException
                        || cause instanceof ReconfigurationInProgressException
                        || cause instanceof TransferLeadershipException
                        || cause instanceof StatusRuntimeException);
    }

    private static FlareException conflict(String what, IOException cause) {
        return new FlareException(Fault.CONFLICT, what + ": " + FlareException.rootMessage(cause), cause);
    }
}
