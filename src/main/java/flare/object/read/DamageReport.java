package flare.object.read;

import flare.model.NodeId;
import flare.model.layout.ChunkRecord;

/**
 * Receives reports of missing, corrupt or unreadable copies. A replicated chunk may be reported only by a caller that
 * also found a good copy. A shard may be reported at any time. Never blocks or fails.
 */
public interface DamageReport {

    void report(ChunkRecord chunk, NodeId node);
}
