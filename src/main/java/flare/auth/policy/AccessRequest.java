package flare.auth.policy;

import flare.auth.iam.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The input to an access check: a request to perform one action on one resource.
 *
 * @param action the action's name in policies, such as {@code s3:GetObject}
 * @param resource an ARN, such as {@code arn:aws:s3:::bucket/key}
 * @param partOfWrite true if the action sets the ACL, tags or lock of an object that is being written
 */
public record AccessRequest(
        Caller caller, String action, String resource, RequestContext context, boolean partOfWrite) {

    private static final String ARN = "arn:aws:s3:::";

    public AccessRequest {
        Objects.requireNonNull(caller);
        if (!Actions.isKnown(action)) {
            throw new IllegalArgumentException("Unknown action: " + action);
        }
        if (!resource.startsWith(ARN)) {
            throw new IllegalArgumentException("Not an S3 ARN: " + resource);
        }
        Objects.requireNonNull(context);
    }

    public AccessRequest(Caller caller, String action, String resource, RequestContext context) {
        this(caller, action, resource, context, false);
    }

    /** The resource for actions that do not refer to a specific bucket. */
    public static final String ALL_RESOURCES = ARN + "*";

    /** Returns the correctly capitalized name of an action, or empty if the action is unknown. */
    public static Optional<String> actionNamed(String text) {
        return Actions.named(text);
    }

    /** Returns true if the resource of the action is an object, and not a bucket. */
    public static boolean appliesToObjects(String action) {
        return Actions.isObjectAction(action);
    }

    public static String bucketArn(String name) {
        return ARN + name;
    }

    public static String objectArn(String bucket, String key) {
        return ARN + bucket + "/" + key;
    }

    public AccessRequest with(String otherAction, String otherResource, RequestContext otherContext) {
        return new AccessRequest(caller, otherAction, otherResource, otherContext, partOfWrite);
    }

    /** Returns this request as made by the caller without its roles, followed by the request as made by each role. */
    public List<AccessRequest> splitByRole() {
        List<AccessRequest> requests = new ArrayList<>();
        Caller own = new Caller(caller.principal(), caller.policies(), caller.limits());
        requests.add(new AccessRequest(own, action, resource, context, partOfWrite));
        for (Caller role : caller.roles()) {
            RequestContext.Builder ofRole = context.toBuilder();
            Principal.CONDITION_KEYS.forEach(key -> ofRole.put(key, List.of()));
            Principal.conditionKeys(role.principal()).forEach(ofRole::put);
            requests.add(new AccessRequest(role, action, resource, ofRole.build(), partOfWrite));
        }
        return requests;
    }

    public AccessRequest asPartOfWrite() {
        return new AccessRequest(caller, action, resource, context, true);
    }
}
