package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.BlobId;
import flare.model.Fault;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import java.net.URI;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests how nodes are drained, marked lost, reactivated and removed. */
final class NodeRulesTest extends ChunkRulesFixture {

    @Test
    void nodeIsRemovedOnlyWithoutCopiesAndCannotRejoin() throws Exception {
        BlobId blob = putBlob(1, NODE_1);
        reject(Fault.CONFLICT, new Command.SetNodeState(NODE_1, NodeState.REMOVED));
        delete();
        accept(new Command.FreeBlob(blob, 10, TERM));
        reject(Fault.CONFLICT, new Command.SetNodeState(NODE_1, NodeState.REMOVED));
        accept(new Command.ClearFreed(freed(NODE_1)));
        accept(new Command.SetNodeState(NODE_1, NodeState.REMOVED));
        reject(Fault.CONFLICT, new Command.SetNodeState(NODE_1, NodeState.ACTIVE));
        reject(Fault.CONFLICT, new Command.AddNode(new UUID(2, 1), URL, "z", 1));
        reject(Fault.CONFLICT, new Command.UpdateNode(NODE_1, URL, 9));
        reject(Fault.UNAVAILABLE, put(blob(2, NODE_1), 10));
        reject(Fault.NO_SUCH_NODE, new Command.SetNodeState(new NodeId(9), NodeState.ACTIVE));
    }

    @Test
    void noMoreThanAThirdOfTheMembersIsMarkedLost() throws Exception {
        accept(new Command.MarkLost(NODE_1, OptionalLong.of(TERM)));
        accept(new Command.MarkLost(NODE_1, OptionalLong.of(TERM)));
        long members = state.query(new Query.ListNodes()).size();
        assertThat(members).isBetween(3L, 5L);
        reject(Fault.CONFLICT, new Command.MarkLost(NODE_2, OptionalLong.of(TERM)));
        reject(Fault.CONFLICT, new Command.MarkLost(NODE_2, OptionalLong.empty()));
        accept(new Command.SetNodeState(NODE_2, NodeState.LOST));
        reject(Fault.NO_SUCH_NODE, new Command.MarkLost(new NodeId(9), OptionalLong.empty()));
    }

    @Test
    void coordinatorCannotMarkLostADrainingNodeOrActInAnotherTerm() throws Exception {
        accept(new Command.SetNodeState(NODE_1, NodeState.DRAINING));
        reject(Fault.CONFLICT, new Command.MarkLost(NODE_1, OptionalLong.of(TERM)));
        reject(Fault.CONFLICT, new Command.MarkLost(NODE_2, OptionalLong.of(TERM + 1)));
        accept(new Command.MarkLost(NODE_1, OptionalLong.empty()));
    }

    @Test
    void theCoordinatorDrainsOnlyAnActiveNodeAndOnlyInItsTerm() throws Exception {
        reject(Fault.CONFLICT, new Command.DrainNode(NODE_1, TERM + 1));
        accept(new Command.DrainNode(NODE_1, TERM));
        reject(Fault.CONFLICT, new Command.DrainNode(NODE_1, TERM));
        accept(new Command.SetNodeState(NODE_1, NodeState.ACTIVE));
        accept(new Command.MarkLost(NODE_1, OptionalLong.empty()));
        reject(Fault.CONFLICT, new Command.DrainNode(NODE_1, TERM));
    }

    @Test
    void aLostNodeReturnsUnlessItsDiskWasRestored() throws Exception {
        accept(new Command.UpdateNode(NODE_1, URL, 5));
        reject(Fault.CONFLICT, new Command.ReturnNode(NODE_1, 5, TERM));
        accept(new Command.MarkLost(NODE_1, OptionalLong.of(TERM)));
        reject(Fault.CONFLICT, new Command.ReturnNode(NODE_1, 4, TERM));
        reject(Fault.CONFLICT, new Command.ReturnNode(NODE_1, 6, TERM + 1));
        accept(new Command.ReturnNode(NODE_1, 6, TERM));
        NodeInfo node = state.query(new Query.ListNodes()).get(0).node();
        assertThat(node.state()).isEqualTo(NodeState.ACTIVE);
        assertThat(node.incarnation()).isEqualTo(6);
    }

    @Test
    void onlyAnOperatorReactivatesANodeThatAnOperatorMarkedLost() throws Exception {
        accept(new Command.MarkLost(NODE_1, OptionalLong.empty()));
        reject(Fault.CONFLICT, new Command.ReturnNode(NODE_1, 6, TERM));
        accept(new Command.SetNodeState(NODE_1, NodeState.ACTIVE));
        accept(new Command.MarkLost(NODE_1, OptionalLong.of(TERM)));
        accept(new Command.MarkLost(NODE_1, OptionalLong.empty()));
        reject(Fault.CONFLICT, new Command.ReturnNode(NODE_1, 6, TERM));
        accept(new Command.SetNodeState(NODE_1, NodeState.ACTIVE));
        accept(new Command.MarkLost(NODE_1, OptionalLong.of(TERM)));
        accept(new Command.SetNodeState(NODE_1, NodeState.LOST));
        reject(Fault.CONFLICT, new Command.ReturnNode(NODE_1, 6, TERM));
    }

    @Test
    void rejectsIncarnationThatIsNotAboveTheRecordedOne() throws Exception {
        accept(new Command.UpdateNode(NODE_1, URL, 5));
        accept(new Command.UpdateNode(NODE_1, URL, 5));
        reject(Fault.CONFLICT, new Command.UpdateNode(NODE_1, URL, 4));
        reject(Fault.CONFLICT, new Command.UpdateNode(NODE_1, URI.create("http://127.0.0.1:20009"), 5));
    }
}
