package flare.metadata.codec;

/** An envelope on its way into the log, with the bytes of its command. */
public record EncodedEnvelope(Envelope envelope, CommandBytes command) {

    private static final CommandBytes NO_EFFECT = CommandBytes.of(Envelope.NO_EFFECT);

    /** The same operation with a command that has no effect. */
    public EncodedEnvelope withoutEffect() {
        return new EncodedEnvelope(envelope.with(Envelope.NO_EFFECT), NO_EFFECT);
    }
}
