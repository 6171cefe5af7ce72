package flare.metadata.codec;

import flare.model.Fault;

/** What apply answers to one command. */
public sealed interface Outcome {

    /** @param value the command's result */
    record Accepted(Object value) implements Outcome {}

    record Rejected(Fault fault, String message) implements Outcome {}
}
