package flare.s3.web;

import flare.http.GuardHeaders;
import flare.http.RawTarget;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.Origin;
import flare.model.PercentCode;
import flare.s3.wire.RequestContent;
import flare.s3.wire.RequestInfo;
import java.time.Instant;

/**
 * A GET or HEAD request to a website.
 *
 * @param key the decoded path without its leading slash, which is empty for the home page
 * @param query the query as it was sent. It belongs to the site's scripts, so it is never parsed.
 */
public record PageRequest(
        BucketName bucket,
        String key,
        String query,
        RequestInfo info,
        Origin origin,
        Instant arrived,
        RequestContent content) {

    /** Throws INVALID_URI if the path cannot be decoded. */
    public static PageRequest of(
            BucketName bucket, RequestInfo info, Origin origin, Instant arrived, RequestContent content) {
        String[] pathAndQuery = info.target().split("\\?", 2);
        String key = PercentCode.decodePath(RawTarget.parse(pathAndQuery[0]).rawPath())
                .substring(1);
        String query = pathAndQuery.length > 1 ? pathAndQuery[1] : "";
        return new PageRequest(bucket, key, query, info, origin, arrived, content);
    }

    boolean isDirectory() {
        return key.isEmpty() || key.endsWith("/");
    }

    String protocol() {
        return origin.secure() ? "https" : "http";
    }

    /** Throws INVALID_REQUEST unless the port is a number, because {@code site:@other} names another host in a URL. */
    String host() {
        String host = info.headers().first(GuardHeaders.HOST).orElseThrow();
        if (!host.matches("[^:]+(:[0-9]*)?")) {
            throw new FlareException(Fault.INVALID_REQUEST, "The port in the Host header must be a number");
        }
        return host;
    }
}
