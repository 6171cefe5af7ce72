package flare.model;

import java.util.List;

/**
 * The precondition of a write, which the state machine checks against the current version when it applies the command
 * (I4). Two empty lists mean no condition. The ETag {@code *} matches any existing version.
 *
 * @param ifMatch the current ETag must be one of these (RFC 9110 section 13.1.1)
 * @param ifNoneMatch the current ETag must be none of these (RFC 9110 section 13.1.2)
 */
public record WriteCondition(List<String> ifMatch, List<String> ifNoneMatch) {

    public static final WriteCondition NONE = new WriteCondition(List.of(), List.of());

    public WriteCondition {
        ifMatch = List.copyOf(ifMatch);
        ifNoneMatch = List.copyOf(ifNoneMatch);
    }

    public boolean isNone() {
        return ifMatch.isEmpty() && ifNoneMatch.isEmpty();
    }
}
