package flare.background.repair.check;

import flare.background.repair.copies.ScrubPass;
import flare.metadata.WorkerCursor;
import flare.model.ChunkId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Scrub progress that is persisted across restarts and leader changes.
 *
 * @param running true while a pass is running
 * @param manual true if an operator started that pass
 * @param lastStart identifies the last start command that has been acted on
 * @param after the last chunk that the pass checked; empty at the start
 * @param pass the most recently started pass
 * @param last the last completed pass
 */
record ScrubState(
        boolean running, boolean manual, long lastStart, Optional<ChunkId> after, ScrubPass pass, ScrubPass last) {

    private static final String LAST = "last-";

    /** Starts a new pass. An interrupted pass's count of damaged chunks is kept until the new pass completes. */
    ScrubState begin(long nowMillis, long newStart) {
        ScrubPass known = running && pass.damaged() > last.damaged() ? last.withDamaged(pass.damaged()) : last;
        return new ScrubState(
                true, newStart > lastStart, newStart, Optional.empty(), ScrubPass.begun(nowMillis), known);
    }

    ScrubState advance(ChunkId to, ScrubPass found) {
        return new ScrubState(running, manual, lastStart, Optional.of(to), pass.plus(found), last);
    }

    /** Adds late findings to the most recently started pass, which may have ended. */
    ScrubState amend(ScrubPass found) {
        return new ScrubState(running, manual, lastStart, after, pass.plus(found), running ? last : last.plus(found));
    }

    ScrubState end(long nowMillis) {
        ScrubPass ended = pass.ended(nowMillis);
        return new ScrubState(false, manual, lastStart, Optional.empty(), ended, ended);
    }

    static ScrubState of(WorkerCursor cursor) {
        return new ScrubState(
                cursor.number("running") == 1,
                cursor.number("by-hand") == 1,
                cursor.number("order"),
                cursor.position().isEmpty() ? Optional.empty() : Optional.of(ChunkId.parse(cursor.position())),
                ScrubPass.of(cursor, ""),
                ScrubPass.of(cursor, LAST));
    }

    WorkerCursor cursor() {
        Map<String, Long> numbers = new TreeMap<>();
        numbers.put("running", running ? 1L : 0);
        numbers.put("by-hand", manual ? 1L : 0);
        numbers.put("order", lastStart);
        pass.putInto(numbers, "");
        last.putInto(numbers, LAST);
        return new WorkerCursor(after.map(ChunkId::toString).orElse(""), numbers);
    }
}
