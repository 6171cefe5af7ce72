package flare.metadata.group;

import flare.metadata.RaftPeerView;
import flare.model.FlareException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the Raft group toward the {@link VoterPlan}. Every process with local peers does this independently. Each change
 * is a compare-and-set on the membership, so a change that was based on an outdated view is rejected.
 */
public final class VoterChanges {

    private static final Logger LOG = LoggerFactory.getLogger(VoterChanges.class);

    private VoterChanges() {}

    /**
     * Applies at most one {@link VoterStep.Change}. Call it again soon if it returns false, and periodically otherwise.
     *
     * <p>Members of this process that are in neither {@code running} nor {@code retiring} are removed as dead, so
     * {@code running} must include the peers
     * that are still starting or joining. A running voter may be removed too, if the plan has no vote for it. The
     * caller must then stop that peer, and may start a new one in its place.
     *
     * @param running the ids of the process's peers that should stay
     * @param retiring the ids of its running peers that should be removed once others have taken over their votes
     * @return true if the group is settled for this process; false after a change, and while a change must wait
     */
    public static CompletionStage<Boolean> step(
            GroupAdmin admin, String process, Set<String> running, Set<String> retiring) {
        Set<String> staying = Set.copyOf(running);
        Set<String> leaving = Set.copyOf(retiring);
        return admin.supplyAsync(() -> stepNow(admin, process, staying, leaving));
    }

    private static boolean stepNow(GroupAdmin admin, String process, Set<String> running, Set<String> retiring) {
        GroupClient client = admin.client();
        GroupView view = client.fetchView();
        if (view.leader().isEmpty() || view.isChanging()) {
            return false;
        }
        VoterStep step = new VoterStep(members(view), process, running, retiring);
        Optional<VoterStep.Change> next = step.next();
        if (next.isEmpty()) {
            return step.isSettled();
        }
        VoterStep.Change change = next.get();
        try {
            client.compareAndSet(view, change.voters(), change.listeners(), admin.ownId());
            LOG.info("The Raft voters are now {}, and the listeners are {}", change.voters(), change.listeners());
            // Do not move the leader for a change to two voters, because another change follows soon.
            if (change.voters().size() > 2 && !view.voterIds().containsAll(change.voters())) {
                client.changeLeader(step.planned());
            }
        } catch (IOException | FlareException e) {
            LOG.info("Cannot change the Raft voters to {} yet: {}", change.voters(), FlareException.rootMessage(e));
        }
        return false;
    }

    /** Marks the lag of a member as unknown if Ratis has stopped replicating to it, so that no change relies on it. */
    private static List<RaftPeerView> members(GroupView view) {
        return view.views().stream()
                .map(peer -> peer.isLeader() || view.leaderSendsTo(peer.id()) ? peer : peer.withUnknownLag())
                .toList();
    }
}
