package flare.sync.copy;

import flare.model.FlareException;
import flare.model.PercentCode;
import flare.util.xml.PlainXml;
import flare.util.xml.XmlElement;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * A parsed response of ListObjectVersions, ListObjectsV2 or ListObjects.
 *
 * @param entries sorted by key, and with the newest version of each key first
 * @param next the query parameters that request the next page; empty on the last page
 */
public record ListingPage(List<Entry> entries, Map<String, String> next) {

    public static final String VERSIONS_ROOT = "ListVersionsResult";
    public static final String OBJECTS_ROOT = "ListBucketResult";
    private static final String EMPTY_MD5 = "d41d8cd98f00b204e9800998ecf8427e";
    private static final int MAX_ENVELOPE_ELEMENTS = 12_000;
    private static final Pattern USUAL_TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z");

    public record Entry(String key, Version version, boolean isLatest) {}

    private static final Comparator<Entry> LISTING_ORDER = Comparator.comparing(Entry::key, KeyVersions.KEY_ORDER)
            .thenComparing(entry -> !entry.isLatest())
            .thenComparingLong(entry -> -entry.version().modifiedMillis());

    public static ListingPage parse(XmlElement root) {
        ListingPage page = parseInDocumentOrder(root);
        return new ListingPage(interleave(page.entries()), page.next());
    }

    /** Parses a page of a store that is known to list versions and delete markers in their true order. */
    static ListingPage parseInDocumentOrder(XmlElement root) {
        UnaryOperator<String> decode =
                root.optionalValue("EncodingType").orElse("").equals("url")
                        ? PercentCode::decodeQueryLeniently
                        : UnaryOperator.identity();
        List<Entry> entries = new ArrayList<>();
        for (XmlElement child : root.children()) {
            switch (child.name()) {
                case "Version", "DeleteMarker", "Contents" -> entries.add(entry(child, decode));
                default -> {}
            }
        }
        boolean isTruncated = root.optionalValue("IsTruncated").orElse("").equalsIgnoreCase("true");
        return new ListingPage(entries, isTruncated ? next(root, entries, decode) : Map.of());
    }

    /**
     * Returns the probable {@link #next} of a ListObjectVersions response, or an empty map. It skips the versions, so
     * that the store can prepare the next page while they are parsed. Only {@link #parse} returns reliable markers.
     */
    static Map<String, String> predictNext(byte[] document) {
        // This character set maps each byte to one character and back.
        String text = new String(document, StandardCharsets.ISO_8859_1);
        int start = text.indexOf("<Version>");
        int end = text.lastIndexOf("</Version>");
        if (start < 0 || end < start) {
            return Map.of();
        }
        String envelope = text.substring(0, start) + text.substring(end + "</Version>".length());
        try {
            return parse(PlainXml.parse(
                            envelope.getBytes(StandardCharsets.ISO_8859_1), VERSIONS_ROOT, MAX_ENVELOPE_ELEMENTS))
                    .next();
        } catch (FlareException | InvalidListingException | NumberFormatException | DateTimeException unpredictable) {
            return Map.of();
        }
    }

    /**
     * The markers are opaque. MinIO, for example, appends the name of its listing cache to the key. Older versions of
     * Ceph encode the keys but not the marker, so a marker that already equals the last key is not decoded.
     */
    private static Map<String, String> next(XmlElement root, List<Entry> entries, UnaryOperator<String> decode) {
        Optional<String> lastKey = entries.stream().map(Entry::key).max(KeyVersions.KEY_ORDER);
        Map<String, String> next = new LinkedHashMap<>();
        text(root, "NextContinuationToken").ifPresent(token -> next.put("continuation-token", token));
        text(root, "NextKeyMarker")
                .ifPresent(key -> next.put("key-marker", lastKey.equals(Optional.of(key)) ? key : decode.apply(key)));
        text(root, "NextVersionIdMarker").ifPresent(id -> next.put("version-id-marker", id));
        if (next.isEmpty() && root.name().equals(OBJECTS_ROOT) && !entries.isEmpty()) {
            next.put("marker", entries.getLast().key());
        }
        if (next.isEmpty()) {
            throw new InvalidListingException("The listing is truncated, but has no marker for the next page");
        }
        return next;
    }

    private static Optional<String> text(XmlElement parent, String name) {
        return parent.child(name).map(XmlElement::text).filter(text -> !text.isEmpty());
    }

    private static Entry entry(XmlElement element, UnaryOperator<String> decode) {
        Map<String, String> values = new HashMap<>();
        Map<String, String> metadata = null;
        for (XmlElement child : element.children()) {
            if (child.name().equals("UserMetadata")) {
                metadata = metadata(child);
            } else if (!child.hasChildren()) {
                values.put(child.name(), child.text());
            }
        }
        String key = values.get("Key");
        String modified = values.get("LastModified");
        if (key == null || modified == null) {
            throw new InvalidListingException("An entry of the listing has no Key or no LastModified");
        }
        boolean isMarker = element.name().equals("DeleteMarker");
        ObjectFields fields = new ObjectFields(metadata == null ? Map.of() : metadata);
        Version.Kind objectKind =
                fields.get("x-amz-server-side-encryption-customer-algorithm").isPresent()
                        ? Version.Kind.CUSTOMER_ENCRYPTED
                        : Version.Kind.OBJECT;
        String id = values.getOrDefault("VersionId", "").strip();
        // An import must not change a version that a client or replication has written.
        String order = "imported".equals(values.get("Provenance")) ? values.get("Order") : null;
        long size =
                isMarker ? 0 : Long.parseLong(values.getOrDefault("Size", "").strip());
        Version version = new Version(
                id.isEmpty() || id.equals(Version.NULL_ID) ? Version.NULL_ID : id,
                isMarker ? Version.Kind.DELETE_MARKER : objectKind,
                size,
                isMarker ? "" : etag(values.getOrDefault("ETag", ""), size),
                parseMillis(modified.strip()),
                metadata == null
                        ? null
                        : TagsAndLock.of(ObjectFields.decodeTags(values.getOrDefault("UserTags", "")), fields.lock()),
                order == null ? Version.NOT_A_REPLICA : Long.parseLong(order.strip()),
                metadata == null ? null : fields.hashMetadata());
        return new Entry(decode.apply(key), version, "true".equals(values.get("IsLatest")));
    }

    /**
     * Parses a timestamp. The usual format has a fast path, because the JDK's parser would be the most expensive part
     * of reading a listing entry.
     */
    static long parseMillis(String time) {
        if (!USUAL_TIME.matcher(time).matches()) {
            return OffsetDateTime.parse(time).toInstant().toEpochMilli();
        }
        LocalDateTime wholeSeconds = LocalDate.of(number(time, 0, 4), number(time, 5, 7), number(time, 8, 10))
                .atTime(number(time, 11, 13), number(time, 14, 16), number(time, 17, 19));
        return wholeSeconds.toEpochSecond(ZoneOffset.UTC) * 1000 + number(time, 20, 23);
    }

    private static int number(String text, int start, int end) {
        return Integer.parseInt(text, start, end, 10);
    }

    /** SeaweedFS lists the versions of empty objects without an ETag, but serves them with one. */
    private static String etag(String listed, long size) {
        String etag = ObjectFields.unquote(listed.strip());
        return etag.isEmpty() && size == 0 ? EMPTY_MD5 : etag;
    }

    private static Map<String, String> metadata(XmlElement element) {
        Map<String, String> metadata = new HashMap<>();
        element.children().forEach(child -> metadata.put(child.name().toLowerCase(Locale.ROOT), child.text()));
        return metadata;
    }

    /**
     * Restores the order of a page that has all versions in one group and all delete markers in another. Any other
     * page keeps the document's order, which is more reliable than the times.
     */
    private static List<Entry> interleave(List<Entry> entries) {
        int split = 0;
        int groups = 1;
        for (int i = 1; i < entries.size(); i++) {
            if (entries.get(i).version().isMarker()
                    != entries.get(i - 1).version().isMarker()) {
                split = i;
                groups++;
            }
        }
        boolean isFromMinioOrFlare =
                entries.stream().anyMatch(entry -> entry.version().tagsAndLock() != null);
        if (groups != 2 || isFromMinioOrFlare) {
            return entries;
        }
        List<Entry> merged = new ArrayList<>();
        int first = 0;
        int second = split;
        while (merged.size() < entries.size()) {
            boolean takesFirst = second == entries.size()
                    || (first < split && LISTING_ORDER.compare(entries.get(first), entries.get(second)) <= 0);
            merged.add(entries.get(takesFirst ? first++ : second++));
        }
        return merged;
    }
}
