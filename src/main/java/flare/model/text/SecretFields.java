package flare.model.text;

import java.util.List;
import java.util.Locale;

/** The S3 headers, query parameters and form fields whose values must never appear in an error response. */
public final class SecretFields {

    /** The placeholder that is shown instead of a secret value. */
    public static final String REDACTED = "REDACTED";

    private static final List<String> NAMES = List.of(
            "x-amz-security-token",
            "x-amz-s3session-token",
            "webidentitytoken",
            "ldappassword",
            "x-amz-server-side-encryption-customer-key",
            "x-amz-copy-source-server-side-encryption-customer-key");

    private SecretFields() {}

    /** Returns true if the field holds a session token, a password or an SSE-C key. The name is case-insensitive. */
    public static boolean isSecret(String name) {
        return NAMES.contains(name.toLowerCase(Locale.ROOT));
    }

    /** Returns true if the text names a secret field, and so may contain its value. */
    public static boolean areMentionedIn(String text) {
        return NAMES.stream().anyMatch(text.toLowerCase(Locale.ROOT)::contains);
    }
}
