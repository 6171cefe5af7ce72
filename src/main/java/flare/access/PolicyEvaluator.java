package flare.access;

import flare.access.Grantee.Group;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Makes every access decision. Root is always allowed. For other callers, a matching Deny in a user or bucket policy
 * denies the request. Otherwise, a matching Allow or an ACL grant allows it. Everything else is denied, even for the
 * bucket's owner.
 */
public final class PolicyEvaluator {

    /**
     * The permission to administer the server through the console. An Allow must name this action explicitly, so that
     * existing policies that allow {@code *} do not grant it by accident.
     */
    public static final String ADMINISTER = "flare:Administer";

    /** The permission in a bucket's ACL that each action requires. */
    private static final Map<String, Permission> BUCKET_ACL_PERMISSIONS = Map.of(
            "s3:ListBucket", Permission.READ,
            "s3:ListBucketVersions", Permission.READ,
            "s3:ListBucketMultipartUploads", Permission.READ,
            "s3:PutObject", Permission.WRITE,
            "s3:DeleteObject", Permission.WRITE,
            "s3:AbortMultipartUpload", Permission.WRITE,
            "s3:ListMultipartUploadParts", Permission.WRITE,
            "s3:GetBucketAcl", Permission.READ_ACP,
            "s3:PutBucketAcl", Permission.WRITE_ACP);

    /** The permission in an object's ACL that each action requires. */
    private static final Map<String, Permission> OBJECT_ACL_PERMISSIONS = Map.of(
            "s3:GetObject", Permission.READ,
            "s3:GetObjectVersion", Permission.READ,
            "s3:GetObjectAcl", Permission.READ_ACP,
            "s3:GetObjectVersionAcl", Permission.READ_ACP,
            "s3:PutObjectAcl", Permission.WRITE_ACP,
            "s3:PutObjectVersionAcl", Permission.WRITE_ACP);

    public enum Decision {
        ALLOWED,
        DENIED,
        /** The decision depends on the object's tags or ACL. The caller must load the object and evaluate again. */
        OBJECT_NEEDED
    }

    private PolicyEvaluator() {}

    /** Evaluates an action that involves no existing bucket, such as ListBuckets or CreateBucket. */
    public static Decision evaluate(AccessRequest request) {
        if (request.caller().isRoot()) {
            return Decision.ALLOWED;
        }
        return evaluateUserPolicies(request) == Effect.ALLOW ? Decision.ALLOWED : Decision.DENIED;
    }

    public static boolean isDeniedByUserPolicy(AccessRequest request) {
        return evaluateUserPolicies(request) == Effect.DENY;
    }

    public static boolean isDeniedByBucketPolicy(AccessRequest request, BucketAccess bucket) {
        return evaluateBucketPolicy(request, bucket) == Effect.DENY;
    }

    /** Returns true if a policy may depend on the settings of a new object, such as its encryption, ACL or tags. */
    public static boolean dependsOnWriteSettings(Caller caller, BucketAccess bucket) {
        return anyPolicy(caller, bucket, policy -> policy.uses(ConditionKey::isWriteSetting));
    }

    /** Returns true if any of the user's policies has an Allow for the action. Ignores resources and conditions. */
    public static boolean isEverAllowed(Caller user, String action) {
        return user.policies().stream().anyMatch(policy -> policy.hasAllowFor(action));
    }

    /** Returns an example prefix for each {@code s3:prefix} pattern in the user's applicable policy statements. */
    public static Stream<String> namedPrefixes(Caller user, AccessRequest request) {
        ConditionKey prefix = new ConditionKey("s3:prefix");
        return user.policies().stream().flatMap(policy -> policy.examples(request, prefix));
    }

    /** Evaluates an action on a bucket, or on an object without reading that object. */
    public static Decision evaluate(AccessRequest request, BucketAccess bucket) {
        if (request.caller().isRoot()) {
            return Decision.ALLOWED;
        }
        if (isForbiddenToAnonymous(request)) {
            return Decision.DENIED;
        }
        if (needsObjectTags(request, bucket)) {
            return Decision.OBJECT_NEEDED;
        }
        Effect effect = evaluateUserPolicies(request).combine(evaluateBucketPolicy(request, bucket));
        if (effect != Effect.NO_MATCH) {
            return effect == Effect.ALLOW ? Decision.ALLOWED : Decision.DENIED;
        }
        if (isGrantedOnBucket(request, bucket)) {
            return Decision.ALLOWED;
        }
        return bucket.hasAcls() && OBJECT_ACL_PERMISSIONS.containsKey(request.action())
                ? Decision.OBJECT_NEEDED
                : Decision.DENIED;
    }

    /**
     * Evaluates an action on an object. An empty {@code object} means that the object does not exist. Never returns
     * OBJECT_NEEDED.
     */
    public static Decision evaluate(AccessRequest request, BucketAccess bucket, Optional<ObjectAccess> object) {
        if (request.caller().isRoot()) {
            return Decision.ALLOWED;
        }
        RequestContext.Builder context = request.context().toBuilder();
        object.ifPresent(
                known -> known.tags().forEach((key, value) -> context.put("s3:ExistingObjectTag/" + key, value)));
        AccessRequest complete = request.with(request.action(), request.resource(), context.build());
        Effect effect = evaluateUserPolicies(complete).combine(evaluateBucketPolicy(complete, bucket));
        if (effect != Effect.NO_MATCH) {
            return effect == Effect.ALLOW ? Decision.ALLOWED : Decision.DENIED;
        }
        boolean granted = isGrantedOnBucket(request, bucket)
                || object.filter(known -> isGrantedOnObject(request, bucket, known))
                        .isPresent();
        return granted ? Decision.ALLOWED : Decision.DENIED;
    }

    /**
     * Public access covers only a bucket's contents. Anonymous requests can never change the bucket's settings or read
     * its policy, regardless of the policy or ACL.
     */
    private static boolean isForbiddenToAnonymous(AccessRequest request) {
        return request.caller().isAnonymous()
                && (Actions.changesBucket(request.action()) || Actions.isPolicyAction(request.action()));
    }

    private static boolean needsObjectTags(AccessRequest request, BucketAccess bucket) {
        boolean isObjectResource = request.resource()
                .startsWith(AccessRequest.objectArn(bucket.name().value(), ""));
        return isObjectResource && anyPolicy(request.caller(), bucket, Policy::usesObjectTags);
    }

    private static boolean anyPolicy(Caller caller, BucketAccess bucket, Predicate<Policy> test) {
        return bucket.policy().filter(test).isPresent()
                || caller.policies().stream().anyMatch(test);
    }

    private static Effect evaluateUserPolicies(AccessRequest request) {
        Effect effect = Effect.NO_MATCH;
        for (Policy policy : request.caller().policies()) {
            effect = effect.combine(policy.evaluate(request));
        }
        return effect;
    }

    private static Effect evaluateBucketPolicy(AccessRequest request, BucketAccess bucket) {
        if (bucket.policy().isEmpty()) {
            return Effect.NO_MATCH;
        }
        Effect effect = bucket.policy().get().evaluate(request);
        boolean restricted = bucket.blockOrNone().restrictPublicBuckets()
                && bucket.policy().get().isPublic()
                && !bucket.isOwnedBy(request.caller());
        return effect == Effect.ALLOW && restricted ? Effect.NO_MATCH : effect;
    }

    /** As in S3, WRITE in a bucket's ACL also allows setting the ACL, tags and lock of the object being written. */
    private static boolean isGrantedOnBucket(AccessRequest request, BucketAccess bucket) {
        Permission required = request.partOfWrite() ? Permission.WRITE : BUCKET_ACL_PERMISSIONS.get(request.action());
        return required != null
                && bucket.hasAcls()
                && isGranted(request.caller(), required, bucket.acl().grants(bucket.owner(), bucket.owner()), bucket);
    }

    private static boolean isGrantedOnObject(AccessRequest request, BucketAccess bucket, ObjectAccess object) {
        Permission required = OBJECT_ACL_PERMISSIONS.get(request.action());
        return required != null
                && bucket.hasAcls()
                && isGranted(request.caller(), required, object.acl().grants(object.owner(), bucket.owner()), bucket);
    }

    private static boolean isGranted(Caller caller, Permission required, List<Grant> grants, BucketAccess bucket) {
        boolean groupGrantsApply = !bucket.blockOrNone().ignorePublicAcls();
        return grants.stream()
                .anyMatch(grant -> grant.permission().includes(required)
                        && grant.grantee().includes(caller)
                        && (groupGrantsApply || !(grant.grantee() instanceof Group)));
    }
}
