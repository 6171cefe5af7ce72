package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;

/**
 * A command with its operation id (session and sequence). If the same operation is applied again, the first outcome is
 * returned. Saved outcomes below {@code lowestUnanswered} are deleted (I4).
 *
 * @param session the session id, or 0 for commands with the trait {@link CommandSpec.Trait#WITHOUT_SESSION}
 */
public record Envelope(long session, long sequence, long lowestUnanswered, Command<?> command) {

    /** A command that is always rejected, because no PENDING row has index 0. */
    public static final Command<?> NO_EFFECT =
            new Command.AbandonCopy(new ChunkId(new BlobId(0, 0), 0), new NodeId(1), 0);

    /** Returns an envelope with the same operation id and a different command. */
    public Envelope with(Command<?> other) {
        return new Envelope(session, sequence, lowestUnanswered, other);
    }
}
