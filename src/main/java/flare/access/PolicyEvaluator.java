package flare.access;

import flare.access.Grantee.Group;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Makes every access decision. Root is always allowed. For other callers, a matching Deny in a user or bucket policy
 * wins, then a matching Allow, then ACL grants. Everything else is denied, even for the bucket's owner.
 */
public final class PolicyEvaluator {

    /**
     * The permission to view and change the server itself through the console. It is not an S3 action, so an Allow must
     * name it explicitly: a wildcard policy that predates this action must not grant it.
     */
    public static final String ADMINISTER = "flare:Administer";

    /** The permission in a bucket's ACL that each action requires. */
    private static final Map<String, Permission> ON_BUCKET = Map.of(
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
    private static final Map<String, Permission> ON_OBJECT = Map.of(
            "s3:GetObject", Permission.READ,
            "s3:GetObjectVersion", Permission.READ,
            "s3:GetObjectAcl", Permission.READ_ACP,
            "s3:GetObjectVersionAcl", Permission.READ_ACP,
            "s3:PutObjectAcl", Permission.WRITE_ACP,
            "s3:PutObjectVersionAcl", Permission.WRITE_ACP);

    public enum Verdict {
        ALLOWED,
        DENIED,
        /** The decision depends on the object's tags or ACL. Evaluate again with the object. */
        OBJECT_NEEDED
    }

    private PolicyEvaluator() {}

    /** Evaluates an action that involves no existing bucket, such as ListBuckets or CreateBucket. */
    public static Verdict of(AccessRequest question) {
        if (question.caller().isRoot()) {
            return Verdict.ALLOWED;
        }
        return ofPolicies(question) == Effect.ALLOW ? Verdict.ALLOWED : Verdict.DENIED;
    }

    /** Returns true if a Deny statement in one of the caller's own policies applies. */
    public static boolean isDeniedByUserPolicy(AccessRequest question) {
        return ofPolicies(question) == Effect.DENY;
    }

    /** Returns true if a Deny statement in the bucket's policy applies. */
    public static boolean isDeniedByBucketPolicy(AccessRequest question, BucketAccess bucket) {
        return ofPolicy(question, bucket) == Effect.DENY;
    }

    /** Returns true if a policy may depend on the settings that an object is written with. */
    public static boolean dependsOnWriteSettings(Caller caller, BucketAccess bucket) {
        return anyPolicy(caller, bucket, policy -> policy.uses(ConditionKey::isOfWriteSetting));
    }

    /** Returns true if one of the user's own policies allows the action on some resource, under some condition. */
    public static boolean isEverAllowed(Caller user, String action) {
        return user.policies().stream().anyMatch(policy -> policy.hasAllowFor(action));
    }

    /**
     * Returns an example of each {@code s3:prefix} that the user's own policies name for the request's action and
     * resource.
     */
    public static Stream<String> namedPrefixes(Caller user, AccessRequest question) {
        ConditionKey prefix = new ConditionKey("s3:prefix");
        return user.policies().stream().flatMap(policy -> policy.examples(question, prefix));
    }

    /** Evaluates an action on a bucket, or on an object without reading that object. */
    public static Verdict of(AccessRequest question, BucketAccess bucket) {
        if (question.caller().isRoot()) {
            return Verdict.ALLOWED;
        }
        if (isForKnownCallersOnly(question)) {
            return Verdict.DENIED;
        }
        if (asksForTags(question, bucket)) {
            return Verdict.OBJECT_NEEDED;
        }
        Effect effect = ofPolicies(question).and(ofPolicy(question, bucket));
        if (effect != Effect.NOTHING) {
            return effect == Effect.ALLOW ? Verdict.ALLOWED : Verdict.DENIED;
        }
        if (isGrantedOnBucket(question, bucket)) {
            return Verdict.ALLOWED;
        }
        return bucket.hasAcls() && ON_OBJECT.containsKey(question.action()) ? Verdict.OBJECT_NEEDED : Verdict.DENIED;
    }

    /**
     * Evaluates an action on an object. Never returns OBJECT_NEEDED.
     *
     * @param object empty if the object does not exist
     */
    public static Verdict of(AccessRequest question, BucketAccess bucket, Optional<ObjectAccess> object) {
        if (question.caller().isRoot()) {
            return Verdict.ALLOWED;
        }
        RequestContext.Builder facts = question.facts().more();
        object.ifPresent(
                known -> known.tags().forEach((key, value) -> facts.put("s3:ExistingObjectTag/" + key, value)));
        AccessRequest complete = question.with(question.action(), question.resource(), facts.build());
        Effect effect = ofPolicies(complete).and(ofPolicy(complete, bucket));
        if (effect != Effect.NOTHING) {
            return effect == Effect.ALLOW ? Verdict.ALLOWED : Verdict.DENIED;
        }
        boolean granted = isGrantedOnBucket(question, bucket)
                || object.filter(known -> isGrantedOnObject(question, bucket, known))
                        .isPresent();
        return granted ? Verdict.ALLOWED : Verdict.DENIED;
    }

    /**
     * Public access covers only a bucket's contents. Anonymous requests can never change the bucket's settings or read
     * its policy, regardless of the policy or ACL.
     */
    private static boolean isForKnownCallersOnly(AccessRequest question) {
        return question.caller().isAnonymous()
                && (Actions.changesBucket(question.action()) || Actions.isOnPolicy(question.action()));
    }

    private static boolean asksForTags(AccessRequest question, BucketAccess bucket) {
        boolean isOfObject = question.resource()
                .startsWith(AccessRequest.object(bucket.name().value(), ""));
        return isOfObject && anyPolicy(question.caller(), bucket, Policy::asksForTags);
    }

    private static boolean anyPolicy(Caller caller, BucketAccess bucket, Predicate<Policy> test) {
        return bucket.policy().filter(test).isPresent()
                || caller.policies().stream().anyMatch(test);
    }

    private static Effect ofPolicies(AccessRequest question) {
        Effect effect = Effect.NOTHING;
        for (Policy policy : question.caller().policies()) {
            effect = effect.and(policy.of(question));
        }
        return effect;
    }

    private static Effect ofPolicy(AccessRequest question, BucketAccess bucket) {
        if (bucket.policy().isEmpty()) {
            return Effect.NOTHING;
        }
        Effect effect = bucket.policy().get().of(question);
        boolean restricted = bucket.blockOrNone().restricted()
                && bucket.policy().get().isPublic()
                && !bucket.isOwnedBy(question.caller());
        return effect == Effect.ALLOW && restricted ? Effect.NOTHING : effect;
    }

    /** As in S3, WRITE in a bucket's ACL also allows setting the ACL, tags and lock of the object being written. */
    private static boolean isGrantedOnBucket(AccessRequest question, BucketAccess bucket) {
        Permission wanted = question.comesWithWrite() ? Permission.WRITE : ON_BUCKET.get(question.action());
        return wanted != null
                && bucket.hasAcls()
                && isGranted(question.caller(), wanted, bucket.acl().grants(bucket.owner(), bucket.owner()), bucket);
    }

    private static boolean isGrantedOnObject(AccessRequest question, BucketAccess bucket, ObjectAccess object) {
        Permission wanted = ON_OBJECT.get(question.action());
        return wanted != null
                && bucket.hasAcls()
                && isGranted(question.caller(), wanted, object.acl().grants(object.owner(), bucket.owner()), bucket);
    }

    private static boolean isGranted(Caller caller, Permission wanted, List<Grant> grants, BucketAccess bucket) {
        boolean groupsCount = !bucket.blockOrNone().ignoredAcls();
        return grants.stream()
                .anyMatch(grant -> grant.permission().includes(wanted)
                        && grant.grantee().is(caller)
                        && (groupsCount || !(grant.grantee() instanceof Group)));
    }
}
