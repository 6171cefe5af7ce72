package flare.config.ldap;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a directory server.
 *
 * @param isLdaps true if the connection begins with TLS, and false for an {@code ldap://} URL
 */
public record LdapServer(String host, int port, boolean isLdaps) {

    private static final Pattern URL =
            Pattern.compile("(?i)(?:(ldaps?)://)?([\\w.-]+|\\[[0-9a-f:.]+])(?::([0-9]{1,5}))?/?");

    /** An address without a scheme uses TLS. Throws {@link IllegalArgumentException} for an invalid address. */
    public static LdapServer parse(String text) {
        Matcher parts = URL.matcher(text.strip());
        boolean isValid = parts.matches();
        boolean isLdaps = !isValid || !"ldap".equalsIgnoreCase(parts.group(1));
        int port = isValid && parts.group(3) != null ? Integer.parseInt(parts.group(3)) : isLdaps ? 636 : 389;
        if (!isValid || port < 1 || port > 65_535) {
            // The value is omitted, because it may contain a password.
            throw new IllegalArgumentException(
                    "url is not allowed: expected ldaps://HOST[:PORT] or ldap://HOST[:PORT], without a user or a DN");
        }
        return new LdapServer(parts.group(2).replaceAll("[\\[\\]]", ""), port, isLdaps);
    }

    @Override
    public String toString() {
        return (isLdaps ? "ldaps://" : "ldap://") + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
