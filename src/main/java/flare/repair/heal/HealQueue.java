package flare.repair.heal;

import flare.config.RepairSettings;
import flare.metadata.Query;
import flare.metadata.Query.RepairItem;
import flare.model.ChunkId;
import flare.model.ChunkRecord;
import flare.worker.BlockingMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The chunks that have not as many copies as wanted, fewest copies first. A pass goes over them page by page and tries each at
 * most once, so that those that can't be healed hold up no others, however many they are. Once it has healed for long enough
 * it goes back to the head, where chunks with fewer copies may have come meanwhile. At its end the queue rests for as long as
 * it takes to make looking at what can't be healed a small part of the work.
 */
final class HealQueue {

    /** Chunks that failed lately, passed over for a while. Past it the next pass tries them again, but begins no sooner. */
    private static final int MAX_DEFERRED = 5_000;

    private static final int DEFER_INTERVALS = 5;

    /** Looked at in one step, where none can be healed. */
    private static final int MAX_ROWS = 10_000;

    /** So many times as long as the way there took in vain, a pass heals before it goes back, and the queue rests. */
    private static final int TIMES_LOST = 4;

    private final BlockingMetadata ask;
    private final RepairSettings settings;
    private final LongSupplier nanoTime;
    private final Map<ChunkId, Long> deferredUntilNanos = new HashMap<>();
    private Pass pass = new Pass(HealTargets.NONE);
    private long restUntilNanos;
    private long left;
    private String obstacle = "";

    HealQueue(BlockingMetadata ask, RepairSettings settings, LongSupplier nanoTime) {
        this.ask = ask;
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.restUntilNanos = nanoTime.getAsLong();
        this.pass.ended = true;
    }

    private static final class Pass {
        final HealTargets begunWith;
        Optional<RepairItem> after = Optional.empty();
        long handedOutNanos;
        /** Of those handed out last, and when the last of them was done with. */
        int tried;

        int failed;
        long triedNanos;
        long healedNanos;
        long failedNanos;
        long lookedNanos;
        boolean healed;
        boolean passedOver;
        boolean hasForgotten;
        boolean ended;

        Pass(HealTargets begunWith) {
            this.begunWith = begunWith;
        }
    }

    /**
     * The next ones to heal in one step, all of them lacking copies or all with too many. None where the step's look found none,
     * or the queue rests.
     */
    List<RepairItem> next(HealTargets prospects) {
        long now = nanoTime.getAsLong();
        deferredUntilNanos.values().removeIf(until -> now - until >= 0);
        shareOutTime();
        if (pass.ended) {
            if (now - restUntilNanos < 0 && !prospects.offerMoreThan(pass.begunWith)) {
                return List.of();
            }
            pass = new Pass(prospects);
        } else if (isBackDue()) {
            pass = new Pass(prospects);
        }
        List<RepairItem> due = List.of();
        for (int rows = 0; due.isEmpty() && !pass.ended && rows < MAX_ROWS; rows += settings.batch()) {
            due = look(prospects);
        }
        return due;
    }

    /** Whether the last pass is over. */
    boolean isAtEnd() {
        return pass.ended;
    }

    void healed() {
        tried();
        pass.healed = true;
        left--;
    }

    /** One that was handed out could not be healed. */
    void defer(ChunkRecord chunk, String why) {
        tried();
        pass.failed++;
        if (deferredUntilNanos.size() < MAX_DEFERRED) {
            deferredUntilNanos.put(chunk.id(), pass.triedNanos + deferral().toNanos());
        } else {
            pass.hasForgotten = true;
        }
        passOver(why);
    }

    /** Chunks that have not as many copies as wanted; an estimate where they are many. */
    long left() {
        // One that lacked several copies is healed several times.
        return Math.max(0, left);
    }

    /** Why a chunk was passed over; empty if none was in the last pass. */
    String obstacle() {
        return obstacle;
    }

    private void tried() {
        pass.tried++;
        pass.triedNanos = nanoTime.getAsLong();
    }

    /** Of the time that the last ones took, those that failed had their share in vain: a few among many count for little. */
    private void shareOutTime() {
        if (pass.tried > 0) {
            long nanos = pass.triedNanos - pass.handedOutNanos;
            long failedNanos = nanos * pass.failed / pass.tried;
            pass.failedNanos += failedNanos;
            pass.healedNanos += nanos - failedNanos;
            pass.tried = 0;
            pass.failed = 0;
        }
    }

    private boolean isBackDue() {
        long lostNanos = pass.failedNanos + pass.lookedNanos;
        return pass.healedNanos >= settings.interval().toNanos() + TIMES_LOST * lostNanos;
    }

    private List<RepairItem> look(HealTargets prospects) {
        long began = nanoTime.getAsLong();
        List<RepairItem> page = ask.read(new Query.ListRepairs(pass.after, settings.batch()));
        boolean isLast = page.size() < settings.batch();
        if (pass.after.isEmpty()) {
            // A page that is not full is all there is; past it the count may be an estimate.
            left = isLast
                    ? page.size()
                    : Math.max(page.size(), ask.read(new Query.GetCounts()).repairs());
        }
        List<RepairItem> due = due(page, prospects);
        pass.handedOutNanos = nanoTime.getAsLong();
        if (due.isEmpty()) {
            pass.lookedNanos += pass.handedOutNanos - began;
            if (isLast) {
                endPass(prospects);
            }
        }
        return due;
    }

    /** As many as one step heals; the cursor stands behind them. */
    private List<RepairItem> due(List<RepairItem> page, HealTargets prospects) {
        List<RepairItem> due = new ArrayList<>();
        StepBudget portion = new StepBudget(settings);
        for (RepairItem item : page) {
            if (item.wanted() == 0) {
                left--;
                pass.after = Optional.of(item);
                continue;
            }
            Optional<String> why = prospects.obstacle(item);
            if (why.isPresent()) {
                passOver(why.get());
            } else if (deferredUntilNanos.containsKey(item.chunk().id())) {
                pass.passedOver = true;
            } else if (isFull(portion, due, item)) {
                return due;
            } else {
                due.add(item);
                portion.add(item.chunk());
            }
            pass.after = Optional.of(item);
        }
        return due;
    }

    private boolean isFull(StepBudget portion, List<RepairItem> due, RepairItem next) {
        if (due.isEmpty()) {
            return false;
        }
        boolean surplus = ExcessCopies.isIn(due.get(0));
        return portion.isFull() || surplus != ExcessCopies.isIn(next) || (surplus && due.size() >= settings.parallel());
    }

    private void passOver(String why) {
        pass.passedOver = true;
        obstacle = why;
    }

    private void endPass(HealTargets prospects) {
        if (!pass.passedOver) {
            obstacle = "";
            if (pass.healed) {
                // A chunk whose bad copy was dropped as it got a good one stands where the pass had been.
                pass = new Pass(prospects);
                return;
            }
        }
        long restNanos = Math.max(
                TIMES_LOST * pass.lookedNanos, pass.hasForgotten ? deferral().toNanos() : 0);
        restUntilNanos = nanoTime.getAsLong() + restNanos;
        pass.ended = true;
    }

    private Duration deferral() {
        return settings.interval().multipliedBy(DEFER_INTERVALS);
    }
}
