package flare.admin.console;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response of {@code /console/me}, which describes the current user and the server.
 *
 * @param login {@code open} on a server without credentials, {@code oidc} or {@code ldap} after such a login, otherwise
 *     {@code key}
 * @param accessKey the value for the header X-Flare-Console, which is the user's id after a login through a provider
 * @param viewOnly true if the login is limited to the admin calls in {@link ViewCalls}
 * @param ownKeys true if the user may manage their own access keys
 * @param publicUrl the public URL of the S3 endpoint, or null if it is not configured
 * @param features the supported bucket settings and console features
 */
record Me(
        String login,
        String name,
        String accessKey,
        boolean administrator,
        boolean viewOnly,
        boolean ownKeys,
        String version,
        @Nullable String publicUrl,
        List<String> features,
        String cluster) {}
