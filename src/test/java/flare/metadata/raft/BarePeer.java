package flare.metadata.raft;

import flare.config.RaftSettings;
import flare.metadata.files.FoundPeer;
import flare.metadata.group.Membership;
import flare.metadata.group.RaftMembers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Starts one Raft peer without the actors and the session in front of it. */
public final class BarePeer {

    private BarePeer() {}

    public static RatisNode start(
            RaftSettings settings,
            Path meta,
            String bind,
            RatisNode.Replicated replicated,
            Consumer<Throwable> onFailure)
            throws IOException {
        RaftMembers members = RaftMembers.of(settings, bind);
        String id = FoundPeer.in(meta).id().orElseGet(() -> Membership.chooseId(members));
        LocalGroup local = new LocalGroup(id, replicated.clock(), meta.resolveSibling(""), false, List::of);
        return new PeerStart(settings, bind, replicated, local, List::of, onFailure)
                .start(
                        meta,
                        members,
                        directory -> Membership.of(
                                directory, members, id, bind, PeerStart.JOIN_TIMEOUT, replicated.transport()));
    }
}
