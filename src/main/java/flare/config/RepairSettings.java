package flare.config;

import flare.config.value.Allowed;
import flare.model.ByteSize;
import java.time.Duration;

/** Settings of the background workers. Each is described under {@code flare.repair} in reference.conf. */
public record RepairSettings(
        Duration interval,
        ByteSize rate,
        int batch,
        int parallel,
        Duration callTimeout,
        Duration pullTimeout,
        Duration orphanInterval,
        double orphanStopShare,
        int orphanStopCount,
        Duration uploadMaxAge,
        Duration lostAfter,
        Duration drainAfter,
        Duration returnAfter,
        Duration finishUpgradeAfter,
        Duration widenCodingAfter,
        ByteSize diskRate) {

    public RepairSettings {
        Allowed.positive("interval", interval);
        Allowed.positive("rate", rate);
        Allowed.atLeast("batch", batch, 1);
        Allowed.atLeast("parallel", parallel, 1);
        Allowed.positive("call-timeout", callTimeout);
        Allowed.positive("pull-timeout", pullTimeout);
        Allowed.positive("orphan-interval", orphanInterval);
        Allowed.share("orphan-stop-share", orphanStopShare);
        Allowed.atLeast("orphan-stop-count", orphanStopCount, 0);
        Allowed.positive("upload-max-age", uploadMaxAge);
        Allowed.positive("lost-after", lostAfter);
        Allowed.positive("drain-after", drainAfter);
        Allowed.positive("return-after", returnAfter);
        Allowed.positive("finish-upgrade-after", finishUpgradeAfter);
        Allowed.positive("widen-coding-after", widenCodingAfter);
    }

    /** Returns true if healing and rebalancing are limited per disk, instead of by {@link #rate} and {@link #parallel}. */
    public boolean hasDiskBudgets() {
        return diskRate.bytes() > 0;
    }
}
