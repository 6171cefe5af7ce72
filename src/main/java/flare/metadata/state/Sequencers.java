package flare.metadata.state;

import flare.metadata.FeatureLevel;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.wire.ClusterValue;
import flare.metadata.wire.CountersRow;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * Issues the sequencers of events. Consumers compare them with values from MinIO or another site, so they follow the log
 * time in nanoseconds, as MinIO's follow its clock. They rise even if the time is set back.
 */
final class Sequencers {
    /** Leaves one value between two changes for replayed events. */
    private static final int STEP = 2;

    /** Prevents an overflow if the clock is absurdly far ahead. */
    private static final long MAX_MILLIS = Instant.parse("2250-01-01T00:00:00Z").toEpochMilli();

    private Sequencers() {}

    /**
     * Returns the next sequencer, or 0 below its feature level. An older leader sends the much lower version numbers, so
     * all nodes must use those for as long as one can be elected.
     */
    static long issue(ApplyContext entry) {
        CountersRow.Builder counters = entry.batch().counters();
        if (counters.getLastSequencer() != 0 || isSupported(entry)) {
            long nanos = TimeUnit.MILLISECONDS.toNanos(Math.min(entry.nowMillis(), MAX_MILLIS));
            counters.setLastSequencer(Math.max(counters.getLastSequencer() + STEP, Math.max(nanos, entry.version())));
        }
        return counters.getLastSequencer();
    }

    private static boolean isSupported(ApplyContext entry) {
        ClusterValue cluster = entry.batch().read(Family.META, Keys.CLUSTER, ClusterValue.parser());
        return cluster != null && cluster.getFeatureLevel() >= FeatureLevel.TIME_SEQUENCERS;
    }
}
