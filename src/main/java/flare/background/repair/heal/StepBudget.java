package flare.background.repair.heal;

import flare.background.worker.Worker;
import flare.config.RepairSettings;
import flare.model.layout.ChunkRecord;

/**
 * Limits how much data one step moves. The limit is large enough to spread the cost of the Raft round trips over many
 * chunks, and small enough that clients do not notice bursts.
 */
final class StepBudget {

    private static final double SECONDS = 0.25;
    private static final long MAX_BYTES = 256L << 20;

    /** With budgets per disk, steps are longer, because disks are idle while a step waits for its last transfers. */
    private static final double SECONDS_ON_DISKS = 5;

    private static final long MAX_BYTES_ON_DISKS = 512L << 20;

    /** A step scans this many batches of records, because only a few of them concern any one disk. */
    private static final int BATCHES_ON_DISKS = 8;

    private final long maxBytes;
    private final int maxChunks;
    private long bytes;
    private int chunks;

    StepBudget(RepairSettings settings) {
        this.maxBytes = (long)
                (settings.hasDiskBudgets()
                        ? Math.min(
                                MAX_BYTES_ON_DISKS,
                                SECONDS_ON_DISKS * settings.diskRate().bytes())
                        : Math.min(MAX_BYTES, SECONDS * settings.rate().bytes()));
        this.maxChunks = settings.batch();
    }

    static int pageSize(RepairSettings settings) {
        return settings.batch() * (settings.hasDiskBudgets() ? BATCHES_ON_DISKS : 1);
    }

    /** Returns the result of a step that has copied data. Budgets per disk have already limited its rate. */
    static Worker.Step copied(RepairSettings settings, long bytes) {
        return new Worker.Step.Busy(settings.hasDiskBudgets() ? 0 : bytes);
    }

    void add(ChunkRecord chunk) {
        bytes += chunk.length();
        chunks++;
    }

    boolean isFull() {
        return chunks >= maxChunks || (chunks > 0 && bytes >= maxBytes);
    }
}
