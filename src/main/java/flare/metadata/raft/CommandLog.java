package flare.metadata.raft;

import flare.metadata.codec.EncodedEnvelope;
import flare.metadata.codec.Outcome;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The interface of the replicated log that the metadata actor uses. All methods are non-blocking. */
public interface CommandLog {

    /**
     * Proposes the commands as one log entry. Completes once the entry is committed and applied. After a failure the
     * outcome is unknown, so the caller must propose the same commands again with the same operation ids.
     */
    CompletionStage<Committed> propose(List<EncodedEnvelope> commands);

    /** Returns the recent average time to apply one command locally, excluding replication. */
    long nanosPerCommand();

    /** A committed entry, with one outcome per command in the same order. */
    record Committed(long index, List<Outcome> outcomes) {
        public Committed {
            outcomes = List.copyOf(outcomes);
        }
    }
}
