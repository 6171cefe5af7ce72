package flare.metadata.codec;

import java.util.List;

/** The bytes of entries as processes propose them. */
public final class EntryBytes {

    private EntryBytes() {}

    static byte[] of(EntryCodec.Entry entry) {
        byte[] proposed = of(entry.stampMillis(), entry.commands());
        return entry.time().equals(LogTime.of(entry.stampMillis()))
                ? proposed
                : EntryCodec.stamp(proposed, entry.time());
    }

    /** Throws {@link flare.model.FlareException} for a command that must not reach the log. */
    public static byte[] of(long stampMillis, List<Envelope> commands) {
        return EntryCodec.encode(
                stampMillis,
                commands.stream()
                        .map(envelope -> new EncodedEnvelope(envelope, CommandBytes.of(envelope.command())))
                        .toList());
    }
}
