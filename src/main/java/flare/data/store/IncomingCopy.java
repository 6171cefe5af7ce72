package flare.data.store;

import flare.chunk.BlockCrcs;
import flare.data.CorruptChunkException;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.store.ChunkFile.Header;
import flare.model.ChunkId;

/** A copy that is about to be installed. Decides what happens if a copy of the same chunk already exists. */
record IncomingCopy(Header header, CopyReceipt receipt, BlockCrcs crcs) {

    ChunkId chunk() {
        return header.chunk();
    }

    enum Verdict {
        /** The existing copy is identical and not older, so it is kept. */
        KEPT,
        /** The existing copy is identical but older, so it is replaced. */
        REPLACED,
        /** The existing copy is older and has different content, so it is quarantined and replaced. */
        DIFFERS
    }

    /** Compares this copy with an existing one. Throws CONFLICT if the existing copy differs and is not older. */
    Verdict compareWith(long generation, CopyReceipt existing, BlockCrcs existingCrcs) {
        boolean same = existing.equals(receipt) && existingCrcs.equals(crcs);
        boolean newer = generation < header.generation();
        if (same) {
            return newer ? Verdict.REPLACED : Verdict.KEPT;
        }
        if (!newer) {
            throw new DataNodeException(Kind.CONFLICT, "A different copy of chunk " + chunk() + " already exists");
        }
        return Verdict.DIFFERS;
    }

    CorruptChunkException difference() {
        return new CorruptChunkException(
                "the stored copy differs from the incoming copy (generation " + header.generation() + ")");
    }
}
