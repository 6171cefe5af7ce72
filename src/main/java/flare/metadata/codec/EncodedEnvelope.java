package flare.metadata.codec;

/** An envelope with its encoded command, ready to be added to a log entry. */
public record EncodedEnvelope(Envelope envelope, CommandBytes command) {

    private static final CommandBytes NO_EFFECT = CommandBytes.of(Envelope.NO_EFFECT);

    /** Returns an envelope with the same operation id and a command that has no effect. */
    public EncodedEnvelope withoutEffect() {
        return new EncodedEnvelope(envelope.with(Envelope.NO_EFFECT), NO_EFFECT);
    }
}
