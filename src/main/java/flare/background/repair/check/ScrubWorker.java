package flare.background.repair.check;

import flare.background.repair.copies.BadCopyHandler;
import flare.background.repair.copies.ScrubPass;
import flare.background.worker.Alarm;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.text.Durations;
import flare.model.text.Plurals;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scans all chunks and has the data nodes verify their copies, at a rate that completes a pass within the period.
 * Raises an alarm for chunks without a good copy. Progress is saved in the metadata, so a new coordinator resumes the
 * pass from the last save.
 */
final class ScrubWorker implements Worker {

    static final String NAME = "scrub";

    private static final Logger LOG = LoggerFactory.getLogger(ScrubWorker.class);
    private static final Duration SAVE_EVERY = Duration.ofSeconds(10);
    private static final int MAX_EXAMPLES = 5;

    /** The monotonic clock and the wall clock. The wall clock is needed because a pass can outlive this process. */
    record Clocks(LongSupplier nanoTime, LongSupplier millis) {}

    private final BlockingMetadata metadata;
    private final BadCopyHandler badCopies;
    private final ScrubPace pace;
    private final ScrubMetrics metrics;
    private final Clocks clocks;
    private final long term;
    private final Rechecks rechecks;

    private @Nullable ScrubState state;
    private Optional<PassBounds> bounds = Optional.empty();
    private final Deque<ChunkRecord> page = new ArrayDeque<>();
    private boolean lastPage;
    private long savedNanos;
    private long leavingBefore;
    private long done;
    private long left = -1;
    private String note = "";
    private Optional<Alarm> alarm = Optional.empty();
    private boolean routineNote;
    private final List<ChunkId> damaged = new ArrayList<>();

    ScrubWorker(
            BlockingMetadata metadata,
            BadCopyHandler badCopies,
            ScrubPace pace,
            ScrubMetrics metrics,
            Clocks clocks,
            long term) {
        this.metadata = metadata;
        this.badCopies = badCopies;
        this.pace = pace;
        this.metrics = metrics;
        this.clocks = clocks;
        this.term = term;
        this.rechecks = new Rechecks(clocks.nanoTime());
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Step step() {
        Query.WorkerState stored = metadata.read(new Query.GetWorker(NAME));
        ScrubState now = state == null ? ScrubState.of(stored.cursor()) : state;
        long nowMillis = clocks.millis().getAsLong();
        metrics.last(now.last());
        boolean requested = stored.started() > now.lastStart();
        if (requested || (!stored.paused() && !now.running() && pace.isDue(now, nowMillis))) {
            now = now.begin(nowMillis, stored.started());
            page.clear();
            bounds = Optional.empty();
            damaged.clear();
            save(now);
            LOG.info("Starting a scrub pass{}", requested ? " at an operator's request" : "");
        }
        state = now;
        boolean wanted = now.running() && !stored.paused() && (pace.isEnabled() || now.manual());
        List<ChunkId> due = stored.paused() ? List.of() : rechecks.takeDue();
        routineNote = !stored.paused() && pace.isEnabled();
        Step step;
        if (!due.isEmpty()) {
            step = recheck(now, due);
        } else if (wanted) {
            step = scrub(now);
        } else {
            Step idle = idle(now, stored.paused(), nowMillis);
            step = rechecks.isEmpty() ? idle : new Step.Idle(pace.interval());
        }
        alarm = alarm(state, nowMillis, stored.paused());
        return step;
    }

    /** Checks chunks again after a read error. Only their bad copies are added to the results of the pass. */
    private Step recheck(ScrubState now, List<ChunkId> chunks) {
        ScrubPass found = check(badCopies.lookUp(chunks), badCopies.lostNodes());
        metrics.add(found);
        if (found.corrupt() > 0) {
            ScrubState amended =
                    now.amend(new ScrubPass(0, 0, 0, 0, found.corrupt(), 0, found.kept(), found.damaged(), 0));
            state = amended;
            save(amended);
        }
        return new Step.Busy(found.bytes());
    }

    private Step idle(ScrubState now, boolean paused, long nowMillis) {
        left = now.running() ? left : 0;
        if (paused) {
            note = "paused";
        } else if (!pace.isEnabled()) {
            note = "disabled by flare.scrub.enabled";
        } else {
            note = "next pass at " + Instant.ofEpochMilli(pace.nextMillis(now));
            return Step.Idle.untilChangeOr(Duration.ofMillis(pace.nextMillis(now) - nowMillis), pace.interval());
        }
        return Step.Idle.untilChange(pace.interval());
    }

    private Step scrub(ScrubState now) {
        try {
            return checkSome(now);
        } catch (RuntimeException e) {
            // Discard the page, so that the next step reloads it and does not skip any unchecked chunks.
            page.clear();
            throw e;
        }
    }

    /** Verifies about one second's worth of data. Steps are short so that a pause takes effect quickly. */
    private Step checkSome(ScrubState before) {
        ScrubState now = before;
        long beganNanos = clocks.nanoTime().getAsLong();
        Held held = held();
        long nowMillis = clocks.millis().getAsLong();
        long rate = pace.bytesPerSecond(now, held.bytes, nowMillis);
        List<ChunkRecord> taken = nextChunks(now, rate);
        ScrubPass found = check(unlessNew(now, taken, nowMillis), held.lost);
        metrics.add(found);
        done += found.copies();
        if (!taken.isEmpty()) {
            now = now.advance(taken.getLast().id(), found);
        }
        state = now;
        left = Math.max(0, held.copies - now.pass().copies());
        note = "pass started at " + Instant.ofEpochMilli(now.pass().startedMillis());
        boolean foundBad = found.corrupt() + found.missing() > 0;
        if (page.isEmpty() && lastPage) {
            end(now);
        } else if (foundBad || clocks.nanoTime().getAsLong() - savedNanos >= SAVE_EVERY.toNanos()) {
            save(now);
        }
        long tookNanos = clocks.nanoTime().getAsLong() - beganNanos;
        long pauseNanos = (long) (1e9 * found.bytes() / rate) - tookNanos;
        Duration minimum = pace.minimumPause(
                now, held.copies, Duration.ofNanos(tookNanos), held.leaving < leavingBefore, nowMillis);
        leavingBefore = held.leaving;
        return new Step.Paced(Duration.ofNanos(Math.max(minimum.toNanos(), pauseNanos)));
    }

    private void end(ScrubState now) {
        ScrubState ended = now.end(clocks.millis().getAsLong());
        save(ended);
        state = ended;
        metrics.last(ended.last());
        lastPage = false;
        ScrubPass pass = ended.last();
        LOG.info(
                "Scrub pass finished: checked {} ({} bytes): {} corrupt, {} missing, {} unreachable;"
                        + " {} no good copy",
                Plurals.count(pass.copies(), "copy"),
                pass.bytes(),
                pass.corrupt(),
                pass.missing(),
                pass.unanswered(),
                Plurals.count(pass.damaged(), "chunk has", "chunks have"));
    }

    private void save(ScrubState now) {
        metadata.submit(new Command.SaveCursor(NAME, now.cursor(), term));
        savedNanos = clocks.nanoTime().getAsLong();
    }

    /** The total bytes and copies to scrub, the copies on nodes that are not ACTIVE, and the LOST nodes, which are skipped. */
    private record Held(long bytes, long copies, long leaving, Set<NodeId> lost) {}

    private Held held() {
        long bytes = 0;
        long copies = 0;
        long leaving = 0;
        Set<NodeId> lost = new HashSet<>();
        for (Query.NodeUsage usage : metadata.read(new Query.ListNodes())) {
            leaving += usage.node().state() == NodeState.ACTIVE ? 0 : usage.copies();
            if (usage.node().state() == NodeState.LOST) {
                lost.add(usage.node().id());
            } else {
                bytes += usage.bytes();
                copies += usage.copies();
            }
        }
        return new Held(bytes, copies, leaving, lost);
    }

    /** Returns the next chunks whose copies total about {@code bytes}, or an empty list at the end of the pass. */
    private List<ChunkRecord> nextChunks(ScrubState now, long bytes) {
        if (page.isEmpty()) {
            List<ChunkRecord> read = metadata.read(new Query.ScanChunks(now.after(), pace.batch()));
            lastPage = read.size() < pace.batch();
            page.addAll(read);
        }
        List<ChunkRecord> taken = new ArrayList<>();
        long sum = 0;
        while (!page.isEmpty() && (taken.isEmpty() || sum < bytes || isInsideStripe(page.element()))) {
            ChunkRecord chunk = page.remove();
            taken.add(chunk);
            sum += chunk.length() * chunk.nodes().size();
        }
        return taken;
    }

    /** A step never ends inside a stripe, because a scan that resumes there would repeat the start of the stripe. */
    private static boolean isInsideStripe(ChunkRecord next) {
        int ordinal = next.id().ordinal();
        return next.shard()
                .filter(shard -> shard.coding().firstOrdinal(ordinal) != ordinal)
                .isPresent();
    }

    /** Skips newly written chunks if the pass is late, because the pass might otherwise never finish. */
    private List<ChunkRecord> unlessNew(ScrubState now, List<ChunkRecord> chunks, long nowMillis) {
        if (bounds.isEmpty()) {
            bounds = Optional.of(
                    new PassBounds(metadata.read(new Query.ListSessions()).live()));
        }
        if (!pace.isLate(now, nowMillis)) {
            return chunks;
        }
        PassBounds begun = bounds.get();
        return chunks.stream().filter(chunk -> !begun.isNew(chunk.id().blob())).toList();
    }

    private ScrubPass check(List<ChunkRecord> chunks, Set<NodeId> lost) {
        ScrubPass found = ScrubPass.NONE;
        for (BadCopyHandler.Result result : badCopies.check(chunks, lost)) {
            found = found.plus(result.found());
            if (result.unreadable()) {
                rechecks.add(result.chunk());
            }
            if (result.found().damaged() > 0) {
                addExample(result.chunk());
            }
        }
        return found;
    }

    private void addExample(ChunkId chunk) {
        if (damaged.size() < MAX_EXAMPLES && !damaged.contains(chunk)) {
            damaged.add(chunk);
        }
    }

    private Optional<Alarm> alarm(ScrubState now, long nowMillis, boolean paused) {
        long without = Math.max(now.pass().damaged(), now.last().damaged());
        if (without > 0) {
            String examples = damaged.isEmpty() ? "see the log for their ids" : "for example " + damaged;
            return Optional.of(Alarm.unreadableData(
                    Plurals.count(without, "chunk has", "chunks have") + " no good copy (" + examples + ")"));
        }
        damaged.clear();
        return pace.isOverdue(now, nowMillis)
                ? Optional.of(Alarm.other("not all copies were scrubbed within " + Durations.format(pace.period())
                        + (paused ? ": scrubbing is paused" : "")))
                : Optional.empty();
    }

    @Override
    public Stats stats() {
        return new Stats(done, left, note, alarm, routineNote);
    }
}
