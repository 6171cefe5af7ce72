package flare.harness;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** In-memory model of a bucket's expected contents, against which a server is compared. */
final class BucketModel {

    /** The id of versions that were written while versioning was not enabled. */
    static final String NULL_VERSION = "null";

    /** Listing order. Keys sort by their UTF-8 bytes, which differs from the order of Java strings. */
    static final Comparator<String> LISTED = (one, other) ->
            Arrays.compareUnsigned(one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));

    enum Versioning {
        OFF,
        ENABLED,
        SUSPENDED
    }

    /**
     * The content of a version.
     *
     * @param note a user metadata value
     */
    record Content(byte[] bytes, String etag, String note) {

        static Content of(byte[] bytes, String note) {
            return new Content(bytes, HexFormat.of().formatHex(md5(bytes)), note);
        }

        /** Joins parts. A multipart ETag is the MD5 of the parts' MD5 sums, followed by the number of parts. */
        static Content ofParts(List<byte[]> parts, String note) {
            String etag = HexFormat.of()
                    .formatHex(md5(joined(parts.stream().map(Content::md5).toList())));
            return new Content(joined(parts), etag + "-" + parts.size(), note);
        }

        Content noted(String other) {
            return new Content(bytes, etag, other);
        }

        static byte[] md5(byte[] bytes) {
            try {
                return MessageDigest.getInstance("MD5").digest(bytes);
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException(e);
            }
        }

        private static byte[] joined(List<byte[]> parts) {
            byte[] all = new byte[parts.stream().mapToInt(part -> part.length).sum()];
            int at = 0;
            for (byte[] part : parts) {
                System.arraycopy(part, 0, all, at, part.length);
                at += part.length;
            }
            return all;
        }
    }

    /**
     * An object version.
     *
     * @param content empty for a delete marker
     */
    record Version(String id, Optional<Content> content) {}

    /** The versions of each key, newest first. */
    private final NavigableMap<String, List<Version>> keys = new TreeMap<>(LISTED);

    Versioning versioning = Versioning.OFF;

    List<Version> versions(String key) {
        return List.copyOf(keys.getOrDefault(key, List.of()));
    }

    /**
     * Returns the current content of the key, or empty if the key is missing or its latest version is a delete marker.
     */
    Optional<Content> newest(String key) {
        return versions(key).stream().findFirst().flatMap(Version::content);
    }

    void add(String key, Version version) {
        remove(key, version.id().equals(NULL_VERSION) ? NULL_VERSION : "");
        keys.computeIfAbsent(key, none -> new ArrayList<>()).add(0, version);
    }

    void remove(String key, String id) {
        List<Version> kept = new ArrayList<>(versions(key));
        kept.removeIf(version -> version.id().equals(id));
        if (kept.isEmpty()) {
            keys.remove(key);
        } else {
            keys.put(key, kept);
        }
    }

    /** Returns the keys and distinct common prefixes that a listing should contain. */
    List<String> listed(String prefix, String delimiter, String after) {
        TreeSet<String> found = new TreeSet<>(LISTED);
        for (String key : keys.keySet()) {
            if (newest(key).isPresent() && key.startsWith(prefix) && LISTED.compare(key, after) > 0) {
                int end = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
                found.add(end < 0 ? key : key.substring(0, end + delimiter.length()));
            }
        }
        return List.copyOf(found);
    }

    /** Returns every version as "key id", followed by its kind. */
    List<String> listedVersions() {
        List<String> listed = new ArrayList<>();
        keys.forEach((key, versions) -> {
            for (Version version : versions) {
                listed.add(key + " " + version.id() + (version.content().isEmpty() ? " marker" : "")
                        + (listed.isEmpty() || !listed.getLast().startsWith(key + " ") ? " latest" : ""));
            }
        });
        return listed;
    }
}
