package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A golden entry with the node commands that were added later. It follows {@link GoldenEntry}. */
final class GoldenNodes {

    private GoldenNodes() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = List.of(
                new Command.PlaceNode(new NodeId(1), Optional.of("zone-ü"), Optional.empty()),
                new Command.PlaceNode(new NodeId(2), Optional.empty(), Optional.of(2.5)),
                new Command.PlaceNode(new NodeId(2), Optional.of(""), Optional.of(0.25)));
        List<Envelope> envelopes = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            envelopes.add(new Envelope(1, 200 + i, 200, commands.get(i)));
        }
        return new EntryCodec.Entry(LogTime.of(GoldenEntry.STAMP_MILLIS + 1), envelopes);
    }
}
