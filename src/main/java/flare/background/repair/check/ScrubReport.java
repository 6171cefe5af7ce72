package flare.background.repair.check;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonValue;
import flare.background.repair.copies.ScrubPass;
import flare.metadata.Query;
import flare.model.NodeState;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The last saved scrub progress, and the JSON of {@code /admin/scrub}. Any API process can produce it.
 *
 * @param manual true if an operator started the pass; the previous release sends it as {@code byHand}
 * @param pass the current pass; null between passes
 * @param last the last completed pass, if any
 * @param heldCopies current number of copies on nodes that are not LOST
 * @param bytesPerSecond the current scrub rate
 * @param next the scheduled start of the next pass; null while a pass is running or if none is scheduled
 */
public record ScrubReport(
        State state,
        @JsonAlias("byHand") boolean manual,
        @Nullable Pass pass,
        @Nullable Pass last,
        long heldCopies,
        long heldBytes,
        long bytesPerSecond,
        @Nullable String next) {

    public enum State {
        RUNNING,
        WAITING,
        /** A pass was requested but has not started yet. */
        ORDERED,
        PAUSED,
        /** Scheduled passes are disabled. A pass runs only on request. */
        OFF;

        @JsonValue
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A {@link ScrubPass} with readable times. {@code ended} is null while the pass is running. */
    public record Pass(
            String started,
            @Nullable String ended,
            long copies,
            long bytes,
            long corrupt,
            long missing,
            long kept,
            long damaged,
            long unanswered) {

        private static Pass of(ScrubPass pass) {
            return new Pass(
                    format(pass.startedMillis()),
                    pass.endedMillis() == 0 ? null : format(pass.endedMillis()),
                    pass.copies(),
                    pass.bytes(),
                    pass.corrupt(),
                    pass.missing(),
                    pass.kept(),
                    pass.damaged(),
                    pass.unanswered());
        }
    }

    static ScrubReport of(Query.WorkerState stored, List<Query.NodeUsage> usages, ScrubPace pace, long nowMillis) {
        ScrubState state = ScrubState.of(stored.cursor());
        long copies = 0;
        long bytes = 0;
        for (Query.NodeUsage usage : usages) {
            boolean lost = usage.node().state() == NodeState.LOST;
            copies += lost ? 0 : usage.copies();
            bytes += lost ? 0 : usage.bytes();
        }
        State at = state(stored, state, pace);
        return new ScrubReport(
                at,
                state.running() && state.manual(),
                state.running() ? Pass.of(state.pass()) : null,
                state.last().startedMillis() > 0 ? Pass.of(state.last()) : null,
                copies,
                bytes,
                pace.bytesPerSecond(state, bytes, nowMillis),
                at == State.WAITING ? format(Math.max(nowMillis, pace.nextMillis(state))) : null);
    }

    private static String format(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }

    private static State state(Query.WorkerState stored, ScrubState state, ScrubPace pace) {
        // Requesting a pass clears the pause, so a pause that is still set is newer than the last request.
        if (stored.paused()) {
            return State.PAUSED;
        } else if (stored.started() > state.lastStart()) {
            return State.ORDERED;
        } else if (!pace.isEnabled() && !(state.running() && state.manual())) {
            return State.OFF;
        }
        return state.running() ? State.RUNNING : State.WAITING;
    }
}
