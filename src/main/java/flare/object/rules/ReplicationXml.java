package flare.object.rules;

import static flare.util.xml.XmlText.element;
import static flare.util.xml.XmlText.parent;

import flare.model.Fault;
import flare.model.FlareException;
import flare.util.xml.RuleList;
import flare.util.xml.XmlElement;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Parses and renders replication configurations. MinIO's clients write an empty element for each value that is not set,
 * so an empty element is treated as absent.
 */
final class ReplicationXml {

    private static final String ROOT = "ReplicationConfiguration";
    private static final int MAX_ELEMENTS = 64_000;
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,10}");

    private record Filter(String prefix, Map<String, String> tags) {}

    private ReplicationXml() {}

    static ReplicationRules parse(byte[] document) {
        XmlElement root = XmlElement.parse(document, ROOT, MAX_ELEMENTS).allowOnly("Role", "Rule");
        String role = root.optionalValue("Role").orElse("");
        return new ReplicationRules(RuleList.parse(root.all("Rule"), "Replication rule", rule -> rule(rule, role)));
    }

    /** Rejects a rule that excludes something that Flare always replicates. */
    static void rejectExclusions(byte[] document) {
        RuleList.parse(XmlElement.parse(document, ROOT, MAX_ELEMENTS).all("Rule"), "Replication rule", rule -> {
            rule.child("SourceSelectionCriteria").ifPresent(criteria -> {
                if (!option(criteria, "SseKmsEncryptedObjects").orElse(true)) {
                    throw notImplemented(
                            "Disabling SseKmsEncryptedObjects", "Use a Filter to leave out the encrypted objects");
                }
                if (!option(criteria, "ReplicaModifications").orElse(true)) {
                    throw notImplemented(
                            "Disabling ReplicaModifications",
                            "Changes to the tags and lock of a replica are always replicated");
                }
            });
            return rule;
        });
    }

    static byte[] write(ReplicationRules rules) {
        String list = rules.rules().stream().map(ReplicationXml::write).collect(Collectors.joining());
        return parent(ROOT, element("Role", ""), list).getBytes(StandardCharsets.UTF_8);
    }

    private static ReplicationRule rule(XmlElement rule, String role) {
        rule.allowOnly(
                "ID",
                "Status",
                "Priority",
                "Filter",
                "Prefix",
                "Destination",
                "DeleteMarkerReplication",
                "DeleteReplication",
                "ExistingObjectReplication",
                "SourceSelectionCriteria");
        rule.child("SourceSelectionCriteria")
                .ifPresent(criteria -> criteria.allowOnly("ReplicaModifications", "SseKmsEncryptedObjects"));
        Filter filter = filter(rule);
        // In S3's first schema, which has no Filter, delete markers are always replicated.
        boolean firstSchema = rule.child("Filter").isEmpty();
        return new ReplicationRule(
                rule.optionalValue("ID").orElse(""),
                isEnabled("Status", rule.value("Status")),
                priority(rule),
                filter.prefix(),
                filter.tags(),
                destination(rule.only("Destination"), role),
                option(rule, "DeleteMarkerReplication").orElse(firstSchema),
                option(rule, "DeleteReplication").orElse(false),
                option(rule, "ExistingObjectReplication").orElse(false));
    }

    private static int priority(XmlElement rule) {
        String text = nonEmptyValue(rule, "Priority").orElse("0");
        if (!NUMBER.matcher(text).matches() || Long.parseLong(text) > Integer.MAX_VALUE) {
            throw XmlElement.malformed(
                    "Priority must be a number from 0 to " + Integer.MAX_VALUE + ", but is '" + text + "'");
        }
        return Integer.parseInt(text);
    }

    private static Filter filter(XmlElement rule) {
        List<XmlElement> parents = new ArrayList<>(List.of(rule));
        rule.child("Filter").ifPresent(filter -> {
            parents.add(filter.allowOnly("Prefix", "Tag", "And"));
            filter.child("And").ifPresent(and -> parents.add(and.allowOnly("Prefix", "Tag")));
        });
        List<String> prefixes = parents.stream()
                .flatMap(parent -> parent.child("Prefix").stream())
                .map(XmlElement::text)
                .filter(prefix -> !prefix.isEmpty())
                .distinct()
                .toList();
        if (prefixes.size() > 1) {
            throw XmlElement.malformed(
                    "A rule can have only one prefix, but has " + prefixes + ". Use one rule for each");
        }
        Map<String, String> tags = new TreeMap<>();
        parents.forEach(parent -> parent.all("Tag").forEach(tag -> addTag(tags, tag.allowOnly("Key", "Value"))));
        return new Filter(prefixes.isEmpty() ? "" : prefixes.get(0), tags);
    }

    private static void addTag(Map<String, String> tags, XmlElement tag) {
        String key = tag.child("Key").map(XmlElement::text).orElse("");
        String value = tag.child("Value").map(XmlElement::text).orElse("");
        if (key.isEmpty() && !value.isEmpty()) {
            throw XmlElement.malformed("The tag with the value '" + value + "' has no Key");
        }
        if (!key.isEmpty() && tags.put(key, value) != null) {
            throw new FlareException(Fault.INVALID_REQUEST, "The filter has two tags with the key '" + key + "'");
        }
    }

    private static Destination destination(XmlElement destination, String role) {
        destination.allowOnly(
                "Bucket",
                "Account",
                "StorageClass",
                "Metrics",
                "ReplicationTime",
                "AccessControlTranslation",
                "EncryptionConfiguration");
        if (destination
                .child("AccessControlTranslation")
                .filter(XmlElement::hasChildren)
                .isPresent()) {
            throw notImplemented(
                    "AccessControlTranslation", "Replicas always belong to the user of the target's access key");
        }
        if (destination
                .child("EncryptionConfiguration")
                .filter(XmlElement::hasChildren)
                .isPresent()) {
            throw notImplemented(
                    "EncryptionConfiguration",
                    "Set default encryption on the destination bucket, or the target's option kms-key-id");
        }
        String storageClass = nonEmptyValue(destination, "StorageClass").orElse("STANDARD");
        if (!storageClass.equals("STANDARD")) {
            throw notImplemented(
                    "StorageClass " + storageClass, "Use a lifecycle transition at the destination instead");
        }
        return Destination.parse(role, destination.value("Bucket"));
    }

    private static FlareException notImplemented(String element, String advice) {
        return new FlareException(
                Fault.NOT_IMPLEMENTED, element + " is not supported. Remove it from the rule. " + advice);
    }

    private static Optional<Boolean> option(XmlElement rule, String name) {
        return rule.child(name)
                .flatMap(option -> nonEmptyValue(option.allowOnly("Status"), "Status"))
                .map(status -> isEnabled("The Status of " + name, status));
    }

    private static Optional<String> nonEmptyValue(XmlElement parent, String name) {
        return parent.optionalValue(name).filter(value -> !value.isEmpty());
    }

    private static boolean isEnabled(String subject, String status) {
        return switch (status) {
            case "Enabled" -> true;
            case "Disabled" -> false;
            default -> throw XmlElement.malformed(subject + " must be Enabled or Disabled, but is '" + status + "'");
        };
    }

    private static String write(ReplicationRule rule) {
        String prefix = element("Prefix", rule.prefix());
        String tags = rule.tags().entrySet().stream()
                .map(tag -> parent("Tag", element("Key", tag.getKey()), element("Value", tag.getValue())))
                .collect(Collectors.joining());
        return parent(
                "Rule",
                rule.id().isEmpty() ? "" : element("ID", rule.id()),
                status(rule.enabled()),
                element("Priority", Integer.toString(rule.priority())),
                parent("Filter", tags.isEmpty() ? prefix : parent("And", prefix, tags)),
                parent("DeleteMarkerReplication", status(rule.deleteMarkers())),
                parent("DeleteReplication", status(rule.versionDeletes())),
                parent("ExistingObjectReplication", status(rule.existingObjects())),
                parent("Destination", element("Bucket", rule.destination().arn())));
    }

    private static String status(boolean enabled) {
        return element("Status", enabled ? "Enabled" : "Disabled");
    }
}
