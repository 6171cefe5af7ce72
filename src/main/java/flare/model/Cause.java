package flare.model;

import java.util.Optional;

/**
 * The request that caused a change. Unknown values are empty, and long values are truncated.
 *
 * @param user the caller's name, or empty for an anonymous request
 * @param accessKey the permanent access key behind the request
 * @param address the client's IP address
 * @param operation the name of the S3 operation, such as {@code PutObject}
 * @param announcedVersion the id that the client has already received for the new version
 */
public record Cause(
        String user,
        String accessKey,
        String address,
        String requestId,
        String operation,
        String userAgent,
        Optional<VersionId> announcedVersion) {
    public static final int MAX_LENGTH = 256;

    public Cause {
        user = truncate(user);
        accessKey = truncate(accessKey);
        address = truncate(address);
        requestId = truncate(requestId);
        operation = truncate(operation);
        userAgent = truncate(userAgent);
    }

    public Cause(String user, String address, String requestId, String operation, String userAgent) {
        this(user, "", address, requestId, operation, userAgent, Optional.empty());
    }

    public Cause withAnnouncedVersion(Optional<VersionId> id) {
        return new Cause(user, accessKey, address, requestId, operation, userAgent, id);
    }

    /** Returns the values that a change log needs. */
    public Cause withoutAccessKey() {
        return new Cause(user, "", address, requestId, operation, userAgent, announcedVersion);
    }

    /** Returns the values that a bucket without a change log needs for its history. */
    public Cause withoutRequest() {
        return new Cause(user, accessKey, "", "", "", "", announcedVersion);
    }

    private static String truncate(String text) {
        if (text.length() <= MAX_LENGTH) {
            return text;
        }
        return text.substring(0, Character.isLowSurrogate(text.charAt(MAX_LENGTH)) ? MAX_LENGTH - 1 : MAX_LENGTH);
    }
}
