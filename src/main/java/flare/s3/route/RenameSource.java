package flare.s3.route;

import flare.http.Headers;
import flare.model.BucketName;
import flare.model.FlareException;
import flare.model.ObjectKey;
import flare.model.PercentCode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The parsed {@code x-amz-rename-source} header. Clients send the key with or without the bucket and a leading slash.
 *
 * @param otherMeanings the keys that the client may have meant instead
 */
public record RenameSource(ObjectKey key, List<String> otherMeanings) {
    public static final String HEADER = "x-amz-rename-source";
    public static final String TOKEN = "x-amz-client-token";

    static final Set<String> HEADERS = Set.of(
            HEADER,
            HEADER + "-if-match",
            HEADER + "-if-none-match",
            HEADER + "-if-modified-since",
            HEADER + "-if-unmodified-since");

    public static RenameSource parse(Headers headers, BucketName bucket) {
        String sent = headers.first(HEADER).orElse("");
        // Mountpoint sends the bare key without encoding it.
        if (!sent.isEmpty() && headers.first("user-agent").orElse("").contains("mountpoint-s3")) {
            return new RenameSource(ObjectKey.of(sent), List.of());
        }
        String text = decode(sent);
        String full = "/" + bucket + "/";
        String prefix = Stream.of(full, bucket + "/", "/")
                .filter(text::startsWith)
                .findFirst()
                .orElse("");
        String key = text.substring(prefix.length());
        if (key.isEmpty()) {
            throw FlareException.ofArgument(
                    HEADER, sent, HEADER + " must have the form /bucket/key and be URL-encoded");
        }
        Stream<String> withPrefix = prefix.equals(full) ? Stream.empty() : Stream.of(text, sent);
        // Encoders for queries write a space as a plus sign.
        String spaced = decode(sent.replace("+", "%20"));
        Stream<String> withSpaces = text.equals(decode(sent.replace("+", "%2B")))
                ? Stream.of(spaced.substring(prefix.length()))
                : Stream.empty();
        return new RenameSource(
                ObjectKey.of(key),
                Stream.concat(withPrefix, withSpaces)
                        .distinct()
                        .filter(other -> !other.equals(key))
                        .filter(other -> other.getBytes(StandardCharsets.UTF_8).length <= ObjectKey.MAX_BYTES)
                        .toList());
    }

    /** Returns a value that is not URL-encoded as it is, because boto3 leaves the encoding to the application. */
    private static String decode(String sent) {
        try {
            return PercentCode.decodePath(sent);
        } catch (FlareException notEncoded) {
            return sent;
        }
    }
}
