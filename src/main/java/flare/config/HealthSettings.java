package flare.config;

import flare.config.value.Allowed;
import java.time.Duration;

/**
 * Settings of the health probes for data nodes.
 *
 * @param failures the number of consecutive failed probes that make a node unhealthy
 * @param successes the number of consecutive successful probes that make it healthy again
 */
public record HealthSettings(Duration interval, Duration timeout, int failures, int successes) {

    public HealthSettings {
        Allowed.positive("interval", interval);
        Allowed.positive("timeout", timeout);
        Allowed.atLeast("failures", failures, 1);
        Allowed.atLeast("successes", successes, 1);
    }
}
