package flare.s3.op;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.lifecycle.LifecycleRule.Expiration;
import flare.model.lifecycle.LifecycleRule.Noncurrent;
import flare.model.lifecycle.LifecycleRule.Transition;
import flare.model.lifecycle.StorageClasses;
import flare.s3.wire.S3Errors;
import flare.s3.wire.XmlWriter;
import flare.util.xml.XmlElement;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Parses and renders the transitions of a lifecycle rule. Unlike S3, Flare requires no minimum number of days. */
final class TransitionXml {

    static final String CURRENT = "Transition";
    static final String NONCURRENT = "NoncurrentVersionTransition";

    private TransitionXml() {}

    static List<Transition> parse(XmlElement rule, Optional<Expiration> expiration, Optional<Noncurrent> noncurrent) {
        List<Transition> current =
                rule.all(CURRENT).stream().map(TransitionXml::parseCurrent).toList();
        List<Transition> older = rule.all(NONCURRENT).stream()
                .map(TransitionXml::parseNoncurrent)
                .toList();
        check(current, expiration.flatMap(Expiration::days), expiration.flatMap(Expiration::date));
        check(older, noncurrent.flatMap(Noncurrent::days), Optional.empty());
        return Stream.concat(current.stream(), older.stream()).toList();
    }

    private static Transition parseCurrent(XmlElement action) {
        action.allowOnly("Days", "Date", "StorageClass");
        Optional<Instant> date = action.child("Date").map(LifecycleXml::date);
        Optional<Integer> days = action.child("Days").map(element -> number(element, 0, Integer.MAX_VALUE));
        if (days.isPresent() && date.isPresent()) {
            throw XmlElement.malformed("A Transition must have either Days or Date, but has both");
        }
        // Some clients omit a number that is 0.
        return new Transition(
                storageClass(action),
                false,
                date.isPresent() ? days : Optional.of(days.orElse(0)),
                date,
                Optional.empty());
    }

    private static Transition parseNoncurrent(XmlElement action) {
        action.allowOnly("NoncurrentDays", "NewerNoncurrentVersions", "StorageClass");
        return new Transition(
                storageClass(action),
                true,
                Optional.of(action.child("NoncurrentDays")
                        .map(element -> number(element, 0, Integer.MAX_VALUE))
                        .orElse(0)),
                Optional.empty(),
                action.child("NewerNoncurrentVersions").map(element -> number(element, 1, Noncurrent.MAX_KEPT_IN_S3)));
    }

    private static String storageClass(XmlElement action) {
        String name = action.value("StorageClass");
        if (name.equals(StorageClasses.STANDARD)) {
            throw new FlareException(
                    Fault.NOT_IMPLEMENTED,
                    "Transitions go only to colder storage classes. To return an object to STANDARD, copy it onto itself");
        }
        if (!StorageClasses.COLD.contains(name)) {
            throw new FlareException(
                    Fault.NOT_IMPLEMENTED,
                    "Transitions to '" + name
                            + "' are not implemented. Flare has no remote tiers, and moves objects only to "
                            + String.join(", ", StorageClasses.COLD));
        }
        return name;
    }

    private static int number(XmlElement element, int min, int max) {
        long number = LifecycleXml.number(element);
        if (number < min || number > max) {
            throw S3Errors.invalid(element.name(), element.text(), "between " + min + " and " + max);
        }
        return (int) number;
    }

    private static void check(List<Transition> actions, Optional<Integer> expiryDays, Optional<Instant> expiryDate) {
        if (actions.stream().map(Transition::storageClass).distinct().count() < actions.size()) {
            throw new FlareException(
                    Fault.INVALID_REQUEST, "The transitions of a rule must have different storage classes");
        }
        for (Transition action : actions) {
            boolean isLate = action.days().isPresent()
                    ? expiryDays.filter(days -> days <= action.days().get()).isPresent()
                    : expiryDate
                            .filter(date -> !date.isAfter(action.date().orElseThrow()))
                            .isPresent();
            if (isLate) {
                throw new FlareException(
                        Fault.INVALID_ARGUMENT,
                        "The transition to " + action.storageClass() + " must come before the rule's expiration");
            }
        }
    }

    static void write(XmlWriter out, Transition action) {
        out.open(action.noncurrent() ? NONCURRENT : CURRENT);
        action.days().ifPresent(days -> out.element(action.noncurrent() ? "NoncurrentDays" : "Days", days.toString()));
        action.date().ifPresent(date -> out.element("Date", XmlWriter.iso(date)));
        action.newerKept().ifPresent(kept -> out.element("NewerNoncurrentVersions", kept.toString()));
        out.element("StorageClass", action.storageClass());
        out.close();
    }
}
