package flare.s3.op;

import flare.util.xml.XmlElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Handles MinIO's dialect of lifecycle rules. Forms with a clear meaning can be rewritten as S3 writes them. Extensions
 * that neither S3 nor Flare supports are rejected, with a message that explains how to rewrite the rule.
 */
final class MinioLifecycle {

    private static final String NEWER = "NewerNoncurrentVersions";

    private static final String NONCURRENT_WARNING =
            " NoncurrentVersionExpiration also deletes the old versions of objects that still exist";

    private static final Map<String, String> REMEDIES = Map.of(
            "ExpiredObjectAllVersions",
            "Remove it. To delete older versions as well, add NoncurrentVersionExpiration to the rule."
                    + NONCURRENT_WARNING,
            "AllVersionsExpiration",
            "Replace it with Expiration and NoncurrentVersionExpiration." + NONCURRENT_WARNING,
            "DelMarkerExpiration",
            "Replace it with NoncurrentVersionExpiration, and set ExpiredObjectDeleteMarker in the Expiration element."
                    + NONCURRENT_WARNING,
            "MaxNoncurrentVersions",
            "Rename it to NewerNoncurrentVersions");

    private MinioLifecycle() {}

    /** Returns the rule in S3's form. Anything unclear is left as it is, so that the parser rejects it. */
    static XmlElement toS3(XmlElement rule) {
        List<XmlElement> children = new ArrayList<>();
        boolean hasPrefix = rule.child("Prefix").isPresent();
        if (!hasPrefix && rule.child("Filter").isEmpty()) {
            children.add(XmlElement.of("Filter", ""));
        }
        for (XmlElement child : rule.children()) {
            switch (child.name()) {
                case "Filter" -> {
                    if (!hasPrefix || !isEmpty(child)) {
                        children.add(filter(child));
                    }
                }
                case "Expiration" -> children.add(without(child, "ExpiredObjectAllVersions", "false"));
                case "NoncurrentVersionExpiration" -> children.add(noncurrent(child));
                default -> children.add(child);
            }
        }
        return rule.withChildren(children);
    }

    /** MinIO's clients omit an empty tag value, and older ones write an empty element for each unused condition. */
    private static XmlElement filter(XmlElement filter) {
        boolean hasCondition = !filter.children().stream().allMatch(MinioLifecycle::isEmpty);
        return filter.withChildren(filter.children().stream()
                .filter(child -> !(hasCondition && Set.of("And", "Tag").contains(child.name()) && isEmpty(child)))
                .map(child -> switch (child.name()) {
                    case "And" -> filter(child);
                    case "Tag" ->
                        child.child("Value").isPresent()
                                ? child
                                : child.withChildren(
                                        Stream.concat(child.children().stream(), Stream.of(XmlElement.of("Value", "")))
                                                .toList());
                    default -> child;
                })
                .toList());
    }

    private static XmlElement noncurrent(XmlElement action) {
        XmlElement renamed = action.withChildren(action.children().stream()
                .map(child -> child.name().equals("MaxNoncurrentVersions") ? XmlElement.of(NEWER, child.text()) : child)
                .toList());
        return without(renamed, NEWER, "0");
    }

    private static XmlElement without(XmlElement parent, String name, String value) {
        return parent.withChildren(parent.children().stream()
                .filter(child ->
                        !(child.name().equals(name) && child.text().strip().equals(value)))
                .toList());
    }

    private static boolean isEmpty(XmlElement element) {
        return !element.hasChildren() && element.text().isBlank();
    }

    static void rejectExtensions(XmlElement parent) {
        for (XmlElement child : parent.children()) {
            String remedy = REMEDIES.get(child.name());
            if (remedy != null) {
                throw XmlElement.malformed(
                        child.name() + " is a MinIO extension that Flare does not support. " + remedy);
            }
        }
    }
}
