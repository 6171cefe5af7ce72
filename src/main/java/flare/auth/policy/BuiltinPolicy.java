package flare.auth.policy;

import flare.util.Labels;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;

/** Predefined policies that can be assigned to a user by name. */
public enum BuiltinPolicy {
    /** Full access to every bucket, and administration of nodes, users and settings through the console. */
    ADMIN("""
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": ["s3:*", "flare:Administer"],
             "Resource": "*"}]}
            """),
    /** Allows creating buckets, and gives full access to the user's own buckets. */
    OWNER("""
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "*",
             "Condition": {"StringEquals": {"s3:ResourceAccount": "${aws:PrincipalAccount}"}}}]}
            """),
    /** Full access to every bucket. */
    READWRITE("""
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "*"}]}
            """),
    /** Allows listing and reading every bucket. */
    READONLY("""
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Resource": "*", "Action": [
             "s3:ListAllMyBuckets", "s3:ListBucket", "s3:ListBucketVersions", "s3:GetBucketLocation",
             "s3:GetObject", "s3:GetObjectVersion", "s3:GetObjectAttributes", "s3:GetObjectVersionAttributes",
             "s3:GetObjectTagging", "s3:GetObjectVersionTagging"]}]}
            """),
    /** Allows uploading to every bucket, but not listing or reading. */
    WRITEONLY("""
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Resource": "*", "Action": [
             "s3:PutObject", "s3:AbortMultipartUpload", "s3:ListMultipartUploadParts"]}]}
            """),
    /** Allows users to list, create and remove their own access keys. */
    OWN_KEYS("""
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "flare:ManageOwnKeys",
             "Resource": "*"}]}
            """);

    private final String json;
    private final String label = Labels.of(this);

    BuiltinPolicy(String json) {
        this.json = json;
    }

    public String json() {
        return json;
    }

    /** Returns the name used on the command line. */
    public String label() {
        return label;
    }

    public static Optional<BuiltinPolicy> of(String label) {
        for (BuiltinPolicy policy : values()) {
            if (policy.label().equals(label)) {
                return Optional.of(policy);
            }
        }
        return Optional.empty();
    }

    /** Lists the names of all built-in policies, for use in messages. */
    public static String labels() {
        return Arrays.stream(values()).map(BuiltinPolicy::label).collect(Collectors.joining(", "));
    }
}
