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
     * Returns a URL presigned with the login's credentials. It works only while they are valid, and has no more
     * permissions than they do. On an open server the URL is unsigned.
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
     * Encodes the slashes of a key with a {@code .} or {@code ..} segment, because browsers resolve such segments even
     * if the dots are encoded.
     */
    private static String path(String key) {
        String path = PercentCode.encodePath(key);
        boolean hasDotSegment =
                Arrays.stream(key.split("/", -1)).anyMatch(part -> part.equals(".") || part.equals(".."));
        return hasDotSegment ? path.replace("/", "%2F") : path;
    }

    /** Omits the scheme's default port, as browsers do. */
    private static String authority(URI server) {
        int defaultPort = server.getScheme().equals("https") ? 443 : 80;
        String host = server.getHost();
        return server.getPort() < 0 || server.getPort() == defaultPort ? host : host + ":" + server.getPort();
    }
}
