package flare.access;

import java.util.Objects;

/**
 * A request to perform one action on one resource, as policies and ACLs see it.
 *
 * @param action the action as policies name it, such as {@code s3:GetObject}
 * @param resource an ARN, such as {@code arn:aws:s3:::bucket/key}
 * @param comesWithWrite true if the action sets the ACL, tags or lock of an object that is being written
 */
public record AccessRequest(
        Caller caller, String action, String resource, RequestContext facts, boolean comesWithWrite) {

    private static final String ARN = "arn:aws:s3:::";

    public AccessRequest {
        Objects.requireNonNull(caller);
        if (!Actions.isKnown(action)) {
            throw new IllegalArgumentException("Unknown action: " + action);
        }
        if (!resource.startsWith(ARN)) {
            throw new IllegalArgumentException("Not an S3 ARN: " + resource);
        }
        Objects.requireNonNull(facts);
    }

    public AccessRequest(Caller caller, String action, String resource, RequestContext facts) {
        this(caller, action, resource, facts, false);
    }

    /** The resource for actions that do not refer to a specific bucket. */
    public static final String EVERYTHING = ARN + "*";

    public static String bucket(String name) {
        return ARN + name;
    }

    public static String object(String bucket, String key) {
        return ARN + bucket + "/" + key;
    }

    public AccessRequest with(String otherAction, String otherResource, RequestContext otherFacts) {
        return new AccessRequest(caller, otherAction, otherResource, otherFacts, comesWithWrite);
    }

    public AccessRequest comingWithWrite() {
        return new AccessRequest(caller, action, resource, facts, true);
    }
}
