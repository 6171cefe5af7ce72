package flare.node.disks;

/**
 * Decides whether a disk hangs. It counts ticks instead of reading a clock, so that a pause of the whole process does
 * not look like a hang.
 */
final class HangDetector {

    /** The number of ticks in {@code flare.data.disk-check-timeout}. */
    static final int TICKS_PER_TIMEOUT = 24;

    private static final int RESPONSIVE_TICKS = 2;

    private boolean checking;
    private int ticksInCheck;
    private int stalledTicks;
    private long lastSyncs;

    synchronized void beginCheck() {
        checking = true;
    }

    synchronized void endCheck() {
        checking = false;
        ticksInCheck = 0;
        stalledTicks = 0;
    }

    synchronized boolean isResponsive() {
        return ticksInCheck < RESPONSIVE_TICKS;
    }

    /**
     * Returns true if the disk hangs. A disk that completes other syncs is only busy. A stall of all disks does not
     * count either, because its cause is the machine or a shared file system, and no disk could take over.
     */
    synchronized boolean tick(long completedSyncs, boolean othersRespond) {
        ticksInCheck += checking ? 1 : 0;
        if (!checking || completedSyncs != lastSyncs) {
            stalledTicks = 0;
        } else if (othersRespond) {
            stalledTicks++;
        }
        lastSyncs = completedSyncs;
        return stalledTicks >= TICKS_PER_TIMEOUT;
    }
}
