package flare.metadata.rows;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Signals that the metadata on this node's disk is corrupt and can no longer be trusted. */
public final class DamagedStateException extends IOException {

    private static final String REMEDY =
            ". The metadata on this node is damaged and must not be used. Stop the node, move its "
                    + "meta/state directory away, and start it again to rebuild the state from the last snapshot and "
                    + "the log. If that also fails, the snapshot is damaged too. In that case, leave this peer "
                    + "stopped and replace it with a new peer, which copies the metadata from the others.";

    /** Appends the remedy to {@code problem}, which should name the damaged file or row. */
    public DamagedStateException(String problem, @Nullable Throwable cause) {
        super(problem + REMEDY, cause);
    }
}
