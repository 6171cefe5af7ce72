package flare.config;

import flare.config.value.Allowed;
import flare.model.ByteSize;

/**
 * Settings for the change logs.
 *
 * @param maxBytes the limit for the total size of all logs
 */
public record ChangeSettings(ByteSize maxBytes) {
    public ChangeSettings {
        Allowed.positive("max-bytes", maxBytes);
    }
}
