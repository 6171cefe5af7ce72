package flare.data.pack;

import java.util.HashMap;
import java.util.Map;

/**
 * Backoff for the packs that compaction could not empty because of a corrupt copy or a read error. It keeps compaction
 * from reading a bad sector in every run. Used only by the compaction thread.
 */
final class BlockedPacks {

    /** The number of failures after which a pack's read errors count as lasting. */
    private static final int LASTING_FAILURES = 3;

    private static final int MAX_DOUBLINGS = 12;

    private record Backoff(int failures, long untilRun, int liveCopies) {}

    private final Map<Long, Backoff> packs = new HashMap<>();
    private long run;

    void beginRun() {
        run++;
    }

    void add(long pack, int liveCopies) {
        int failures = failures(pack);
        packs.put(pack, new Backoff(failures + 1, run + (1L << Math.min(failures, MAX_DOUBLINGS)), liveCopies));
    }

    /** Returns true during the backoff. It ends early when the last live copy of the pack is replaced or deleted. */
    boolean isWaiting(long pack, int liveCopies) {
        Backoff backoff = packs.get(pack);
        return backoff != null && run < backoff.untilRun && (liveCopies > 0 || backoff.liveCopies <= 0);
    }

    boolean hasLastingErrors(long pack) {
        return failures(pack) >= LASTING_FAILURES;
    }

    private int failures(long pack) {
        Backoff backoff = packs.get(pack);
        return backoff == null ? 0 : backoff.failures;
    }

    void remove(long pack) {
        packs.remove(pack);
    }
}
