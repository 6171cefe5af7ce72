package flare.s3.op;

import flare.http.RawTarget;
import flare.model.BucketRef;
import flare.model.FlareException;
import flare.model.ObjectKey;
import flare.object.ObjectService.ListRequest;
import flare.s3.wire.S3Errors;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The parameters of ListObjects and ListObjectsV2.
 *
 * @param startAfter {@code start-after}, or {@code marker} in version 1; may be empty
 * @param token the continuation token as the client sent it
 */
public record ListQuery(
        Version version,
        BucketRef bucket,
        String prefix,
        String delimiter,
        String startAfter,
        Optional<String> token,
        int maxKeys,
        boolean urlEncoded,
        boolean withOwner) {

    public enum Version {
        V1,
        V2
    }

    static ListQuery parse(Version version, BucketRef bucket, RawTarget target, int maxListPage) {
        boolean first = version == Version.V1;
        if (!first && !target.parameter("list-type").orElse("").equals("2")) {
            throw FlareException.ofArgument(
                    "list-type", target.parameter("list-type").orElse(""), "list-type must be 2");
        }
        ListQuery query = new ListQuery(
                version,
                bucket,
                bounded("prefix", target),
                bounded("delimiter", target),
                bounded(first ? "marker" : "start-after", target),
                first ? Optional.empty() : target.parameter("continuation-token"),
                PageSizes.parse("max-keys", target.parameter("max-keys"), maxListPage),
                urlEncoded(target),
                first
                        || target.parameter("fetch-owner")
                                .filter(value -> value.equals("true"))
                                .isPresent());
        query.after();
        return query;
    }

    ListRequest request() {
        return new ListRequest(bucket, utf8(prefix), utf8(delimiter), after(), maxKeys);
    }

    /** Returns the continuation token that resumes this listing after {@code next}. */
    String tokenFor(byte[] next) {
        return ContinuationToken.encode(next, scope());
    }

    private byte[] after() {
        // As in S3, an empty token starts at the beginning.
        return token.filter(given -> !given.isEmpty())
                .map(given -> ContinuationToken.decode(given, scope()))
                .orElseGet(() -> utf8(startAfter));
    }

    /** Returns the scope that ties a continuation token to the bucket, prefix and delimiter of this listing. */
    private String scope() {
        return bucket + "\0" + prefix + "\0" + delimiter;
    }

    static String bounded(String name, RawTarget target) {
        String value = target.parameter(name).orElse("");
        if (utf8(value).length > ObjectKey.MAX_BYTES) {
            throw FlareException.ofArgument(
                    name, value, name + " must be at most " + ObjectKey.MAX_BYTES + " bytes long");
        }
        return value;
    }

    static boolean urlEncoded(RawTarget target) {
        Optional<String> type = target.parameter("encoding-type");
        if (type.isPresent() && !type.get().equals("url")) {
            throw S3Errors.invalid("encoding-type", type.get(), "url");
        }
        return type.isPresent();
    }

    static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
