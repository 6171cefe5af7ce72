package flare.object.read;

import flare.model.NodeId;
import flare.model.layout.ChunkRecord;

/** Receives reports of missing or corrupt copies from reads that also found a good copy. Never blocks or fails. */
public interface DamageReport {

    void report(ChunkRecord chunk, NodeId node);
}
