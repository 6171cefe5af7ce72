package flare.object.read;

import flare.model.ChunkRecord;
import flare.model.NodeId;

/** Receives the copies that a read found missing or corrupt while another copy was good. Never blocks or fails. */
public interface DamageReport {

    void report(ChunkRecord chunk, NodeId node);
}
