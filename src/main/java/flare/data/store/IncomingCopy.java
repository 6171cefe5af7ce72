package flare.data.store;

import flare.chunk.BlockCrcs;
import flare.data.CorruptChunkException;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.store.ChunkFile.Header;
import flare.model.ChunkId;

/** A copy that is about to take its place, and the rules for what stands there already. */
record IncomingCopy(Header header, CopyReceipt receipt, BlockCrcs crcs) {

    ChunkId chunk() {
        return header.chunk();
    }

    /** What comes of the copy that stands there. */
    enum Verdict {
        /** It is the same, and stays. */
        STANDS,
        /** It has the same bytes, and is older. */
        REPLACED,
        /** It has other bytes, and is older: an operator may want them. */
        DIFFERS
    }

    /** Throws CONFLICT for another copy that is no older. */
    Verdict judge(long generation, CopyReceipt standing, BlockCrcs standingCrcs) {
        boolean same = standing.equals(receipt) && standingCrcs.equals(crcs);
        boolean newer = generation < header.generation();
        if (same) {
            return newer ? Verdict.REPLACED : Verdict.STANDS;
        }
        if (!newer) {
            throw new DataNodeException(Kind.CONFLICT, "another copy of " + chunk() + " stands in its place");
        }
        return Verdict.DIFFERS;
    }

    CorruptChunkException difference() {
        return new CorruptChunkException("its bytes are not those of generation " + header.generation());
    }
}
