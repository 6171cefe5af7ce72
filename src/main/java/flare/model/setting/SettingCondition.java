package flare.model.setting;

import java.util.Optional;
import java.util.UUID;

/**
 * Requires that a setting still has the value that a client has read.
 *
 * @param etag the expected ETag, or empty if the setting must not exist
 */
public record SettingCondition(SettingRef setting, Optional<String> etag) {

    /** Returns the ETag of a stored value. It must never change, because log entries contain it. */
    public static String etagOf(byte[] stored) {
        return UUID.nameUUIDFromBytes(stored).toString().replace("-", "");
    }
}
