package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.BlobId;
import flare.model.ChunkId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A golden entry with the commands for cluster settings. It follows {@link GoldenEntry}. */
final class GoldenSettings {

    private GoldenSettings() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = List.of(
                new Command.AlignChunks(List.of(new ChunkId(new BlobId(1, 7), 0)), 3),
                new Command.SetClusterSettings(Optional.of(1), Optional.of("consistent-hash")),
                new Command.AlignChunks(List.of(new ChunkId(new BlobId(1, 7), 0), new ChunkId(new BlobId(1, 7), 1)), 3),
                new Command.SetClusterSettings(Optional.empty(), Optional.of("round-robin")),
                new Command.SetClusterSettings(Optional.of(2), Optional.empty()));
        List<Envelope> envelopes = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            envelopes.add(new Envelope(1, 400 + i, 400, commands.get(i)));
        }
        return new EntryCodec.Entry(LogTime.of(GoldenEntry.STAMP_MILLIS + 1), envelopes);
    }
}
