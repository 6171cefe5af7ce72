package flare.model.lifecycle;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Computes the ranges of write times (windows) that a lifecycle run must scan to find the versions that expired since
 * the last run. Each day count in a rule yields one window, which is as long as the time since the last run. A daily
 * run therefore reads only one day's versions per window instead of scanning the whole bucket.
 */
public final class LifecycleWindows {

    /** A range of write times. The start is inclusive and the end is exclusive. */
    public record Window(long fromMillis, long toMillis) {

        private boolean isEmpty() {
            return fromMillis >= toMillis;
        }
    }

    private LifecycleWindows() {}

    /**
     * Returns sorted, non-overlapping windows.
     *
     * @param handled the last midnight for which these same rules were applied, or empty if they never were
     */
    public static List<Window> of(
            LifecycleRules rules, Optional<Instant> handled, Instant midnight, LifecycleDays days) {
        List<Window> windows = new ArrayList<>();
        for (LifecycleRule rule : rules.rules()) {
            if (rule.enabled()) {
                rule.expiration()
                        .ifPresent(expiration ->
                                windows.add(of(expiration.days(), expiration.date(), handled, midnight, days)));
                for (LifecycleRule.Transition action : rule.transitions()) {
                    windows.add(of(action.days(), action.date(), handled, midnight, days));
                    action.newerKept().ifPresent(kept -> windows.add(of(0, handled, midnight, days)));
                }
                rule.noncurrent().ifPresent(noncurrent -> {
                    windows.add(of(noncurrent.days().orElse(0), handled, midnight, days));
                    // Also scan recent writes, because a new version can push an older version out of the N noncurrent
                    // versions that the rule keeps.
                    noncurrent.newerKept().ifPresent(kept -> windows.add(of(0, handled, midnight, days)));
                });
            }
        }
        return merge(windows);
    }

    private static Window of(
            Optional<Integer> age,
            Optional<Instant> fixedDate,
            Optional<Instant> handled,
            Instant midnight,
            LifecycleDays days) {
        if (fixedDate.isEmpty()) {
            return of(age.orElse(0), handled, midnight, days);
        }
        Instant date = days.reached(fixedDate.get());
        if (date.isAfter(midnight)) {
            return new Window(0, 0);
        }
        return of(0, handled.filter(last -> !last.isBefore(date)), midnight, days);
    }

    private static Window of(int number, Optional<Instant> handled, Instant midnight, LifecycleDays days) {
        return new Window(
                handled.map(last -> Math.max(0, days.dueBefore(last, number).toEpochMilli()))
                        .orElse(0L),
                days.dueBefore(midnight, number).toEpochMilli());
    }

    private static List<Window> merge(List<Window> windows) {
        List<Window> merged = new ArrayList<>();
        List<Window> ordered = windows.stream()
                .filter(window -> !window.isEmpty())
                .sorted(Comparator.comparingLong(Window::fromMillis))
                .toList();
        for (Window window : ordered) {
            Window last = merged.isEmpty() ? null : merged.getLast();
            if (last != null && window.fromMillis() <= last.toMillis()) {
                merged.set(
                        merged.size() - 1, new Window(last.fromMillis(), Math.max(last.toMillis(), window.toMillis())));
            } else {
                merged.add(window);
            }
        }
        return merged;
    }
}
