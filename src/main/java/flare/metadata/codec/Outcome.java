package flare.metadata.codec;

import flare.model.Fault;

/**
 * The result of applying one command. Outcomes are saved in the replicated state for retries. The message of a
 * rejection is informational. Peers on different releases may store different texts, so no decision may depend on it.
 */
public sealed interface Outcome {

    record Accepted(Object value) implements Outcome {}

    record Rejected(Fault fault, String message) implements Outcome {}
}
