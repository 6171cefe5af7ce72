package flare.config;

import flare.config.value.Allowed;
import flare.model.ByteSize;
import java.time.Duration;

/**
 * Settings for scrubbing, which periodically verifies every copy of every chunk.
 *
 * @param enabled true if passes start automatically
 * @param period the time within which every copy is verified once
 * @param floor the minimum scrub rate in bytes per second
 * @param perNode the number of copies that one node verifies concurrently
 */
public record ScrubSettings(boolean enabled, Duration period, ByteSize floor, int perNode) {

    public ScrubSettings {
        Allowed.positive("period", period);
        Allowed.positive("floor", floor);
        Allowed.atLeast("per-node", perNode, 1);
    }
}
