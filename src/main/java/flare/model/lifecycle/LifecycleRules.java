package flare.model.lifecycle;

import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.lifecycle.LifecycleRule.Expiration;
import flare.model.lifecycle.LifecycleRule.Noncurrent;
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
 * A bucket's lifecycle rules, and what they say of one version or upload. Where several fit, the earliest midnight counts. Knows
 * no clock and no state.
 *
 * @param minimumSize what a client said of the least size for transitions, which there are none of: it wants to hear it again
 */
public record LifecycleRules(List<LifecycleRule> rules, String minimumSize) {

    public static final int MAX_RULES = 1000;

    /** Unless a client said otherwise. */
    public static final String DEFAULT_MINIMUM_SIZE = "all_storage_classes_128K";

    public LifecycleRules {
        rules = List.copyOf(rules);
        Objects.requireNonNull(minimumSize);
        Set<String> ids = new HashSet<>();
        for (LifecycleRule rule : rules) {
            if (!ids.add(rule.id())) {
                throw new IllegalArgumentException("two rules have the id " + rule.id());
            }
        }
    }

    public LifecycleRules(List<LifecycleRule> rules) {
        this(rules, DEFAULT_MINIMUM_SIZE);
    }

    /** Returns the same rules, each {@link LifecycleRule#normalized}. */
    public LifecycleRules normalized() {
        return new LifecycleRules(rules.stream().map(LifecycleRule::normalized).toList(), minimumSize);
    }

    /** What rules look at. */
    public record Version(ObjectKey key, long size, Map<String, String> tags, Instant written) {

        public static Version of(ObjectInfo info) {
            return new Version(info.key(), info.size(), info.extras().tags(), info.lastModified());
        }
    }

    /** That something goes, when, and by which rule. */
    public record Due(Instant at, LifecycleRule rule) {}

    private Stream<LifecycleRule> enabled() {
        return rules.stream().filter(LifecycleRule::enabled);
    }

    private static Optional<Due> earliest(Stream<Due> all) {
        return all.min(Comparator.comparing(Due::at));
    }

    /** When an object goes that is its key's newest version. */
    public Optional<Due> ofCurrent(Version version, LifecycleDays days) {
        return earliest(enabled()
                .filter(rule -> rule.filter().matches(version.key(), version.size(), version.tags()))
                .flatMap(rule -> rule
                        .expiration()
                        .flatMap(expiration -> at(expiration, version.written(), days))
                        .map(at -> new Due(at, rule))
                        .stream()));
    }

    /** A date that has passed goes on counting: what is written after it goes at the next midnight. */
    private static Optional<Instant> at(Expiration expiration, Instant written, LifecycleDays days) {
        if (expiration.date().isPresent()) {
            Instant next = days.after(written, 0);
            Instant date = expiration.date().get();
            return Optional.of(date.isAfter(next) ? date : next);
        }
        return expiration.days().map(number -> days.after(written, number));
    }

    /** When a delete marker goes that is the last of its key. It has no tags and no size by which a rule could find it. */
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
     * When a version goes that is not its key's newest.
     *
     * @param since when the next newer one came
     * @param newer how many others are between it and the newest; delete markers don't count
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

    /** When an upload that nobody finishes is given up; empty: no rule is about it. */
    public Optional<Due> ofUpload(ObjectKey key, Instant initiated, LifecycleDays days) {
        return earliest(enabled()
                .filter(rule -> rule.filter().matches(key))
                .flatMap(rule ->
                        rule
                                .abortUploadsAfterDays()
                                .map(number -> new Due(days.after(initiated, number), rule))
                                .stream()));
    }

    /** The most versions behind the newest that a rule keeps; 0 where none counts them. */
    public int maxNewerKept() {
        return enabled()
                .flatMap(rule -> rule.noncurrent().flatMap(Noncurrent::newerKept).stream())
                .mapToInt(kept -> kept)
                .max()
                .orElse(0);
    }

    public boolean abortsUploads() {
        return enabled().anyMatch(rule -> rule.abortUploadsAfterDays().isPresent());
    }
}
