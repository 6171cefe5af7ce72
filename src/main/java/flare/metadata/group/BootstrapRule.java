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

    /** The contents of a founder's directory. */
    enum Stage {
        /** The directory is new or was emptied. */
        FRESH,
        /** The directory has the marker file, which is written only while no founder has created the group. */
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
     * @param own this founder's stage; never HAS
     * @param others each other founder's stage as reported since this process started; empty if it did not respond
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
