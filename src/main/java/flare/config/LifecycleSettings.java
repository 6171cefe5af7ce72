package flare.config;

import flare.config.value.Allowed;
import java.time.Duration;

/**
 * Settings for lifecycle expiration.
 *
 * @param day the length of a day; only tests shorten it
 * @param rate the maximum number of versions and uploads that expire per second
 */
public record LifecycleSettings(Duration day, int rate) {

    public LifecycleSettings {
        Allowed.positive("day", day);
        Allowed.atLeast("rate", rate, 1);
    }
}
