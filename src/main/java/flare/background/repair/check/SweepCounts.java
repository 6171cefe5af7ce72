package flare.background.repair.check;

import flare.background.worker.SavedScan;
import java.util.Map;

/** The counts of one pass of the {@link OrphanSweep}. */
final class SweepCounts {

    long checked;
    long orphans;
    long inFlight;

    /** The orphans that count toward the safety limit, in the first and in the second phase. */
    long unexpected;

    long freed;

    /** True in the second phase. */
    boolean freeing;

    static SweepCounts of(SavedScan.Position position) {
        SweepCounts counts = new SweepCounts();
        counts.checked = position.number("checked");
        counts.orphans = position.number("orphans");
        counts.inFlight = position.number("in-flight");
        counts.unexpected = position.number("unexpected");
        counts.freed = position.number("freed");
        counts.freeing = position.number("freeing") == 1;
        return counts;
    }

    Map<String, Long> toNumbers() {
        return Map.of(
                "checked",
                checked,
                "orphans",
                orphans,
                "in-flight",
                inFlight,
                "unexpected",
                unexpected,
                "freed",
                freed,
                "freeing",
                freeing ? 1L : 0L);
    }
}
