package flare.config;

import flare.config.value.Allowed;
import flare.config.value.NotAllowedException;
import flare.model.ByteSize;
import java.time.Duration;

/** Settings for the sessions of API nodes, and limits on how long a read may keep space from being reclaimed. */
public record SessionSettings(Duration renewEvery, Duration expireAfter, Duration maxReadAge, ByteSize minReadRate) {

    public SessionSettings {
        Allowed.positive("renew-every", renewEvery);
        if (renewEvery.multipliedBy(3).compareTo(expireAfter) > 0) {
            throw new NotAllowedException("expire-after", "at least three times renew-every");
        }
        Allowed.positive("max-read-age", maxReadAge);
    }
}
