package flare.metadata.group;

import java.io.IOException;

/** Signals that an initial peer with an empty directory must not bootstrap the Raft group, because it already exists. */
public final class GroupExistsException extends IOException {

    GroupExistsException(String message) {
        super(message);
    }
}
