package flare.metadata.codec;

import java.util.List;

/** Encodes log entries in the same way as a proposing process. */
public final class EntryBytes {

    private EntryBytes() {}

    static byte[] of(EntryCodec.Entry entry) {
        byte[] proposed = of(entry.stampMillis(), entry.commands());
        return entry.time().equals(LogTime.of(entry.stampMillis()))
                ? proposed
                : EntryCodec.stamp(proposed, entry.time());
    }

    /** Encodes an entry. Throws {@link flare.model.FlareException} if a command is invalid. */
    public static byte[] of(long stampMillis, List<Envelope> commands) {
        return EntryCodec.encode(
                stampMillis,
                commands.stream()
                        .map(envelope -> new EncodedEnvelope(envelope, CommandBytes.of(envelope.command())))
                        .toList());
    }
}
