package flare.model.replica;

import flare.model.ChangeStamps;
import flare.model.FlareException;
import flare.model.PercentCode;
import flare.model.Provenance;
import flare.model.VersionId;
import flare.model.VersionLock;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The value of the header that turns a request into a replica write. It has the form of a query string. Both the receiver
 * and the senders use this class.
 *
 * @param headers stored headers of the object, by lower-case name. They replace the request's own headers, because many
 *     HTTP clients cannot send a value that is not ASCII.
 */
public record ReplicaHeader(Replica replica, Map<String, String> headers) {

    /** The prefix {@code x-amz-} ensures that the header is signed, and that older versions of Flare reject it. */
    public static final String NAME = "x-amz-flare-replica";

    /**
     * The header with the bucket's identity in a detailed version listing. It changes if the bucket is recreated, or
     * the metadata is restored.
     */
    public static final String BUCKET_ID = "x-flare-bucket-id";

    private static final String HEADER_PREFIX = "h.";
    private static final Set<String> FIELDS =
            Set.of("provenance", "id", "time", "order", "etag", "mode", "until", "hold", "tags-time", "hold-time");
    private static final Pattern MILLIS = Pattern.compile("[0-9]{1,15}");

    public ReplicaHeader {
        headers = Collections.unmodifiableMap(new TreeMap<>(headers));
    }

    public ReplicaHeader(Replica replica) {
        this(replica, Map.of());
    }

    /** Parses a header value. Throws {@link FlareException} with INVALID_ARGUMENT if it is malformed. */
    public static ReplicaHeader parse(String value) {
        Fields fields = new Fields(value);
        String kind = fields.oneOf(
                "provenance", List.of(Provenance.Kind.IMPORTED.label(), Provenance.Kind.REPLICATED.label()));
        String id = fields.text("id");
        if (!VersionId.fits(id)) {
            throw fields.invalid("the id must be null, or 16 to 64 letters, digits, dots, hyphens and underscores");
        }
        long time = fields.millis("time");
        Replica replica = new Replica(
                VersionId.parse(id),
                Instant.ofEpochMilli(time),
                new Provenance(Provenance.Kind.valueOf(kind.toUpperCase(Locale.ROOT)), fields.millisOr("order", time)),
                fields.has("etag") ? Optional.of(fields.text("etag")) : Optional.empty(),
                parseLock(fields),
                new ChangeStamps(fields.millisOr("tags-time", 0), fields.millisOr("hold-time", 0)));
        return new ReplicaHeader(replica, fields.headers);
    }

    public String encode() {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("provenance", replica.provenance().kind().label());
        fields.put("id", replica.id().toString());
        fields.put("time", Long.toString(replica.modified().toEpochMilli()));
        fields.put("order", Long.toString(replica.provenance().orderMillis()));
        replica.etag().ifPresent(etag -> fields.put("etag", etag));
        replica.lock().retention().ifPresent(retention -> {
            fields.put("mode", retention.mode().name());
            fields.put("until", Long.toString(retention.until().toEpochMilli()));
        });
        replica.lock().legalHold().ifPresent(on -> fields.put("hold", on ? "ON" : "OFF"));
        if (!replica.stamps().equals(ChangeStamps.NONE)) {
            fields.put("tags-time", Long.toString(replica.stamps().tagsMillis()));
            fields.put("hold-time", Long.toString(replica.stamps().holdMillis()));
        }
        headers.forEach((name, value) -> fields.put(HEADER_PREFIX + name, value));
        return fields.entrySet().stream()
                .map(field -> PercentCode.encodeQuery(field.getKey()) + "=" + PercentCode.encodeQuery(field.getValue()))
                .collect(Collectors.joining("&"));
    }

    private static VersionLock parseLock(Fields fields) {
        VersionLock lock = VersionLock.NONE;
        if (fields.has("mode") || fields.has("until")) {
            Mode mode = Mode.valueOf(fields.oneOf("mode", List.of("GOVERNANCE", "COMPLIANCE")));
            lock = lock.withRetention(Optional.of(new Retention(mode, Instant.ofEpochMilli(fields.millis("until")))));
        }
        return fields.has("hold")
                ? lock.withLegalHold(fields.oneOf("hold", List.of("ON", "OFF")).equals("ON"))
                : lock;
    }

    /** The decoded fields of a header value. An unknown field is an error, because the client expects it to apply. */
    private static final class Fields {

        private final String value;
        private final Map<String, String> known = new TreeMap<>();
        private final Map<String, String> headers = new TreeMap<>();

        Fields(String value) {
            this.value = value;
            for (String pair : value.strip().split("&", -1)) {
                int equals = pair.indexOf('=');
                if (equals < 0) {
                    throw invalid("expected NAME=VALUE, but found '" + pair + "'");
                }
                add(decode(pair.substring(0, equals)), decode(pair.substring(equals + 1)));
            }
        }

        private String decode(String encoded) {
            try {
                return PercentCode.decodeQuery(encoded);
            } catch (FlareException malformed) {
                throw invalid("'" + encoded + "' is not percent-encoded UTF-8");
            }
        }

        private void add(String name, String text) {
            boolean isHeader = name.startsWith(HEADER_PREFIX);
            if (!isHeader && !FIELDS.contains(name)) {
                throw invalid("the field '" + name + "' is unknown to this version of Flare");
            }
            String before =
                    isHeader ? headers.put(name.substring(HEADER_PREFIX.length()), text) : known.put(name, text);
            if (before != null) {
                throw invalid("the field '" + name + "' is repeated");
            }
        }

        boolean has(String name) {
            return known.containsKey(name);
        }

        String text(String name) {
            String text = known.get(name);
            if (text == null) {
                throw invalid("the field '" + name + "' is missing");
            }
            return text;
        }

        String oneOf(String name, List<String> allowed) {
            if (!allowed.contains(text(name))) {
                throw invalid("the field '" + name + "' must be " + String.join(" or ", allowed));
            }
            return text(name);
        }

        long millisOr(String name, long absent) {
            return has(name) ? millis(name) : absent;
        }

        long millis(String name) {
            if (!MILLIS.matcher(text(name)).matches()) {
                throw invalid("the field '" + name + "' must be a number of milliseconds since 1970");
            }
            return Long.parseLong(text(name));
        }

        FlareException invalid(String reason) {
            return FlareException.ofArgument(NAME, value, "Invalid " + NAME + " header: " + reason);
        }
    }
}
