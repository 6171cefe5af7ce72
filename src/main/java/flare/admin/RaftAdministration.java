package flare.admin;

import flare.admin.json.RaftPeerStatus;
import flare.metadata.Metadata;
import flare.metadata.RaftChange;
import flare.metadata.RaftPeerView;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Lists and changes the members of the metadata's Raft group. */
public final class RaftAdministration {
    private final Metadata metadata;

    RaftAdministration(Metadata metadata) {
        this.metadata = metadata;
    }

    public CompletionStage<List<RaftPeerStatus>> list() {
        return metadata.peers()
                .list()
                .thenApply(
                        peers -> peers.stream().map(RaftAdministration::toJson).toList());
    }

    /** Applies the change and returns the new members. Fails with CONFLICT if the change is unsafe for the group. */
    public CompletionStage<List<RaftPeerStatus>> change(RaftChange change) {
        return metadata.peers().change(change).thenCompose(done -> list());
    }

    private static RaftPeerStatus toJson(RaftPeerView view) {
        return new RaftPeerStatus(
                view.id(),
                view.address(),
                view.role(),
                view.voter(),
                view.term(),
                view.committedIndex(),
                view.appliedIndex(),
                view.lag(),
                view.directory().isEmpty() ? null : view.directory());
    }
}
