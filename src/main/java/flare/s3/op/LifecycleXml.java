package flare.s3.op;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectExtras;
import flare.model.ObjectKey;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRule.Expiration;
import flare.model.lifecycle.LifecycleRule.Filter;
import flare.model.lifecycle.LifecycleRule.Form;
import flare.model.lifecycle.LifecycleRule.Noncurrent;
import flare.model.lifecycle.LifecycleRules;
import flare.s3.wire.S3Errors;
import flare.s3.wire.XmlWriter;
import flare.util.xml.RuleList;
import flare.util.xml.XmlElement;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Parses and renders lifecycle configurations. Invalid documents get the same error codes as in S3. */
final class LifecycleXml {

    private static final String ROOT = "LifecycleConfiguration";

    /** The XML element limit. It is enough for 1,000 rules that each use every feature. */
    private static final int MAX_ELEMENTS = 64_000;

    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,18}");

    private LifecycleXml() {}

    /** @param minimumSize the minimum size of transitions, if the document names one. S3 has only a header for it. */
    record Document(List<LifecycleRule> rules, Optional<String> minimumSize) {

        LifecycleRules toRules() {
            return new LifecycleRules(rules, minimumSize.orElse(LifecycleRules.DEFAULT_MINIMUM_SIZE));
        }
    }

    /**
     * Parses the rules. Throws {@link FlareException} if they are invalid.
     *
     * @param minio true to accept MinIO's forms and limits too
     */
    static Document parse(byte[] document, boolean minio) {
        Supplier<String> newId = () -> UUID.randomUUID().toString();
        return parse(
                document,
                rule -> minio
                        ? rule(MinioLifecycle.toS3(rule), Noncurrent.MAX_KEPT, newId)
                        : rule(rule, Noncurrent.MAX_KEPT_IN_S3, newId));
    }

    /**
     * Numbers the rules that have no ID instead of giving them random IDs, so that the result can be compared. Accepts
     * every document that a bucket can return.
     */
    static Document parseWithStableIds(byte[] document) {
        AtomicInteger count = new AtomicInteger();
        return parse(
                document, rule -> rule(rule, Noncurrent.MAX_KEPT, () -> "unnamed-rule-" + count.incrementAndGet()));
    }

    private static Document parse(byte[] document, Function<XmlElement, LifecycleRule> parser) {
        XmlElement root =
                XmlElement.parse(document, ROOT, MAX_ELEMENTS).allowOnly("Rule", LifecycleRules.MINIMUM_SIZE_FIELD);
        List<XmlElement> listed = root.all("Rule");
        if (listed.isEmpty() || listed.size() > LifecycleRules.MAX_RULES) {
            throw XmlElement.malformed("A lifecycle configuration must have 1 to " + LifecycleRules.MAX_RULES
                    + " rules, but has " + listed.size());
        }
        Set<String> ids = new HashSet<>();
        List<LifecycleRule> rules = RuleList.parse(listed, "Lifecycle rule", parser);
        for (LifecycleRule rule : rules) {
            if (!ids.add(rule.id())) {
                throw FlareException.ofArgument(
                        "ID", rule.id(), "Rule IDs must be unique, but two rules have the ID '" + rule.id() + "'");
            }
        }
        return new Document(
                rules, root.optionalValue(LifecycleRules.MINIMUM_SIZE_FIELD).map(LifecycleXml::minimumSize));
    }

    private static String minimumSize(String value) {
        return switch (value) {
            case LifecycleRules.DEFAULT_MINIMUM_SIZE, LifecycleRules.MINIMUM_SIZE_BY_CLASS -> value;
            case LifecycleRules.NO_MINIMUM_SIZE_VALUE -> LifecycleRules.NO_MINIMUM_SIZE;
            default ->
                throw S3Errors.invalid(
                        LifecycleRules.MINIMUM_SIZE_FIELD,
                        value,
                        LifecycleRules.DEFAULT_MINIMUM_SIZE + ", " + LifecycleRules.MINIMUM_SIZE_BY_CLASS + " or "
                                + LifecycleRules.NO_MINIMUM_SIZE_VALUE);
        };
    }

    private static LifecycleRule rule(XmlElement rule, int maxKept, Supplier<String> newId) {
        MinioLifecycle.rejectExtensions(rule);
        rule.allowOnly(
                "ID",
                "Status",
                "Filter",
                "Prefix",
                "Expiration",
                "NoncurrentVersionExpiration",
                TransitionXml.CURRENT,
                TransitionXml.NONCURRENT,
                "AbortIncompleteMultipartUpload");
        Filter filter = filter(rule);
        Optional<Expiration> expiration = rule.child("Expiration").flatMap(LifecycleXml::expiration);
        Optional<Noncurrent> noncurrent =
                rule.child("NoncurrentVersionExpiration").map(action -> noncurrent(action, maxKept));
        Optional<Integer> abort = rule.child("AbortIncompleteMultipartUpload")
                .map(action -> days(action.allowOnly("DaysAfterInitiation").only("DaysAfterInitiation")));
        List<LifecycleRule.Transition> transitions = TransitionXml.parse(rule, expiration, noncurrent);
        if (expiration.isEmpty() && noncurrent.isEmpty() && abort.isEmpty() && transitions.isEmpty()) {
            throw XmlElement.malformed("The rule must have at least one expiration, transition or abort action");
        }
        boolean filtersByTagsOrSize = !filter.tags().isEmpty() || filter.isBySize();
        if (filtersByTagsOrSize && abort.isPresent()) {
            throw incompatibleWithFilter("AbortIncompleteMultipartUpload");
        }
        if (filtersByTagsOrSize && expiration.filter(Expiration::expiredMarkers).isPresent()) {
            throw incompatibleWithFilter("ExpiredObjectDeleteMarker");
        }
        boolean loneMarkersOff = rule.child("Expiration")
                .flatMap(action -> action.child("ExpiredObjectDeleteMarker"))
                .filter(markers -> !parseBoolean(markers))
                .isPresent();
        return new LifecycleRule(
                id(rule, newId), isEnabled(rule), filter, expiration, noncurrent, abort, loneMarkersOff, transitions);
    }

    private static FlareException incompatibleWithFilter(String action) {
        return new FlareException(
                Fault.INVALID_REQUEST,
                action + " cannot be used in a rule that filters by tags or object size. Move it to a separate rule");
    }

    private static String id(XmlElement rule, Supplier<String> newId) {
        String id = rule.child("ID").map(XmlElement::text).orElse("");
        if (id.length() > LifecycleRule.MAX_ID_LENGTH) {
            throw FlareException.ofArgument(
                    "ID", id, "The ID must be at most " + LifecycleRule.MAX_ID_LENGTH + " characters long");
        }
        return id.isEmpty() ? newId.get() : id;
    }

    private static boolean isEnabled(XmlElement rule) {
        String status = rule.value("Status");
        return switch (status) {
            case "Enabled" -> true;
            case "Disabled" -> false;
            default -> throw XmlElement.malformed("Status must be Enabled or Disabled, but is '" + status + "'");
        };
    }

    private static Filter filter(XmlElement rule) {
        Optional<XmlElement> filter = rule.child("Filter");
        Optional<XmlElement> prefix = rule.child("Prefix");
        if (filter.isEmpty() && prefix.isEmpty()) {
            throw XmlElement.malformed(
                    "The rule has no Filter. To apply it to all objects, add \"Filter\": {} in JSON or "
                            + "<Filter/> in XML");
        }
        if (filter.isPresent() && prefix.isPresent()) {
            throw XmlElement.malformed("The rule has both Filter and Prefix. Move the Prefix into the Filter");
        }
        if (prefix.isPresent()) {
            return new Filter(
                    Form.BARE_PREFIX, prefix.map(LifecycleXml::prefix), Map.of(), Optional.empty(), Optional.empty());
        }
        XmlElement in = filter.get();
        Optional<XmlElement> and = in.child("And");
        if (in.children().size() > 1) {
            throw XmlElement.malformed("A Filter with more than one condition must wrap them in an And element");
        }
        if (and.isPresent() && and.get().children().isEmpty()) {
            throw XmlElement.malformed("The And element must contain at least one condition");
        }
        return and.isPresent() ? conditions(Form.AND, and.get()) : conditions(Form.SINGLE, in);
    }

    private static Filter conditions(Form form, XmlElement in) {
        in.allowOnly("Prefix", "Tag", "ObjectSizeGreaterThan", "ObjectSizeLessThan");
        Optional<Long> larger = in.child("ObjectSizeGreaterThan").map(LifecycleXml::number);
        Optional<Long> smaller = in.child("ObjectSizeLessThan").map(LifecycleXml::number);
        if (larger.orElse(0L) < 0
                || smaller.orElse(1L) < 1
                || smaller.orElse(Long.MAX_VALUE) - 1 <= larger.orElse(-1L)) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "No object size matches the filter: ObjectSizeGreaterThan is "
                            + larger.map(String::valueOf).orElse("not set") + " and ObjectSizeLessThan is "
                            + smaller.map(String::valueOf).orElse("not set"));
        }
        return new Filter(form, in.child("Prefix").map(LifecycleXml::prefix), tags(in), larger, smaller);
    }

    private static String prefix(XmlElement element) {
        int bytes = element.text().getBytes(StandardCharsets.UTF_8).length;
        if (bytes > ObjectKey.MAX_BYTES) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "Prefix must be at most " + ObjectKey.MAX_BYTES + " bytes long, but has " + bytes + " bytes");
        }
        return element.text();
    }

    private static Map<String, String> tags(XmlElement in) {
        Map<String, String> tags = new LinkedHashMap<>();
        for (XmlElement tag : in.all("Tag")) {
            String key = tag.allowOnly("Key", "Value").only("Key").text();
            String value = tag.only("Value").text();
            if (key.isEmpty()
                    || key.length() > ObjectExtras.MAX_TAG_KEY
                    || value.length() > ObjectExtras.MAX_TAG_VALUE) {
                throw new FlareException(
                        Fault.INVALID_TAG,
                        "Invalid tag '" + key + "' = '" + value
                                + "': the key is empty, or the key or value is too long");
            }
            if (tags.put(key, value) != null) {
                throw new FlareException(
                        Fault.INVALID_REQUEST, "The filter has more than one tag with the key '" + key + "'");
            }
        }
        return tags;
    }

    /** Parses an Expiration element. Returns empty if it only sets ExpiredObjectDeleteMarker to false. */
    private static Optional<Expiration> expiration(XmlElement action) {
        MinioLifecycle.rejectExtensions(action);
        action.allowOnly("Days", "Date", "ExpiredObjectDeleteMarker");
        Optional<Integer> days = action.child("Days").map(LifecycleXml::days);
        Optional<Instant> date = action.child("Date").map(LifecycleXml::date);
        boolean markers = action.child("ExpiredObjectDeleteMarker")
                .map(LifecycleXml::parseBoolean)
                .orElse(false);
        int settings = (days.isPresent() ? 1 : 0) + (date.isPresent() ? 1 : 0) + (markers ? 1 : 0);
        if (settings > 1 || action.children().isEmpty()) {
            throw XmlElement.malformed("Expiration must have exactly one of Days, Date and ExpiredObjectDeleteMarker");
        }
        return settings == 0 ? Optional.empty() : Optional.of(new Expiration(days, date, markers));
    }

    private static Noncurrent noncurrent(XmlElement action, int maxKept) {
        MinioLifecycle.rejectExtensions(action);
        action.allowOnly("NoncurrentDays", "NewerNoncurrentVersions");
        Optional<Integer> days = action.child("NoncurrentDays").map(LifecycleXml::days);
        Optional<Integer> newerVersions = action.child("NewerNoncurrentVersions")
                .map(element -> {
                    long number = number(element);
                    if (number < 1 || number > maxKept) {
                        throw S3Errors.invalid(element.name(), element.text(), "between 1 and " + maxKept);
                    }
                    return (int) number;
                });
        if (days.isEmpty() && newerVersions.isEmpty()) {
            throw XmlElement.malformed(
                    "NoncurrentVersionExpiration must have NoncurrentDays or NewerNoncurrentVersions");
        }
        return new Noncurrent(days, newerVersions);
    }

    private static boolean parseBoolean(XmlElement element) {
        return switch (element.text().strip()) {
            case "true" -> true;
            case "false" -> false;
            default -> throw XmlElement.malformed(element.name() + " must be true or false");
        };
    }

    private static int days(XmlElement element) {
        long days = number(element);
        if (days < 1 || days > Integer.MAX_VALUE) {
            throw S3Errors.invalid(element.name(), element.text(), "a positive integer");
        }
        return (int) days;
    }

    static long number(XmlElement element) {
        String text = element.text().strip();
        if (!NUMBER.matcher(text).matches()) {
            throw XmlElement.malformed(element.name() + " must be an integer, but is '" + text + "'");
        }
        return Long.parseLong(text);
    }

    static Instant date(XmlElement element) {
        String text = element.text().strip();
        Instant date;
        try {
            date = text.contains("T")
                    ? OffsetDateTime.parse(text).toInstant()
                    : LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant();
        } catch (DateTimeException e) {
            throw XmlElement.malformed(
                    "Date must be in ISO 8601 format, such as 2027-01-31T00:00:00Z, but is '" + text + "'", e);
        }
        if (date.getEpochSecond() % Duration.ofDays(1).toSeconds() != 0 || date.getNano() != 0) {
            throw S3Errors.invalid(element.name(), text, "at midnight UTC");
        }
        return date;
    }

    /** Writes S3's document, which has no minimum size. */
    static byte[] write(LifecycleRules rules) {
        return write(new Document(rules.rules(), Optional.empty()));
    }

    /** Includes the minimum size only if there are transitions, because it has no effect otherwise. */
    static byte[] write(Document document) {
        return XmlWriter.document(ROOT, out -> {
            document.rules().forEach(rule -> write(out, rule));
            document.minimumSize()
                    .filter(_ -> document.toRules().hasTransitions())
                    .map(size ->
                            size.equals(LifecycleRules.NO_MINIMUM_SIZE) ? LifecycleRules.NO_MINIMUM_SIZE_VALUE : size)
                    .ifPresent(size -> out.element(LifecycleRules.MINIMUM_SIZE_FIELD, size));
        });
    }

    private static void write(XmlWriter out, LifecycleRule rule) {
        out.open("Rule");
        out.element("ID", rule.id());
        if (rule.filter().form() == Form.BARE_PREFIX) {
            write(out, rule.filter());
        } else {
            out.open("Filter");
            if (rule.filter().form() == Form.AND) {
                out.open("And");
                write(out, rule.filter());
                out.close();
            } else {
                write(out, rule.filter());
            }
            out.close();
        }
        out.element("Status", rule.enabled() ? "Enabled" : "Disabled");
        writeExpiration(out, rule);
        rule.transitions().forEach(action -> TransitionXml.write(out, action));
        rule.noncurrent().ifPresent(noncurrent -> {
            out.open("NoncurrentVersionExpiration");
            noncurrent.days().ifPresent(days -> out.element("NoncurrentDays", days.toString()));
            noncurrent
                    .newerKept()
                    .ifPresent(newerVersions -> out.element("NewerNoncurrentVersions", newerVersions.toString()));
            out.close();
        });
        rule.abortUploadsAfterDays().ifPresent(days -> {
            out.open("AbortIncompleteMultipartUpload");
            out.element("DaysAfterInitiation", days.toString());
            out.close();
        });
        out.close();
    }

    private static void write(XmlWriter out, Filter filter) {
        filter.prefix().ifPresent(prefix -> out.element("Prefix", prefix));
        filter.tags().forEach(out::tag);
        filter.largerThan().ifPresent(size -> out.element("ObjectSizeGreaterThan", size.toString()));
        filter.smallerThan().ifPresent(size -> out.element("ObjectSizeLessThan", size.toString()));
    }

    private static void writeExpiration(XmlWriter out, LifecycleRule rule) {
        Optional<Expiration> expiration = rule.expiration();
        if (expiration.isEmpty() && !rule.expiredMarkersDisabled()) {
            return;
        }
        out.open("Expiration");
        expiration.flatMap(Expiration::days).ifPresent(days -> out.element("Days", days.toString()));
        expiration.flatMap(Expiration::date).ifPresent(date -> out.element("Date", XmlWriter.iso(date)));
        boolean loneMarkers = expiration.filter(Expiration::expiredMarkers).isPresent();
        if (loneMarkers || rule.expiredMarkersDisabled()) {
            out.element("ExpiredObjectDeleteMarker", Boolean.toString(loneMarkers));
        }
        out.close();
    }
}
