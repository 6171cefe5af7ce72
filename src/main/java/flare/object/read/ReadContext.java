package flare.object.read;

import flare.object.common.CodingQueue;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;

/** The components that the chunk reads of all downloads share. */
record ReadContext(
        ObjectEnvironment environment,
        ObjectMetrics metrics,
        CopyReader reader,
        DamageReport damage,
        CodingQueue memory,
        FailedReads failedReads) {

    Hedging hedging() {
        return reader.hedging();
    }
}
