package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;

/** A golden entry with the commands for lost nodes. It follows {@link GoldenEntry}. */
final class GoldenLostNodes {

    private GoldenLostNodes() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = List.of(
                new Command.AddNode(new UUID(61, 62), URI.create("http://127.0.0.1:9001"), "zone", 1),
                new Command.MarkLost(new NodeId(2), OptionalLong.of(3)),
                new Command.MarkLost(new NodeId(1), OptionalLong.empty()),
                new Command.ReturnNode(new NodeId(2), 4, 3),
                new Command.MarkLost(new NodeId(2), OptionalLong.of(3)),
                new Command.ClearFreed(
                        List.of(new Command.FreedCopy(new NodeId(2), new ChunkId(new BlobId(1, 7), 0), 1))));
        List<Envelope> envelopes = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            envelopes.add(new Envelope(1, 250 + i, 250, commands.get(i)));
        }
        return new EntryCodec.Entry(LogTime.of(GoldenEntry.STAMP_MILLIS + 1), envelopes);
    }
}
