package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.wire.Operation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Encodes log entries in the same way as a proposing process. */
public final class EntryBytes {

    private EntryBytes() {}

    static byte[] of(EntryCodec.Entry entry) {
        byte[] proposed = of(entry.time().stampMillis(), entry.commands());
        return entry.time().equals(LogTime.of(entry.time().stampMillis()))
                ? proposed
                : EntryCodec.stamp(proposed, entry.time());
    }

    /** Returns the command as a peer parses it, without validating it. */
    static Operation operation(Command<?> command) {
        try {
            return Operation.parseFrom(CommandSpecs.of(command).write(command));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Encodes an entry. Throws {@link flare.model.FlareException} if a command is invalid. */
    public static byte[] of(long stampMillis, List<Envelope> commands) {
        return EntryCodec.encode(
                stampMillis,
                commands.stream()
                        .map(envelope -> new EncodedEnvelope(envelope, CommandBytes.of(envelope.command())))
                        .toList());
    }

    static EntryCodec.Entry decode(byte[] encoded) throws IOException {
        return EntryCodec.decode(ByteBuffer.wrap(encoded));
    }
}
