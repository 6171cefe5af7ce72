package flare.admin.userimport;

import com.fasterxml.jackson.databind.JsonNode;
import flare.admin.minio.ImportedNames;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.GroupInfo;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import flare.util.Hashes;
import java.util.regex.Pattern;

/**
 * The marks by which a later import recognizes the identities that it has created. They are stored in the metadata, so
 * their forms must not change (decision 0076).
 *
 * @param source the label of the MinIO server
 */
record Marks(String source) {

    static final String DEFAULT_SOURCE = "minio";

    private static final Pattern LABEL = Pattern.compile("[a-z0-9][a-z0-9-]{0,31}");
    private static final String KEY_SUFFIX = "(imported)";
    private static final int MAX_KEY_NAME_CODE_POINTS = 56;
    private static final int POLICY_HASH_DIGITS = 16;

    Marks {
        if (!LABEL.matcher(source).matches()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "Invalid source '" + Report.printable(source) + "': use 1 to 32 lower-case letters, digits and -");
        }
    }

    CanonicalId userId(UserName name) {
        return new CanonicalId(Hashes.sha256Hex(importedFrom() + "/user/" + name));
    }

    /** Returns the id of the user that holds the service accounts of MinIO's root. */
    CanonicalId rootKeysId() {
        return new CanonicalId(Hashes.sha256Hex(importedFrom() + "/root"));
    }

    boolean isImported(UserInfo user) {
        return user.id().equals(userId(user.name()));
    }

    /** Returns the policy without permissions that is attached to each imported group. */
    PolicyName groupMark() {
        return new PolicyName(importedFrom());
    }

    boolean isImported(GroupInfo group) {
        return group.policies().contains(groupMark());
    }

    /** Returns the Id of an imported policy. It includes a hash, which reveals later edits of the statements. */
    String policyId(JsonNode statements) {
        return importedFrom() + ":" + Hashes.sha256Hex(statements.toString()).substring(0, POLICY_HASH_DIGITS);
    }

    boolean isImported(JsonNode policy) {
        return policy.path("Id").asText().startsWith(importedFrom() + ":");
    }

    static String keyName(String nameInMinio) {
        StringBuilder name = new StringBuilder();
        Report.printable(nameInMinio)
                .codePoints()
                .limit(MAX_KEY_NAME_CODE_POINTS)
                .forEach(name::appendCodePoint);
        return (name + " " + KEY_SUFFIX).strip();
    }

    /** Applies only to the keys of an imported user. */
    static boolean isImported(UserKey key) {
        return key.name().filter(name -> name.endsWith(KEY_SUFFIX)).isPresent();
    }

    /** Returns the error for an export that has nothing in common with the previous one. */
    FlareException otherServer(String kind, String example, String remedy) {
        return new FlareException(
                Fault.CONFLICT,
                "The export has none of the " + kind + " that were imported from the source '" + source + "', such as "
                        + example
                        + ". If it comes from another MinIO server, give it another label with --source, or --user-source for 'flare import'."
                        + " Otherwise, " + remedy + " first");
    }

    private String importedFrom() {
        return ImportedNames.MARK_PREFIX + source;
    }
}
