package flare.s3;

import flare.iam.Login;
import flare.model.BucketName;
import flare.model.ObjectKey;
import flare.model.PercentCode;
import flare.model.VersionId;
import flare.sigv4.WireRequest;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A link that lets anyone download one object. */
public record SharedLink(BucketName bucket, ObjectKey key, Optional<VersionId> version) {

    /**
     * Returns a URL that is presigned with the login's credentials. The URL has the permissions of these credentials
     * and stops working when they are revoked. On a server without credentials, the URL is unsigned.
     *
     * @param server the public scheme, host and port of the S3 endpoint; the signature covers host and port
     */
    public String signedBy(Login login, URI server, String region, Instant now, Duration validFor) {
        String path = "/" + bucket + "/" + path(key.text());
        String query = version.map(id -> "versionId=" + id).orElse("");
        String root = server.getScheme() + "://" + authority(server);
        return login.signer(region)
                .map(signer -> signer.presign(
                        new WireRequest("GET", path, query, Map.of("host", List.of(authority(server)))), now, validFor))
                .map(signed -> root + path + "?" + signed.rawQuery())
                .orElse(root + path + (query.isEmpty() ? "" : "?" + query));
    }

    /**
     * Encodes a key as a URL path. If the key has a {@code .} or {@code ..} segment, its slashes are encoded too,
     * because browsers resolve such segments even if the dots are encoded.
     */
    private static String path(String key) {
        String path = PercentCode.encodePath(key);
        boolean hasDotSegment =
                Arrays.stream(key.split("/", -1)).anyMatch(part -> part.equals(".") || part.equals(".."));
        return hasDotSegment ? path.replace("/", "%2F") : path;
    }

    /** Returns the host and port. Like a browser, omits the port if it is the default for the scheme. */
    private static String authority(URI server) {
        int defaultPort = server.getScheme().equals("https") ? 443 : 80;
        String host = server.getHost();
        return server.getPort() < 0 || server.getPort() == defaultPort ? host : host + ":" + server.getPort();
    }
}
