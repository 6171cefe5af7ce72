package flare.object.write;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import java.util.List;
import java.util.Optional;

/**
 * Checks a write's preconditions early, so that a body that would be rejected is not transferred. The authoritative
 * check happens when the state machine applies the command.
 */
final class WriteConditions {

    private static final String ANY = "*";

    private WriteConditions() {}

    /** Evaluates the conditions with strong comparison (RFC 9110, sections 13.1.1 and 13.1.2). */
    static boolean areMet(WriteCondition condition, Optional<ObjectInfo> current) {
        return matches(condition, current) && !containsEtag(condition.ifNoneMatch(), current);
    }

    private static boolean matches(WriteCondition condition, Optional<ObjectInfo> current) {
        return condition.ifMatch().isEmpty() || containsEtag(condition.ifMatch(), current);
    }

    /** Returns the same fault that the state machine would return. */
    static FlareException failure(WriteCondition condition, Optional<ObjectInfo> current, ObjectKey key) {
        boolean missing = current.isEmpty() && !condition.ifMatch().isEmpty();
        FlareException error = new FlareException(
                missing ? Fault.NO_SUCH_KEY : Fault.PRECONDITION_FAILED,
                "The precondition failed for key " + key
                        + (current.isEmpty()
                                ? ", which does not exist"
                                : " with ETag " + current.get().etag()));
        return missing
                ? error.with("Key", key.text())
                : error.with("Condition", matches(condition, current) ? "If-None-Match" : "If-Match");
    }

    private static boolean containsEtag(List<String> etags, Optional<ObjectInfo> current) {
        return current.isPresent()
                && (etags.contains(ANY) || etags.contains(current.get().etag()));
    }
}
