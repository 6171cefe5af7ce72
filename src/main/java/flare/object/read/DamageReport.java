package flare.object.read;

import flare.model.ChunkRecord;
import flare.model.NodeId;

/** Receives reports of missing or corrupt copies from reads that also found a good copy. Never blocks or fails. */
public interface DamageReport {

    void report(ChunkRecord chunk, NodeId node);
}
