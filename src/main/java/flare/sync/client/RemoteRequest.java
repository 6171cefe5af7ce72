package flare.sync.client;

import flare.model.PercentCode;
import flare.util.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An unsigned S3 request in path style.
 *
 * @param path percent-encoded
 * @param query percent-encoded, without the question mark
 * @param headers ASCII values by lower-case name
 */
public record RemoteRequest(String method, String path, String query, Map<String, String> headers, byte[] body) {

    public static final String MINIO_ADMIN_PATH = "/minio/admin/v3/";

    private static final byte[] EMPTY = new byte[0];

    public static RemoteRequest of(String method, String path) {
        return new RemoteRequest(method, path, "", Map.of(), EMPTY);
    }

    public static RemoteRequest bucket(String method, String bucket) {
        return of(method, "/" + PercentCode.encodeQuery(bucket));
    }

    public static RemoteRequest object(String method, String bucket, String key) {
        return of(method, "/" + PercentCode.encodeQuery(bucket) + "/" + PercentCode.encodePath(key));
    }

    /** Adds a query parameter without a value, such as {@code tagging}. */
    public RemoteRequest subresource(String name) {
        return new RemoteRequest(method, path, query.isEmpty() ? name : query + "&" + name, headers, body);
    }

    public RemoteRequest parameter(String name, String value) {
        return subresource(name + "=" + PercentCode.encodeQuery(value));
    }

    public RemoteRequest header(String name, String value) {
        return headers(Map.of(name, value));
    }

    /** @param hex the hash in hexadecimal, as in an ETag */
    public RemoteRequest contentMd5(String hex) {
        return header(
                "content-md5", Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex)));
    }

    public RemoteRequest headers(Map<String, String> added) {
        Map<String, String> all = new HashMap<>(headers);
        all.putAll(added);
        return new RemoteRequest(method, path, query, all, body);
    }

    /** Sets the body, with the Content-MD5 header that S3 requires for some documents. */
    public RemoteRequest document(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        String md5 = Base64.getEncoder().encodeToString(Hashes.md5().digest(bytes));
        return new RemoteRequest(method, path, query, headers, bytes).header("content-md5", md5);
    }

    public RemoteRequest bytes(byte[] bytes) {
        return new RemoteRequest(method, path, query, headers, bytes);
    }

    /** Returns the percent-encoded name of the bucket, or an empty string if the request is not for a bucket. */
    String bucketName() {
        int end = path.indexOf('/', 1);
        return path.startsWith(MINIO_ADMIN_PATH) ? "" : path.substring(1, end < 0 ? path.length() : end);
    }

    boolean hasKey() {
        String bucket = bucketName();
        return !bucket.isEmpty() && path.length() > bucket.length() + 2;
    }

    /** Returns true if the query has no other parameters than these. */
    boolean hasOnly(Set<String> parameters) {
        return query.isEmpty()
                || Stream.of(query.split("&", -1)).allMatch(pair -> parameters.contains(pair.split("=", 2)[0]));
    }
}
