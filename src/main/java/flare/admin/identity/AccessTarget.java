package flare.admin.identity;

import flare.auth.policy.AccessRequest;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectKey;
import java.util.Optional;
import java.util.Set;

/**
 * The action and the resource of an access question, in the form in which a real request would present them.
 *
 * @param prefix the prefix of a listing, or empty for other actions
 */
record AccessTarget(String action, Optional<BucketName> bucket, Optional<ObjectKey> key, Optional<String> prefix) {

    private static final Set<String> LISTINGS =
            Set.of("s3:ListBucket", "s3:ListBucketVersions", "s3:ListBucketMultipartUploads");

    /** @param resource {@code BUCKET}, {@code BUCKET/KEY} or, for a listing, {@code BUCKET/PREFIX}; also as an ARN or URL */
    static AccessTarget parse(String writtenAction, String resource) {
        String name = writtenAction.strip();
        String action = AccessRequest.actionNamed(name.contains(":") ? name : "s3:" + name)
                .orElseThrow(() -> invalid("Unknown action '" + writtenAction
                        + "'. Name one action as in a policy, such as s3:GetObject or s3:ListBucket"));
        if (!action.startsWith("s3:") || action.equals("s3:ListAllMyBuckets")) {
            return new AccessTarget(action, Optional.empty(), Optional.empty(), Optional.empty());
        }
        String[] parts = resource.replaceFirst("^(arn:aws:s3:::|s3://|/)", "").split("/", 2);
        String rest = parts.length > 1 ? parts[1] : "";
        boolean needsKey = AccessRequest.appliesToObjects(action);
        boolean isListing = LISTINGS.contains(action);
        if (parts[0].isEmpty() || (!isListing && needsKey == rest.isEmpty())) {
            throw invalid(action + " applies to "
                    + (needsKey
                            ? "an object. Give the resource as BUCKET/KEY"
                            : "a bucket. Give the resource as BUCKET"));
        }
        return new AccessTarget(
                action,
                Optional.of(new BucketName(parts[0])),
                needsKey ? Optional.of(ObjectKey.of(rest)) : Optional.empty(),
                isListing ? Optional.of(rest) : Optional.empty());
    }

    /** Returns true if the policy, the ACL and the owner of an existing bucket take part in the decision. */
    boolean needsBucket() {
        return bucket.isPresent() && !action.equals("s3:CreateBucket");
    }

    String arn() {
        return bucket.map(name -> key.map(object -> AccessRequest.objectArn(name.value(), object.text()))
                        .orElse(AccessRequest.bucketArn(name.value())))
                .orElse(AccessRequest.ALL_RESOURCES);
    }

    private static FlareException invalid(String message) {
        return new FlareException(Fault.INVALID_ARGUMENT, message);
    }
}
