package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import java.util.List;

/** A golden entry in which the coordinator drains a node and retires a copy. It follows {@link GoldenEntry}. */
final class GoldenDrained {

    private GoldenDrained() {}

    static EntryCodec.Entry entry() {
        Command<?> drain = new Command.DrainNode(new NodeId(1), 3);
        Command<?> retire = new Command.RetireCopy(new ChunkId(new BlobId(1, 7), 0), new NodeId(2), List.of(), 3);
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                List.of(new Envelope(1, 600, 600, drain), new Envelope(1, 601, 600, retire)));
    }
}
