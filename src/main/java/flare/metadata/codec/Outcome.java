package flare.metadata.codec;

import flare.model.Fault;

/**
 * The result of applying one command. Outcomes are saved in the replicated state for retries, so the message of a
 * rejection is stored data. Rewording it makes peers on different releases store different bytes.
 */
public sealed interface Outcome {

    record Accepted(Object value) implements Outcome {}

    record Rejected(Fault fault, String message) implements Outcome {}
}
