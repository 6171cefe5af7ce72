package flare.util.memory;

import flare.util.Poller;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns unused memory to the operating system when the process becomes idle. Neither the JVM nor the C library does
 * this by itself. It affects the whole JVM, so an embedded Flare does not use it
 * (docs/development/decisions/0061-startup-and-footprint.md).
 *
 * <p>Idleness is measured in CPU time, which covers requests, work for other processes, and the JIT compiler alike.
 */
public final class MemoryTrimmer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MemoryTrimmer.class);

    static final Duration PERIOD = Duration.ofSeconds(5);

    /** The process is idle if it uses less CPU time than this in one period. */
    static final Duration IDLE_CPU_TIME = PERIOD.dividedBy(10);

    /** The CPU time that the process must use between two trims. It keeps their cost a small share of the total. */
    static final Duration MIN_WORK = Duration.ofSeconds(1);

    /** The consecutive idle periods before a trim. A shorter wait would make each burst of requests grow the heap again. */
    static final int IDLE_PERIODS = 6;

    /** The process whose memory is trimmed. */
    interface Target {

        Duration cpuTime();

        void trim();
    }

    private final Target target;
    private final Poller timer = new Poller();

    private Duration lastCpuTime;
    /** The CPU time of the busy periods since the last trim. The startup counts as enough work. */
    private Duration work = MIN_WORK;

    private long idlePeriods;

    MemoryTrimmer(Target target) {
        this.target = target;
        this.lastCpuTime = target.cpuTime();
    }

    /** Starts trimming the memory of this JVM. */
    public static MemoryTrimmer start() {
        MemoryTrimmer trimmer = new MemoryTrimmer(new JvmMemory());
        trimmer.timer.repeat(PERIOD, PERIOD, trimmer::check);
        return trimmer;
    }

    /** Called once per period. */
    void check() {
        Duration now = target.cpuTime();
        Duration used = now.minus(lastCpuTime);
        lastCpuTime = now;
        if (used.compareTo(IDLE_CPU_TIME) >= 0) {
            work = work.plus(used);
            idlePeriods = 0;
        } else if (++idlePeriods >= IDLE_PERIODS && work.compareTo(MIN_WORK) >= 0) {
            trim();
        }
    }

    private void trim() {
        try {
            target.trim();
        } catch (RuntimeException e) {
            LOG.warn("Cannot return unused memory to the operating system. The server keeps running.", e);
        }
        // The trim itself is not work that calls for another trim.
        lastCpuTime = target.cpuTime();
        work = Duration.ZERO;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
