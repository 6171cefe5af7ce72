package flare.model.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.model.ObjectKey;
import flare.model.lifecycle.LifecycleRule.Expiration;
import flare.model.lifecycle.LifecycleRule.Filter;
import flare.model.lifecycle.LifecycleRule.Form;
import flare.model.lifecycle.LifecycleRule.Noncurrent;
import flare.model.lifecycle.LifecycleRules.Due;
import flare.model.lifecycle.LifecycleRules.Version;
import flare.model.lifecycle.LifecycleWindows.Window;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LifecycleRulesTest {

    private static final LifecycleDays DAYS = LifecycleDays.REAL;
    private static final Instant WRITTEN = Instant.parse("2026-01-15T10:30:00Z");
    private static final ObjectKey KEY = ObjectKey.of("logs/a");
    private static final Filter ALL = Lifecycles.prefix("");

    /** Uses the example from the S3 documentation. */
    @Test
    void daysAreRoundedUpToTheNextMidnight() {
        assertThat(current(expiring(ALL, 1), version())).contains(Instant.parse("2026-01-17T00:00:00Z"));
        assertThat(DAYS.after(Instant.parse("2026-01-15T00:00:00Z"), 1)).isEqualTo("2026-01-17T00:00:00Z");
        assertThat(DAYS.after(Instant.parse("2026-01-14T23:59:59.999Z"), 1)).isEqualTo("2026-01-16T00:00:00Z");
    }

    @ParameterizedTest
    @CsvSource({
        "all_storage_classes_128K, GLACIER, 131071, false, false",
        "all_storage_classes_128K, GLACIER, 131072, false, true",
        "all_storage_classes_128K, GLACIER, 100, true, true",
        "varies_by_storage_class, GLACIER_IR, 100, false, false",
        "varies_by_storage_class, GLACIER, 100, false, true",
        "'', STANDARD_IA, 100, false, true"
    })
    void transitionsObeyTheMinimumSize(String minimum, String storageClass, long size, boolean bySize, boolean due) {
        Filter filter =
                bySize ? new Filter(Form.SINGLE, Optional.empty(), Map.of(), Optional.of(10L), Optional.empty()) : ALL;
        var action =
                new LifecycleRule.Transition(storageClass, false, Optional.of(0), Optional.empty(), Optional.empty());
        var rule = new LifecycleRule(
                "cold", true, filter, Optional.empty(), Optional.empty(), Optional.empty(), false, List.of(action));

        var found = new LifecycleRules(List.of(rule), minimum)
                .transitionOf(
                        new Version(KEY, size, Map.of(), WRITTEN),
                        Optional.empty(),
                        0,
                        Instant.parse("2026-02-01T00:00:00Z"),
                        DAYS);

        assertThat(found.isPresent()).isEqualTo(due);
    }

    @Test
    void pastDateAppliesToLaterWrites() {
        Instant date = Instant.parse("2026-02-01T00:00:00Z");
        LifecycleRule rule = rule(ALL, new Expiration(Optional.empty(), Optional.of(date), false));
        assertThat(current(rule, version())).contains(date);
        assertThat(current(rule, written(Instant.parse("2026-03-05T07:00:00Z"))))
                .contains(Instant.parse("2026-03-06T00:00:00Z"));
    }

    @Test
    void allFilterConditionsMustMatch() {
        Filter filter = new Filter(
                Form.AND, Optional.of("logs/"), Map.of("a", "1", "b", "2"), Optional.of(10L), Optional.of(20L));
        Map<String, String> tags = Map.of("a", "1", "b", "2", "c", "3");
        assertThat(current(expiring(filter, 1), new Version(KEY, 11, tags, WRITTEN)))
                .isPresent();
        assertThat(current(expiring(filter, 1), new Version(KEY, 10, tags, WRITTEN)))
                .isEmpty();
        assertThat(current(expiring(filter, 1), new Version(KEY, 20, tags, WRITTEN)))
                .isEmpty();
        assertThat(current(expiring(filter, 1), new Version(KEY, 11, Map.of("a", "1", "b", "3"), WRITTEN)))
                .isEmpty();
        assertThat(current(expiring(filter, 1), new Version(ObjectKey.of("log"), 11, tags, WRITTEN)))
                .isEmpty();
    }

    @Test
    void earliestEnabledRuleWins() {
        LifecycleRule off = new LifecycleRule(
                "off",
                false,
                ALL,
                Optional.of(Lifecycles.afterDays(1)),
                Optional.empty(),
                Optional.empty(),
                false,
                List.of());
        LifecycleRules rules = Lifecycles.of(
                List.of(named("late", expiring(ALL, 9)), named("early", expiring(Lifecycles.prefix("logs/"), 3)), off));
        Due due = rules.ofCurrent(version(), DAYS).orElseThrow();
        assertThat(due.rule().id()).isEqualTo("early");
        assertThat(due.at()).isEqualTo("2026-01-19T00:00:00Z");
        assertThat(rules.ofCurrent(new Version(ObjectKey.of("x"), 1, Map.of(), WRITTEN), DAYS)
                        .orElseThrow()
                        .rule()
                        .id())
                .isEqualTo("late");
    }

    @Test
    void noncurrentAgeStartsAtSuccessorAndNewestVersionsAreKept() {
        LifecycleRules rules = Lifecycles.of(List.of(new LifecycleRule(
                "r",
                true,
                ALL,
                Optional.empty(),
                Optional.of(new Noncurrent(Optional.of(2), Optional.of(3))),
                Optional.empty(),
                false,
                List.of())));
        Instant since = Instant.parse("2026-05-01T12:00:00Z");
        assertThat(rules.ofNoncurrent(version(), since, 2, DAYS)).isEmpty();
        assertThat(rules.ofNoncurrent(version(), since, 3, DAYS).map(Due::at))
                .contains(Instant.parse("2026-05-04T00:00:00Z"));
        assertThat(rules.ofCurrent(version(), DAYS)).isEmpty();
        assertThat(rules.maxNewerKept()).isEqualTo(3);
    }

    @Test
    void expiredMarkerIsRemovedOnlyByRulesWithoutTagOrSizeFilter() {
        LifecycleRule markers = rule(ALL, new Expiration(Optional.empty(), Optional.empty(), true));
        assertThat(marker(markers)).contains(Instant.parse("2026-01-16T00:00:00Z"));
        assertThat(current(markers, version())).isEmpty();
        assertThat(marker(expiring(ALL, 5))).contains(Instant.parse("2026-01-21T00:00:00Z"));
        Filter tagged = new Filter(Form.SINGLE, Optional.empty(), Map.of("a", "1"), Optional.empty(), Optional.empty());
        Filter small = new Filter(Form.SINGLE, Optional.empty(), Map.of(), Optional.empty(), Optional.of(9L));
        assertThat(marker(expiring(tagged, 5))).isEmpty();
        assertThat(marker(expiring(small, 5))).isEmpty();
    }

    @Test
    void rejectsRulesWithMissingOrConflictingActions() {
        assertThatThrownBy(() -> new LifecycleRule(
                        "r", true, ALL, Optional.empty(), Optional.empty(), Optional.empty(), false, List.of()))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Expiration(Optional.of(1), Optional.of(WRITTEN), false))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Noncurrent(Optional.empty(), Optional.empty()))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Noncurrent(Optional.of(1), Optional.of(Noncurrent.MAX_KEPT + 1)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Lifecycles.of(List.of(expiring(ALL, 1), expiring(ALL, 2))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** The amount of work does not depend on the age of the bucket. */
    @Test
    void eachRunScansOneDayPerDayCount() {
        LifecycleRules rules = Lifecycles.of(
                List.of(named("a", expiring(ALL, 30)), named("b", expiring(ALL, 7)), named("c", expiring(ALL, 7))));
        Instant midnight = Instant.parse("2026-06-30T00:00:00Z");
        List<Window> windows =
                LifecycleWindows.of(rules, Optional.of(midnight.minus(Duration.ofDays(1))), midnight, DAYS);
        assertThat(windows)
                .containsExactly(
                        new Window(millis("2026-05-30T00:00:00Z"), millis("2026-05-31T00:00:00Z")),
                        new Window(millis("2026-06-22T00:00:00Z"), millis("2026-06-23T00:00:00Z")));
        assertThat(LifecycleWindows.of(rules, Optional.empty(), midnight, DAYS))
                .containsExactly(new Window(0, millis("2026-06-23T00:00:00Z")));
        assertThat(LifecycleWindows.of(rules, Optional.of(midnight), midnight, DAYS))
                .isEmpty();
    }

    /** The reference implementation checks for every version whether it has just become due. */
    @Test
    void windowsCoverEverythingDueBetweenTwoMidnights() {
        Random random = new Random(7);
        LifecycleDays days = new LifecycleDays(Duration.ofMillis(10));
        for (int run = 0; run < 3_000; run++) {
            List<LifecycleRule> some = new ArrayList<>();
            for (int i = 0; i <= random.nextInt(3); i++) {
                Expiration expiration = random.nextBoolean()
                        ? Lifecycles.afterDays(1 + random.nextInt(6))
                        : new Expiration(
                                Optional.empty(), Optional.of(Instant.ofEpochMilli(10L * random.nextInt(30))), false);
                some.add(named("r" + i, rule(ALL, expiration)));
            }
            LifecycleRules rules = Lifecycles.of(some);
            Instant midnight = Instant.ofEpochMilli(10L * (1 + random.nextInt(30)));
            Optional<Instant> handled = random.nextInt(4) == 0
                    ? Optional.empty()
                    : Optional.of(midnight.minusMillis(10L * random.nextInt(5)))
                            .filter(last -> last.toEpochMilli() > 0);
            List<Window> windows = LifecycleWindows.of(rules, handled, midnight, days);
            for (int millis = 0; millis < 300; millis++) {
                long written = millis;
                Instant due = rules.ofCurrent(written(Instant.ofEpochMilli(written)), days)
                        .orElseThrow()
                        .at();
                boolean became =
                        !due.isAfter(midnight) && handled.map(due::isAfter).orElse(true);
                boolean read = windows.stream()
                        .anyMatch(window -> written >= window.fromMillis() && written < window.toMillis());
                assertThat(!became || read)
                        .as(
                                "run %d: written %d, due %s, at %s after %s by %s",
                                run, written, due, midnight, handled, rules)
                        .isTrue();
            }
        }
    }

    private static long millis(String time) {
        return Instant.parse(time).toEpochMilli();
    }

    private static Version version() {
        return written(WRITTEN);
    }

    private static Version written(Instant at) {
        return new Version(KEY, 15, Map.of(), at);
    }

    private static LifecycleRule expiring(Filter filter, int days) {
        return rule(filter, Lifecycles.afterDays(days));
    }

    private static LifecycleRule rule(Filter filter, Expiration expiration) {
        return new LifecycleRule(
                "r", true, filter, Optional.of(expiration), Optional.empty(), Optional.empty(), false, List.of());
    }

    private static LifecycleRule named(String id, LifecycleRule rule) {
        return new LifecycleRule(
                id,
                rule.enabled(),
                rule.filter(),
                rule.expiration(),
                rule.noncurrent(),
                rule.abortUploadsAfterDays(),
                false,
                List.of());
    }

    private static Optional<Instant> current(LifecycleRule rule, Version version) {
        return Lifecycles.of(List.of(rule)).ofCurrent(version, DAYS).map(Due::at);
    }

    private static Optional<Instant> marker(LifecycleRule rule) {
        return Lifecycles.of(List.of(rule)).ofExpiredMarker(KEY, WRITTEN, DAYS).map(Due::at);
    }
}
