package flare.telemetry;

import java.util.regex.Pattern;

/** Removes the credentials of URLs that are a part of other logged text, such as an object key. */
public final class EmbeddedSecrets {

    /** Matches a credential in a URL that a client has encoded once too often, and so made part of a key. */
    private static final Pattern PARAMETER = Pattern.compile(
            "((?:[?&;]|%3F|%26)(?:X-Amz-)?(?:Signature|Security-Token|(?:Copy-Source-)?Server-Side-Encryption-Customer-Key)"
                    + "(?:=|%3D))[^&]*",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern URL_PASSWORD = Pattern.compile("(://[^/:@]*+:)[^/@]*+@");

    private EmbeddedSecrets() {}

    public static String redact(String text) {
        String safe = text;
        if (safe.indexOf('=') >= 0 || safe.indexOf('%') >= 0) {
            safe = PARAMETER.matcher(safe).replaceAll("$1-");
        }
        return safe.indexOf('@') >= 0 ? URL_PASSWORD.matcher(safe).replaceAll("$1-@") : safe;
    }
}
