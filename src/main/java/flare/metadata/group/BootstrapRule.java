package flare.metadata.group;

import java.util.Collection;
import java.util.Optional;

/**
 * Decides when a founder (an initial peer) may create its Raft group. Each founder first writes a marker file, and
 * creates the group only after all founders have written theirs. No entry can be acknowledged before that.
 *
 * <p>If a founder has no marker but the group already exists on another peer, the founder must have lost its data, so
 * it must not rejoin. The marker distinguishes this case from a founder that is only slow to start.
 */
final class BootstrapRule {

    /** The bootstrap progress of an initial peer, as shown by the contents of its directory. */
    enum Stage {
        /** The directory is new or was emptied. */
        FRESH,
        /** The directory has the marker file. The marker is written only if no peer has created the group yet. */
        MARKED,
        /** The directory contains the Raft group. */
        HAS
    }

    enum Step {
        WAIT,
        MARK,
        CREATE,
        REJECT
    }

    private BootstrapRule() {}

    /**
     * Decides the next step of the bootstrap.
     *
     * @param own this peer's stage; never {@link Stage#HAS}
     * @param others the stage that each other initial peer has reported since this process started, or empty if it has not responded
     */
    static Step next(Stage own, Collection<Optional<Stage>> others) {
        boolean taken = others.contains(Optional.of(Stage.HAS));
        if (own == Stage.FRESH && taken) {
            return Step.REJECT;
        }
        if (others.contains(Optional.<Stage>empty())) {
            return Step.WAIT;
        }
        if (own == Stage.FRESH) {
            return Step.MARK;
        }
        return others.contains(Optional.of(Stage.FRESH)) ? Step.WAIT : Step.CREATE;
    }
}
