package flare.model;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The headers and user metadata of an object, stored as the client sent them.
 *
 * @param headers Cache-Control, Content-Disposition, Content-Encoding, Content-Language and Expires, by lower-case name
 * @param userMetadata the {@code x-amz-meta-*} headers, by lower-case name without the prefix
 */
public record ObjectAttributes(
        Optional<String> contentType, Map<String, String> headers, Map<String, String> userMetadata) {

    public static final ObjectAttributes NONE = new ObjectAttributes(Optional.empty(), Map.of(), Map.of());

    /** The user metadata in which replication to another S3 store records the source version of a copy. */
    public static final String SOURCE_STAMP = "flare-source";

    /** The header that carries the stamp in a DELETE request, where S3 has no user metadata. */
    public static final String DELETION_STAMP_HEADER = "x-" + SOURCE_STAMP;

    public ObjectAttributes {
        Objects.requireNonNull(contentType);
        headers = java.util.Collections.unmodifiableMap(new TreeMap<>(headers));
        userMetadata = java.util.Collections.unmodifiableMap(new TreeMap<>(userMetadata));
    }

    public static ObjectAttributes ofDeleteMarker(Optional<String> sourceStamp) {
        return sourceStamp
                .map(stamp -> new ObjectAttributes(Optional.empty(), Map.of(), Map.of(SOURCE_STAMP, stamp)))
                .orElse(NONE);
    }
}
