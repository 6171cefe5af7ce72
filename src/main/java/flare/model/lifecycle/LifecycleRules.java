package flare.model.lifecycle;

import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.lifecycle.LifecycleRule.Expiration;
import flare.model.lifecycle.LifecycleRule.Noncurrent;
import flare.model.lifecycle.LifecycleRule.Transition;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A bucket's lifecycle rules. Computes when a version or upload expires, without reading a clock or any state. If
 * several rules match, the earliest time wins.
 *
 * @param minimumSize the value of S3's header for the minimum size of transitions, or {@link #NO_MINIMUM_SIZE}
 */
public record LifecycleRules(List<LifecycleRule> rules, String minimumSize) {

    public static final int MAX_RULES = 1000;

    public static final String DEFAULT_MINIMUM_SIZE = "all_storage_classes_128K";

    /** Like the default, but objects of any size can go to GLACIER and DEEP_ARCHIVE. */
    public static final String MINIMUM_SIZE_BY_CLASS = "varies_by_storage_class";

    public static final String NO_MINIMUM_SIZE = "";

    /** The document field for the minimum object size of transitions. The name matches the AWS CLI's output. */
    public static final String MINIMUM_SIZE_FIELD = "TransitionDefaultMinimumObjectSize";

    /** The value of {@link #MINIMUM_SIZE_FIELD} that removes the minimum size. Omitting the field leaves it unchanged. */
    public static final String NO_MINIMUM_SIZE_VALUE = "none";

    private static final long MINIMUM_BYTES = 128 * 1024;

    public LifecycleRules {
        rules = List.copyOf(rules);
        Objects.requireNonNull(minimumSize);
        Set<String> ids = new HashSet<>();
        for (LifecycleRule rule : rules) {
            if (!ids.add(rule.id())) {
                throw new IllegalArgumentException("Duplicate rule id " + rule.id());
            }
        }
    }

    /** The properties of a version that rules depend on. */
    public record Version(ObjectKey key, long size, Map<String, String> tags, Instant written) {

        public static Version of(ObjectInfo info) {
            return new Version(info.key(), info.size(), info.extras().tags(), info.lastModified());
        }
    }

    public record Due(Instant at, LifecycleRule rule) {}

    private Stream<LifecycleRule> enabled() {
        return rules.stream().filter(LifecycleRule::enabled);
    }

    private static Optional<Due> earliest(Stream<Due> all) {
        return all.min(Comparator.comparing(Due::at));
    }

    /** Returns the time at which a current version expires. */
    public Optional<Due> ofCurrent(Version version, LifecycleDays days) {
        return earliest(enabled()
                .filter(rule -> rule.filter().matches(version.key(), version.size(), version.tags()))
                .flatMap(rule -> rule
                        .expiration()
                        .flatMap(expiration -> at(expiration, version.written(), days))
                        .map(at -> new Due(at, rule))
                        .stream()));
    }

    /** Returns the expiration time. A version written after the rule's date expires at the next midnight. */
    private static Optional<Instant> at(Expiration expiration, Instant written, LifecycleDays days) {
        return at(expiration.days(), expiration.date(), written, days);
    }

    private static Optional<Instant> at(
            Optional<Integer> age, Optional<Instant> date, Instant from, LifecycleDays days) {
        if (date.isPresent()) {
            Instant next = days.after(from, 0);
            Instant reached = days.reached(date.get());
            return Optional.of(reached.isAfter(next) ? reached : next);
        }
        return age.map(number -> days.after(from, number));
    }

    public record DueTransition(Transition action, LifecycleRule rule) {}

    /**
     * Returns the transition to the coldest class among those that are due at a midnight.
     *
     * @param noncurrentSince the time at which the version became noncurrent, or empty if it is current
     * @param newer the number of newer noncurrent versions, not counting delete markers
     */
    public Optional<DueTransition> transitionOf(
            Version version, Optional<Instant> noncurrentSince, int newer, Instant midnight, LifecycleDays days) {
        Instant from = noncurrentSince.orElse(version.written());
        return enabled()
                .filter(rule -> !rule.transitions().isEmpty()
                        && rule.filter().matches(version.key(), version.size(), version.tags()))
                .flatMap(rule -> rule.transitions().stream().map(action -> new DueTransition(action, rule)))
                .filter(due -> due.action.noncurrent() == noncurrentSince.isPresent()
                        && (version.size() >= MINIMUM_BYTES || allowsSmallObjects(due))
                        && newer >= due.action.newerKept().orElse(0)
                        && !at(due.action.days(), due.action.date(), from, days)
                                .orElseThrow()
                                .isAfter(midnight))
                .max(Comparator.comparingInt(due -> StorageClasses.COLD.indexOf(due.action.storageClass())));
    }

    /** Returns true if the transition has no minimum object size. As in S3, a size filter in the rule disables the minimum. */
    private boolean allowsSmallObjects(DueTransition due) {
        return due.rule.filter().isBySize()
                || minimumSize.equals(NO_MINIMUM_SIZE)
                || (minimumSize.equals(MINIMUM_SIZE_BY_CLASS)
                        && StorageClasses.isColder(due.action.storageClass(), "GLACIER_IR"));
    }

    public boolean hasTransitions() {
        return transitions().findAny().isPresent();
    }

    /** Lists the transitions of all rules, including disabled ones. */
    public Stream<Transition> transitions() {
        return rules.stream().flatMap(rule -> rule.transitions().stream());
    }

    /** Returns the removal time of a delete marker with no older versions. Ignores rules with tag or size filters. */
    public Optional<Due> ofExpiredMarker(ObjectKey key, Instant written, LifecycleDays days) {
        return earliest(enabled()
                .filter(rule -> rule.filter().matches(key)
                        && rule.filter().tags().isEmpty()
                        && !rule.filter().isBySize())
                .flatMap(rule -> rule
                        .expiration()
                        .flatMap(expiration -> expiration.expiredMarkers()
                                ? Optional.of(days.after(written, 0))
                                : at(expiration, written, days))
                        .map(at -> new Due(at, rule))
                        .stream()));
    }

    /**
     * Returns when a noncurrent version expires.
     *
     * @param since the time at which it became noncurrent
     * @param newer the number of newer noncurrent versions, not counting delete markers
     */
    public Optional<Due> ofNoncurrent(Version version, Instant since, int newer, LifecycleDays days) {
        return earliest(enabled()
                .filter(rule -> rule.filter().matches(version.key(), version.size(), version.tags()))
                .flatMap(rule -> rule
                        .noncurrent()
                        .filter(action -> newer >= action.newerKept().orElse(0))
                        .map(action -> new Due(days.after(since, action.days().orElse(0)), rule))
                        .stream()));
    }

    /** Returns the time at which an incomplete upload is due to be aborted, or empty if no rule applies. */
    public Optional<Due> ofUpload(ObjectKey key, Instant initiated, LifecycleDays days) {
        return earliest(enabled()
                .filter(rule -> rule.filter().matches(key))
                .flatMap(rule ->
                        rule
                                .abortUploadsAfterDays()
                                .map(number -> new Due(days.after(initiated, number), rule))
                                .stream()));
    }

    /** Returns the largest number of noncurrent versions that any rule keeps, or 0 if no rule sets one. */
    public int maxNewerKept() {
        return enabled()
                .flatMap(rule -> Stream.concat(
                        rule.noncurrent().flatMap(Noncurrent::newerKept).stream(),
                        rule.transitions().stream().flatMap(action -> action.newerKept().stream())))
                .mapToInt(kept -> kept)
                .max()
                .orElse(0);
    }

    public boolean abortsUploads() {
        return enabled().anyMatch(rule -> rule.abortUploadsAfterDays().isPresent());
    }
}
