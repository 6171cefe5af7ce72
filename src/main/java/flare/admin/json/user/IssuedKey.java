package flare.admin.json.user;

import com.fasterxml.jackson.annotation.JsonInclude;
import flare.telemetry.audit.AuditEntry;
import flare.telemetry.audit.AuditField;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Newly created credentials. This is the only response that contains the secret key. Both keys are null for a user who
 * was created without a key.
 *
 * @param warnings warnings about the key's limit
 */
public record IssuedKey(
        String user,
        String id,
        @Nullable String accessKey,
        @Nullable String secretKey,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String expires,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {

    public IssuedKey {
        warnings = warnings == null ? List.of() : List.copyOf(warnings);
    }

    @Override
    public String toString() {
        return "IssuedKey[user=" + user + ", accessKey=" + accessKey + "]";
    }

    /** Adds the access key to the audit entry of the request that created it, and returns this key. */
    public IssuedKey recordIn(AuditEntry audit) {
        audit.set(AuditField.ISSUED_ACCESS_KEY, Objects.requireNonNullElse(accessKey, ""));
        return this;
    }
}
