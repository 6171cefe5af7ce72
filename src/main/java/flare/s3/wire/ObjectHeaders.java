package flare.s3.wire;

import flare.http.Headers;
import flare.http.HttpDate;
import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectAttributes;
import flare.model.ObjectInfo;
import flare.model.VersionId;
import flare.model.lifecycle.StorageClasses;
import flare.model.text.EncodedWords;
import flare.s3.route.HeaderList;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;

/** Converts between an object's attributes and the headers or form fields that carry them. */
public final class ObjectHeaders {

    /** The header that reports how many metadata entries could not be returned as headers, as in S3. */
    private static final String MISSING_META = "x-amz-missing-meta";

    /** A valid header name (RFC 9110 section 5.6.2). */
    private static final Pattern TOKEN = Pattern.compile("[-!#$%&'*+.^_`|~0-9A-Za-z]+");

    private static final int MD5_BYTES = 16;
    private static final List<String> STORED = List.of(
            "cache-control",
            "content-disposition",
            "content-encoding",
            "content-language",
            "expires",
            HeaderList.REDIRECT,
            HeaderList.STORAGE_CLASS);
    /** Headers that a copy never inherits from its source, regardless of the metadata directive. */
    private static final List<String> NOT_COPIED = List.of(HeaderList.REDIRECT, HeaderList.STORAGE_CLASS);

    private static final List<String> REDIRECTS = List.of("/", "http://", "https://");
    /** Headers whose repeated lines are joined into one list (RFC 9110 section 5.3). */
    private static final Set<String> LIST_HEADERS = Set.of("cache-control", "content-encoding", "content-language");

    private ObjectHeaders() {}

    /**
     * Parses the attributes of a new object. Throws METADATA_TOO_LARGE, or INVALID_ARGUMENT if a name or value is not
     * valid in a header. This check is needed because form fields and query parameters can contain any character.
     */
    public static ObjectAttributes attributes(Headers fields, Optional<String> contentType, ByteSize maxUserMetadata) {
        Map<String, String> stored = new HashMap<>();
        for (String name : STORED) {
            Optional<String> value = LIST_HEADERS.contains(name) ? fields.joined(name) : fields.first(name);
            value.ifPresent(requested -> stored.put(name, requireValidValue(name, requested)));
        }
        stored.computeIfPresent("content-encoding", (name, value) -> withoutFraming(value));
        stored.remove(HeaderList.STORAGE_CLASS, StorageClasses.STANDARD);
        requireRedirect(stored.getOrDefault(HeaderList.REDIRECT, "/"));
        Map<String, String> metadata = new HashMap<>();
        long bytes = 0;
        for (String name : fields.names()) {
            if (name.startsWith(HeaderList.META_PREFIX)) {
                requireToken(name);
                String value = requireValidValue(name, fields.joined(name).orElseThrow());
                metadata.put(name.substring(HeaderList.META_PREFIX.length()), value);
                bytes += utf8Length(name.substring(HeaderList.META_PREFIX.length())) + utf8Length(value);
            }
        }
        if (bytes > maxUserMetadata.bytes()) {
            throw new FlareException(
                    Fault.METADATA_TOO_LARGE,
                    "The user metadata has " + bytes + " bytes, which exceeds the limit of " + maxUserMetadata);
        }
        contentType.ifPresent(value -> requireValidValue("content-type", value));
        return new ObjectAttributes(contentType, stored, metadata);
    }

    /** Returns true if the header with this lower-case name is stored with an object. */
    static boolean isStored(String name) {
        return name.equals("content-type") || STORED.contains(name) || name.startsWith(HeaderList.META_PREFIX);
    }

    /** Returns a function that computes a copied object's attributes when x-amz-metadata-directive is COPY. */
    public static UnaryOperator<ObjectAttributes> copiedAttributes(Headers fields) {
        Map<String, String> requested = attributes(fields.only(NOT_COPIED::contains), Optional.empty(), new ByteSize(0))
                .headers();
        return source -> {
            Map<String, String> stored = new HashMap<>(source.headers());
            NOT_COPIED.forEach(stored::remove);
            stored.putAll(requested);
            // With the stamp, replication would mistake the client's copy for one that it has written itself.
            Map<String, String> metadata = new HashMap<>(source.userMetadata());
            metadata.remove(ObjectAttributes.SOURCE_STAMP);
            return new ObjectAttributes(source.contentType(), stored, metadata);
        };
    }

    private static void requireRedirect(String location) {
        if (REDIRECTS.stream().noneMatch(location::startsWith)) {
            throw new FlareException(
                    Fault.INVALID_REDIRECT,
                    HeaderList.REDIRECT + " must begin with /, http:// or https://, but is '" + location + "'");
        }
    }

    /** Decodes the Content-MD5 header, if any. Throws INVALID_DIGEST unless its value is 16 bytes in base64. */
    public static Optional<byte[]> contentMd5(Headers headers) {
        Optional<String> value = headers.first("content-md5");
        if (value.isEmpty()) {
            return Optional.empty();
        }
        byte[] digest = decodeBase64(value.get());
        if (digest.length != MD5_BYTES) {
            throw new FlareException(Fault.INVALID_DIGEST, "Content-MD5 must be 16 bytes in base64")
                    .with("Content-MD5", value.get());
        }
        return Optional.of(digest);
    }

    /** Decodes base64. Returns an empty array if the text is invalid. */
    public static byte[] decodeBase64(String text) {
        try {
            return Base64.getDecoder().decode(text.strip());
        } catch (IllegalArgumentException e) {
            return new byte[0];
        }
    }

    /** Returns the headers of a GET or HEAD response, except Content-Length and headers that need extra permissions. */
    static List<HttpHeader> of(ObjectInfo info) {
        List<HttpHeader> headers = validators(info);
        headers.add(RawHeader.create("Accept-Ranges", "bytes"));
        headers.addAll(version(info));
        headers.addAll(metadata(info.attributes().userMetadata()));
        return headers;
    }

    /**
     * Returns the user metadata headers. Older Flare versions could store entries that are not valid in a header. These
     * entries would allow header injection, so they are omitted and counted in {@code x-amz-missing-meta}.
     */
    private static List<HttpHeader> metadata(Map<String, String> entries) {
        List<HttpHeader> headers = new ArrayList<>();
        entries.forEach((name, value) -> {
            if (isToken(HeaderList.META_PREFIX + name) && !hasControlCharacters(value)) {
                headers.add(RawHeader.create(HeaderList.META_PREFIX + name, EncodedWords.encode(value)));
            }
        });
        int missing = entries.size() - headers.size();
        if (missing > 0) {
            headers.add(RawHeader.create(MISSING_META, Integer.toString(missing)));
        }
        return headers;
    }

    public static List<HttpHeader> version(ObjectInfo info) {
        return version(Optional.of(info.versionId()).filter(id -> info.mark().idVisible()));
    }

    public static List<HttpHeader> version(Optional<VersionId> id) {
        return id.<List<HttpHeader>>map(known -> List.of(RawHeader.create("x-amz-version-id", known.toString())))
                .orElse(List.of());
    }

    /** Returns the headers that a 304 response shares with a 200 response (RFC 9110 section 15.4.5). */
    static List<HttpHeader> validators(ObjectInfo info) {
        List<HttpHeader> headers = new ArrayList<>();
        headers.add(etag(info.etag()));
        headers.add(RawHeader.create("Last-Modified", HttpDate.format(info.lastModified())));
        info.attributes().headers().forEach((name, value) -> headers.add(RawHeader.create(name, asLatin1(value))));
        return headers;
    }

    public static HttpHeader etag(String etag) {
        return RawHeader.create("ETag", '"' + etag + '"');
    }

    /** Maps each UTF-8 byte to one char. Pekko renders each char as one byte, so the client gets the original bytes. */
    public static String asLatin1(String value) {
        return new String(value.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /**
     * Removes aws-chunked from Content-Encoding, as it only describes the transfer. Returns null if nothing is left.
     */
    private static @Nullable String withoutFraming(String encodings) {
        String left = Stream.of(encodings.split(",", -1))
                .map(String::strip)
                .filter(encoding -> !encoding.equalsIgnoreCase("aws-chunked"))
                .collect(Collectors.joining(", "));
        return left.isEmpty() ? null : left;
    }

    public static String requireValidValue(String name, String value) {
        if (hasControlCharacters(value)) {
            throw FlareException.ofArgument(name, value, name + " must not contain control characters");
        }
        return value;
    }

    static boolean hasControlCharacters(String value) {
        return value.chars().anyMatch(c -> (c < ' ' && c != '\t') || c == 0x7F);
    }

    private static void requireToken(String name) {
        if (!isToken(name)) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "'" + name + "' is not a valid header name; only letters, digits and !#$%&'*+-.^_`|~ are allowed");
        }
    }

    private static boolean isToken(String name) {
        return TOKEN.matcher(name).matches();
    }

    private static int utf8Length(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
