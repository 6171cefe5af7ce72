package flare.metadata.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeerId;

/** Callbacks from a {@link MetadataStateMachine} to the peer that owns it. */
interface StateMachineCallbacks {
    /** Called after the Ratis directory is formatted or recovered, before the peer votes. */
    void storageReady() throws IOException;

    /**
     * Called after the log is recovered. Throws if this peer must not vote with this log.
     *
     * @param current the Ratis directory that contains the log
     * @param last the index of the last entry
     */
    void logRecovered(Path current, long last) throws IOException;

    /**
     * Called when a snapshot is due, because replaying the entries since the last one would slow down a restart.
     */
    void snapshotDue();

    /** Returns false if files were lost, because a snapshot must not recreate a deleted directory. */
    boolean allowsSnapshot() throws IOException;

    /** Returns true if a follower still needs log entries that a snapshot would purge. */
    boolean isFollowerCatchingUp();

    /** Called on the log's thread before each sync. If this throws, the entries are not acknowledged. */
    void beforeLogSync() throws IOException;

    /** Called when a leader becomes known. On the leader itself, this precedes all of its requests. */
    void leaderChanged(RaftPeerId leader);

    /** Called when a configuration is applied, before its log entry can be purged. An error stops the peer. */
    void configurationApplied(LogEntryProto entry) throws IOException;

    /** Called after a change of the state or the leadership, except for a plain session renewal. */
    void changed();

    /** Called after an entry has updated a change log, a subscription or a target. */
    void changeLogUpdated();

    /** Returns the {@link ProposerId} of each current voter. */
    List<Long> voters();

    /** Called when Ratis closes the state machine, because the process is stopping or the peer was removed. */
    void closed();

    /** Handles a request from another peer. */
    CompletableFuture<Message> handleQuery(Message request);

    /** Called when the state can no longer be trusted. */
    void failed(Throwable cause);

    boolean isStopping();
}
