package flare.cli.migrate;

import flare.model.FlareException;
import flare.s3.LocalClient;
import flare.util.xml.XmlElement;
import flare.util.xml.XmlText;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Converts a source's lifecycle rules into rules that Flare accepts. A rule that cannot be expressed is left out and
 * never approximated, because an approximation could delete more than the original.
 */
final class LifecycleTranslation {

    private static final Set<String> TRANSITIONS = Set.of("Transition", "NoncurrentVersionTransition");
    private static final Set<String> ACTIONS = Set.of(
            "Expiration",
            "NoncurrentVersionExpiration",
            "AbortIncompleteMultipartUpload",
            "DelMarkerExpiration",
            "AllVersionsExpiration");

    private LifecycleTranslation() {}

    /** Returns empty if no rule remains. */
    static Optional<String> translate(XmlElement configuration, Notes notes) {
        StringBuilder rules = new StringBuilder();
        for (XmlElement rule : configuration.all("Rule")) {
            String name = "lifecycle rule '" + rule.optionalValue("ID").orElse("") + "'";
            List<XmlElement> kept = rule.children().stream()
                    .filter(child -> !TRANSITIONS.contains(child.name()))
                    .toList();
            if (kept.size() < rule.children().size()) {
                notes.difference("The transitions of " + name + " are left out, because Flare has no remote tiers");
                if (kept.stream().noneMatch(child -> ACTIONS.contains(child.name()))) {
                    continue;
                }
            }
            boolean hasFilter =
                    rule.child("Filter").or(() -> rule.child("Prefix")).isPresent();
            String xml = "<Rule>" + (hasFilter ? "" : "<Filter/>") + render(kept) + "</Rule>";
            try {
                LocalClient.parseLifecycle(document(xml));
                rules.append(xml);
            } catch (FlareException e) {
                notes.missingSetting("The " + name + " is left out. " + e.getMessage());
            }
        }
        return rules.isEmpty() ? Optional.empty() : Optional.of(document(rules.toString()));
    }

    private static String document(String rules) {
        return "<LifecycleConfiguration>" + rules + "</LifecycleConfiguration>";
    }

    static String render(List<XmlElement> elements) {
        return elements.stream()
                .filter(element -> !isDisabledExtension(element))
                .map(element -> "<" + element.name() + ">"
                        + (element.hasChildren() ? render(element.children()) : XmlText.escape(element.text()))
                        + "</" + element.name() + ">")
                .collect(Collectors.joining());
    }

    private static boolean isDisabledExtension(XmlElement element) {
        return element.name().equals("ExpiredObjectAllVersions")
                && element.text().strip().equals("false");
    }
}
