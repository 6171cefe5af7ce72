package flare.metadata.rows;

import flare.metadata.CopyStatus;
import flare.metadata.wire.ChunkRow;
import flare.metadata.wire.SessionRowOrBuilder;
import flare.model.ChunkId;
import flare.model.NodeId;
import org.jspecify.annotations.Nullable;

/** Determines the {@link CopyStatus} of a copy on a node from the stored rows (invariants I12 and I14). */
public final class CopyRecords {

    private CopyRecords() {}

    /** Returns LOCATED, PENDING or FREED, or null if no row refers to the copy. */
    public static @Nullable CopyStatus recorded(RowReader rows, NodeId node, ChunkId chunk) {
        if (isLocated(rows, node, chunk)) {
            return CopyStatus.LOCATED;
        }
        byte[] key = Keys.copy(node, chunk);
        if (rows.get(Family.PENDING, key) != null) {
            return CopyStatus.PENDING;
        }
        return rows.get(Family.FREED, key) == null ? null : CopyStatus.FREED;
    }

    public static boolean isLocated(RowReader rows, NodeId node, ChunkId chunk) {
        ChunkRow row = rows.read(Family.CHUNK, Keys.chunk(chunk), ChunkRow.parser());
        return row != null && row.getNodesList().contains(node.value());
    }

    /**
     * Returns the cluster epoch. All sessions of earlier epochs have ended, even those missing from a restored backup.
     */
    private static int epoch(RowReader rows) {
        return MetaRows.cluster(rows).getEpoch();
    }

    /**
     * Returns the log index of the last restore. All sessions opened before it have ended. The epoch alone does not
     * show this, because restoring the same backup twice produces the same epoch.
     */
    private static long restoredAt(RowReader rows) {
        return MetaRows.counters(rows).getRestoredAt();
    }

    /** Returns the copy's status. {@code session} is the row of the blob's session, or null if it has no row. */
    public static CopyStatus status(RowReader rows, @Nullable SessionRowOrBuilder session, NodeId node, ChunkId chunk) {
        CopyStatus recorded = recorded(rows, node, chunk);
        if (recorded != null) {
            return recorded;
        } else if (session == null) {
            long id = chunk.blob().session();
            boolean ended = EndedSessions.contains(rows, id)
                    || SessionIds.epoch(id) < epoch(rows)
                    || SessionIds.number(id) < restoredAt(rows);
            return ended ? CopyStatus.ORPHAN : CopyStatus.UNKNOWN_SESSION;
        }
        boolean open = !session.getClosed() && chunk.blob().counter() >= session.getWriteMark();
        return open ? CopyStatus.IN_FLIGHT : CopyStatus.ORPHAN;
    }
}
