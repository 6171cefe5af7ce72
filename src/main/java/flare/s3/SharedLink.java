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

/** An object that is to be read by whoever has its link. */
public record SharedLink(BucketName bucket, ObjectKey key, Optional<VersionId> version) {

    /**
     * The link, signed with the login's key pair: it is good as long as that pair is, and may no more. An open server needs no
     * signature.
     *
     * @param server scheme, host and port that others reach the object port by: they are signed, too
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

    /** Browsers take {@code .} and {@code ..} between slashes for steps, encoded or not: such a key goes as one part. */
    private static String path(String key) {
        String path = PercentCode.encodePath(key);
        boolean stepped = Arrays.stream(key.split("/", -1)).anyMatch(part -> part.equals(".") || part.equals(".."));
        return stepped ? path.replace("/", "%2F") : path;
    }

    /** As a browser sends it: without the scheme's own port. */
    private static String authority(URI server) {
        int own = server.getScheme().equals("https") ? 443 : 80;
        String host = server.getHost();
        return server.getPort() < 0 || server.getPort() == own ? host : host + ":" + server.getPort();
    }
}
