package flare.auth.policy;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A key that conditions and policy variables can refer to. Policies with unknown keys are rejected, because a Deny that
 * depends on such a key would never apply.
 *
 * @param text the key in lower case, except for a tag name after the slash
 */
record ConditionKey(String text) {

    private static final String EXISTING_TAG = "s3:existingobjecttag/";
    private static final String REQUEST_TAG = "s3:requestobjecttag/";

    private static final Set<String> KNOWN = Set.of(
            "s3:prefix",
            "s3:delimiter",
            "s3:max-keys",
            "s3:versionid",
            "s3:authtype",
            "s3:signatureage",
            "s3:signatureversion",
            "s3:tlsversion",
            "s3:if-match",
            "s3:if-none-match",
            "s3:objectcreationoperation",
            "s3:resourceaccount",
            "s3:requestobjecttagkeys",
            "s3:object-lock-mode",
            "s3:object-lock-retain-until-date",
            "s3:object-lock-remaining-retention-days",
            "s3:object-lock-legal-hold",
            "s3:x-amz-acl",
            "s3:x-amz-grant-read",
            "s3:x-amz-grant-write",
            "s3:x-amz-grant-read-acp",
            "s3:x-amz-grant-write-acp",
            "s3:x-amz-grant-full-control",
            "s3:x-amz-object-ownership",
            "s3:x-amz-copy-source",
            "s3:x-amz-metadata-directive",
            "s3:x-amz-content-sha256",
            "s3:x-amz-storage-class",
            "s3:x-amz-website-redirect-location",
            "s3:x-amz-server-side-encryption",
            "s3:x-amz-server-side-encryption-aws-kms-key-id",
            "s3:x-amz-server-side-encryption-customer-algorithm",
            "aws:sourceip",
            "aws:referer",
            "aws:useragent",
            "aws:securetransport",
            "aws:currenttime",
            "aws:epochtime",
            "aws:username",
            "aws:userid",
            "aws:principaltype",
            "aws:principalaccount",
            "aws:principalarn",
            "aws:principalisawsservice",
            "aws:viaawsservice",
            "aws:resourceaccount",
            "flare:allowedbyuserpolicy",
            "jwt:sub",
            "jwt:preferred_username",
            "jwt:email",
            "ldap:username",
            "ldap:user",
            "ldap:groups");

    /** The valid values of the condition keys that S3 restricts to a fixed set of values. */
    private static final Map<String, List<String>> VALUES = Map.of(
            "s3:object-lock-mode", List.of("GOVERNANCE", "COMPLIANCE"),
            "s3:object-lock-legal-hold", List.of("ON", "OFF"),
            "s3:x-amz-metadata-directive", List.of("COPY", "REPLACE"),
            "s3:x-amz-server-side-encryption", List.of("AES256", "aws:kms", "aws:kms:dsse"),
            "s3:x-amz-server-side-encryption-customer-algorithm", List.of("AES256"),
            "s3:x-amz-acl",
                    List.of(
                            "private",
                            "public-read",
                            "public-read-write",
                            "authenticated-read",
                            "aws-exec-read",
                            "bucket-owner-read",
                            "bucket-owner-full-control",
                            "log-delivery-write"));

    static Optional<ConditionKey> parse(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        if (KNOWN.contains(lower)) {
            return Optional.of(new ConditionKey(lower));
        }
        for (String tags : List.of(EXISTING_TAG, REQUEST_TAG)) {
            if (lower.startsWith(tags) && lower.length() > tags.length()) {
                return Optional.of(new ConditionKey(tags + name.substring(tags.length())));
            }
        }
        return Optional.empty();
    }

    boolean isExistingObjectTag() {
        return text.startsWith(EXISTING_TAG);
    }

    /** Returns true if the key may refer to a setting of a new object, such as its encryption, ACL, lock or tags. */
    boolean isWriteSetting() {
        return text.startsWith("s3:x-amz-")
                || text.startsWith("s3:object-lock-")
                || text.startsWith("s3:requestobjecttag");
    }

    /** Returns all values that the key can have, or an empty list if they cannot be enumerated. */
    List<String> possibleValues() {
        return VALUES.getOrDefault(text, List.of());
    }

    boolean isGrantList() {
        return text.startsWith("s3:x-amz-grant-");
    }

    @Override
    public String toString() {
        return text;
    }
}
