package flare.access;

import flare.access.Grantee.Group;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The one place where it is decided. Root may. Else a Deny that applies, of a user's policies or of the bucket's, decides;
 * then an Allow of either; then what ACLs grant. Nothing is allowed by itself, to a bucket's owner either.
 */
public final class PolicyEvaluator {

    /**
     * To see and change the server itself, by the console. S3 has no such action: who was allowed everything before it was there is
     * not allowed this one, so an Allow counts only if it names it.
     */
    public static final String ADMINISTER = "flare:Administer";

    /** What each permission of a bucket's ACL lets do. */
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

    /** What each permission of an object's ACL lets do. */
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
        /** It hangs on the object: ask again with it. */
        OBJECT_NEEDED
    }

    private PolicyEvaluator() {}

    /** Of what concerns no bucket that is there: listing all of them, making one. */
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

    /** Returns true if one of the caller's own policies allows the action on some resource, under some condition. */
    public static boolean isEverAllowed(Caller user, String action) {
        return user.policies().stream().anyMatch(policy -> policy.hasAllowFor(action));
    }

    /** Returns an example of each {@code s3:prefix} that the user's own policies name for the question's action and resource. */
    public static Stream<String> namedPrefixes(Caller user, AccessRequest question) {
        ConditionKey prefix = new ConditionKey("s3:prefix");
        return user.policies().stream().flatMap(policy -> policy.examples(question, prefix));
    }

    /** Of a bucket, or of what is in it whatever that is. */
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
     * Of an object. ALLOWED or DENIED.
     *
     * @param object empty: there is none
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
     * What is open to all is what is in a bucket. The bucket itself (its policy, ACL, versioning and all other settings) is changed
     * by signed requests only, whatever its policy or ACL says.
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

    /** A bucket's ACL knows no finer right than WRITE: whoever has it says what an object is written with, as in S3. */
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
