package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import java.util.ArrayList;
import java.util.List;

/** A golden entry that adopts unrecorded copies. It follows {@link GoldenEntry}. */
final class GoldenAdoption {

    private GoldenAdoption() {}

    static EntryCodec.Entry entry() {
        NodeId node = new NodeId(2);
        ChunkId chunk = new ChunkId(new BlobId(1, 7), 0);
        List<Command<?>> commands = List.of(
                new Command.AdoptCopies(node, List.of(chunk), 3),
                new Command.ClearFreed(List.of(new Command.FreedCopy(node, chunk, GoldenEntry.POSITION.index()))),
                new Command.AdoptCopies(node, List.of(chunk, new ChunkId(new BlobId(1, 99), 0)), 3),
                new Command.AdoptCopies(new NodeId(1), List.of(new ChunkId(new BlobId(1, 7), 1), chunk), 3));
        List<Envelope> envelopes = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            envelopes.add(new Envelope(1, 500 + i, 500, commands.get(i)));
        }
        return new EntryCodec.Entry(LogTime.of(GoldenEntry.STAMP_MILLIS + 1), envelopes);
    }
}
