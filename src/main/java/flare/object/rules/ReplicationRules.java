package flare.object.rules;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectKey;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The replication configuration of a bucket. The constructor throws {@link FlareException} if it is invalid. */
public record ReplicationRules(List<ReplicationRule> rules) {

    public static final int MAX_RULES = 1000;
    public static final int MAX_DESTINATIONS = 4;

    public ReplicationRules {
        rules = List.copyOf(rules);
        if (rules.isEmpty() || rules.size() > MAX_RULES) {
            throw new FlareException(
                    Fault.MALFORMED_XML,
                    "A replication configuration must have 1 to " + MAX_RULES + " rules, but has " + rules.size());
        }
        long destinations =
                rules.stream().map(ReplicationRule::destination).distinct().count();
        if (destinations > MAX_DESTINATIONS) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "A bucket can replicate to at most " + MAX_DESTINATIONS + " destinations, but the rules name "
                            + destinations);
        }
        Set<String> ids = new HashSet<>();
        for (ReplicationRule rule : rules) {
            if (!rule.id().isEmpty() && !ids.add(rule.id())) {
                throw FlareException.ofArgument(
                        "ID", rule.id(), "Rule IDs must be unique, but two rules have the ID '" + rule.id() + "'");
            }
        }
    }

    /** Parses a ReplicationConfiguration document. Throws {@link FlareException} if it is invalid. */
    public static ReplicationRules parse(byte[] document) {
        return ReplicationXml.parse(document);
    }

    /** Like {@link #parse}, but also rejects elements that would not be applied. Stored documents can contain them. */
    public static ReplicationRules parseNew(byte[] document) {
        ReplicationXml.rejectExclusions(document);
        return parse(document);
    }

    public byte[] toXml() {
        return ReplicationXml.write(this);
    }

    /** Returns the distinct destinations, including those of disabled rules. */
    public List<Destination> destinations() {
        return rules.stream().map(ReplicationRule::destination).distinct().toList();
    }

    /** Returns the subscriptions that must be stored with these rules. */
    public List<flare.model.change.Destination> subscriptions() {
        return destinations().stream()
                .map(to -> flare.model.change.Destination.replication(
                        to.target(), to.bucket(), enabledFor(to).stream().anyMatch(ReplicationRule::existingObjects)))
                .toList();
    }

    /** Returns the enabled rules for the destination. */
    public List<ReplicationRule> enabledFor(Destination destination) {
        return rules.stream()
                .filter(rule -> rule.enabled() && rule.destination().equals(destination))
                .toList();
    }

    /** Returns the matching rule with the highest priority. Among equal priorities, the first rule wins. */
    public Optional<ReplicationRule> match(Destination destination, ObjectKey key, Map<String, String> tags) {
        return rules.stream()
                .filter(rule -> rule.destination().equals(destination) && rule.matches(key, tags))
                .reduce((best, rule) -> rule.priority() > best.priority() ? rule : best);
    }
}
