package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;

/**
 * A command with its operation id (session and sequence number). If the same operation is applied again, its saved
 * outcome is returned (invariant I4).
 *
 * @param session the session id, or 0 for commands with the trait {@link CommandSpec.Trait#WITHOUT_SESSION}
 * @param lowestUnanswered the lowest sequence number for which the session still awaits an outcome. The saved outcomes
 *     of lower numbers are deleted.
 */
public record Envelope(long session, long sequence, long lowestUnanswered, Command<?> command) {

    /** A no-op. It tries to abandon a pending copy with log index 0, which cannot exist, so it is always rejected. */
    public static final Command<?> NO_EFFECT =
            new Command.AbandonCopy(new ChunkId(new BlobId(0, 0), 0), new NodeId(1), 0);

    public Envelope with(Command<?> other) {
        return new Envelope(session, sequence, lowestUnanswered, other);
    }
}
