package flare.sync.copy;

import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.PercentCode;
import flare.model.VersionLock;
import flare.sync.client.RemoteException;
import flare.util.Hashes;
import java.net.http.HttpHeaders;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Parses the properties of a version from response headers, or from the metadata in a listing.
 *
 * @param values by lower-case header name
 */
public record ObjectFields(Map<String, String> values) {

    private static final Set<String> STORED_HEADERS = Set.of(
            "content-type",
            "cache-control",
            "content-disposition",
            "content-encoding",
            "content-language",
            "expires",
            "x-amz-website-redirect-location",
            "x-amz-storage-class");

    private static final Set<String> ARCHIVE_CLASSES = Set.of("GLACIER", "DEEP_ARCHIVE");

    public static ObjectFields of(HttpHeaders headers) {
        Map<String, String> values = new HashMap<>();
        headers.map().forEach((name, lines) -> values.put(name.toLowerCase(Locale.ROOT), String.join(",", lines)));
        return new ObjectFields(values);
    }

    public Optional<String> get(String name) {
        return Optional.ofNullable(values.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    public String etag() {
        return unquote(get("etag").orElse(""));
    }

    static String unquote(String etag) {
        return etag.replace("\"", "");
    }

    /** Returns the headers that a client has stored with the version, including the user metadata. */
    Map<String, String> storedHeaders() {
        Map<String, String> stored = new HashMap<>();
        values.forEach((name, value) -> {
            if (STORED_HEADERS.contains(name) || name.startsWith("x-amz-meta-")) {
                stored.put(name, decodeUtf8(value));
            }
        });
        return stored;
    }

    /** Returns a hash of the content type and the user metadata, which the listings of MinIO and Flare both show. */
    int hashMetadata() {
        int hash = 0;
        for (Map.Entry<String, String> field : values.entrySet()) {
            if (field.getKey().equals("content-type") || field.getKey().startsWith("x-amz-meta-")) {
                hash += Hashes.crc32c(field.getKey() + ":" + field.getValue());
            }
        }
        return hash;
    }

    /** Describes the headers that {@link #storedHeaders} omits or converts. */
    List<String> describeLostHeaders() {
        List<String> lost = new ArrayList<>();
        values.forEach((name, value) -> {
            if (name.startsWith("x-minio-meta-")) {
                lost.add("The header " + name + " is left out, because Flare stores only x-amz-meta-* metadata");
            } else if (name.equals("x-amz-missing-meta") && !value.equals("0")) {
                lost.add("Some of its metadata is left out, because the source cannot return it in headers");
            } else if (STORED_HEADERS.contains(name)
                    && value.chars().anyMatch(c -> c > 0x7F)
                    && decodeUtf8(value).equals(value)) {
                lost.add("The value of " + name + " is converted from Latin-1 to UTF-8");
            }
        });
        return lost;
    }

    boolean mayBeArchived() {
        return get("x-amz-storage-class").filter(ARCHIVE_CLASSES::contains).isPresent()
                || get("x-amz-archive-status").isPresent();
    }

    /** The HTTP client reads each byte of a header as one character, but stores return the UTF-8 that clients sent. */
    private static String decodeUtf8(String value) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(value.getBytes(StandardCharsets.ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException notUtf8) {
            return value;
        }
    }

    public VersionLock lock() {
        Optional<Boolean> hold = get("x-amz-object-lock-legal-hold").map("ON"::equalsIgnoreCase);
        Optional<String> mode = get("x-amz-object-lock-mode");
        Optional<String> until = get("x-amz-object-lock-retain-until-date");
        if (mode.isEmpty() || until.isEmpty()) {
            return new VersionLock(Optional.empty(), hold);
        }
        try {
            VersionLock.Retention retention = new VersionLock.Retention(
                    VersionLock.Mode.valueOf(mode.get().toUpperCase(Locale.ROOT)),
                    OffsetDateTime.parse(until.get()).toInstant());
            return new VersionLock(Optional.of(retention), hold);
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new RemoteException(200, "", "Invalid retention '" + mode.get() + "' until '" + until.get() + "'");
        }
    }

    Optional<Checksum> checksum() {
        for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
            Optional<String> value = get(checksumHeader(algorithm));
            if (value.isPresent()) {
                boolean isComposite = value.get().contains("-")
                        || get("x-amz-checksum-type").orElse("").equals("COMPOSITE");
                return Optional.of(new Checksum(
                        algorithm, value.get(), isComposite ? Checksum.Type.COMPOSITE : Checksum.Type.FULL_OBJECT));
            }
        }
        return Optional.empty();
    }

    static String checksumHeader(ChecksumAlgorithm algorithm) {
        return "x-amz-checksum-" + algorithm.name().toLowerCase(Locale.ROOT);
    }

    static Map<String, String> decodeTags(String form) {
        Map<String, String> tags = new LinkedHashMap<>();
        for (String pair : form.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            if (!pair.isEmpty()) {
                tags.put(
                        PercentCode.decodeQueryLeniently(parts[0]),
                        parts.length == 1 ? "" : PercentCode.decodeQueryLeniently(parts[1]));
            }
        }
        return tags;
    }

    public static String encodeTags(Map<String, String> tags) {
        return tags.entrySet().stream()
                .map(tag -> PercentCode.encodeQuery(tag.getKey()) + "=" + PercentCode.encodeQuery(tag.getValue()))
                .collect(Collectors.joining("&"));
    }
}
