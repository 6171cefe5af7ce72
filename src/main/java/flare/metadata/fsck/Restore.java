package flare.metadata.fsck;

import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.StoreFlag;
import flare.metadata.WorkerCursor;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.state.ApplyContext;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.state.RocksState;
import flare.metadata.state.SessionCommands;
import flare.metadata.state.WorkerCommands;
import flare.metadata.wire.ClusterValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Changes the rows of a backup during a restore. It increments the epoch and ends all sessions opened before the
 * restore, even those that the backup does not contain. It raises the feature level to the maximum, because older
 * releases cannot tell which sessions a restore ended. It also pauses the deletion of chunks until an operator resumes
 * it, because a chunk that was written after the backup may be the only remaining copy of some data.
 */
public final class Restore {

    public record Done(Position position, int epoch, int sessions) {}

    private final UUID cluster;
    private int epoch;
    private int sessions;

    private Restore(UUID cluster) {
        this.cluster = cluster;
    }

    /** Applies all changes in one atomic write. */
    public static Done of(RocksState state, UUID cluster, Position to) throws IOException {
        Restore restore = new Restore(cluster);
        state.change(to, entry -> restore.apply(entry, state));
        return new Done(to, restore.epoch, restore.sessions);
    }

    private void apply(ApplyContext entry, RocksState state) {
        EntryBatch batch = entry.batch();
        byte @Nullable [] row = batch.get(Family.META, Keys.CLUSTER);
        if (row == null) {
            throw new IllegalStateException("The backup contains no cluster state");
        }
        ClusterState before = ValueCodec.decode(EntryBatch.parse(Family.META, row, ClusterValue.parser()));
        if (!before.clusterId().equals(cluster)) {
            throw new IllegalStateException("The backup's header names cluster " + cluster
                    + ", but its rows belong to cluster " + before.clusterId());
        }
        epoch = before.epoch() + 1;
        batch.put(
                Family.META,
                Keys.CLUSTER,
                ValueCodec.encode(
                        new ClusterState(before.clusterId(), FeatureLevel.SUPPORTED, epoch, before.settings())));
        batch.counters().setRestoredAt(entry.index());
        List<Long> ids =
                batch.list(Family.SESSION, scan -> ByteBuffer.wrap(scan.key()).getLong());
        ids.forEach(id -> SessionCommands.end(batch, id));
        sessions = ids.size();
        WorkerCommands workers = new WorkerCommands(entry);
        // The restore of a whole store begins on empty disks, and waits for them like a new store.
        if (!StoreFlag.FETCHING_DATA.isSet(state::query)) {
            workers.control(new Command.ControlWorker(WorkerCursor.RECLAIM, Command.WorkerAction.PAUSE));
            workers.control(StoreFlag.RESTORED_STORE.set());
        }
        if (before.featureLevel() < FeatureLevel.REVOCATIONS) {
            workers.control(StoreFlag.RESTORED_UPGRADE.set());
        }
    }
}
