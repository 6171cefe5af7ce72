package flare.metadata.group;

import java.util.Collection;
import java.util.Optional;

/**
 * Decides when a founder may create its Raft group. An entry can be acknowledged only after two founders have the
 * group, and that happens only after every founder has written its marker. A founder without a marker that finds an
 * existing group has therefore lost its data and must not rejoin. The marker distinguishes it from a slow founder.
 */
final class BootstrapRule {

    /** The contents of a founder's directory. */
    enum Stage {
        /** The directory is new or was emptied. */
        FRESH,
        /** The directory has the marker, which was written when no founder had the group. */
        MARKED,
        /** The directory has the group. */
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
