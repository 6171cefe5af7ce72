package flare.metadata.files;

import java.time.Instant;
import java.util.UUID;

/**
 * The id of a Raft group that a restore creates. It is a version 7 UUID (RFC 9562), which contains the time and so
 * orders the restores of a cluster. The epoch cannot do that, because restoring an older backup lowers it.
 */
public final class RestoredGroup {

    private static final int VERSION = 7;

    private RestoredGroup() {}

    public static UUID newId(Instant now) {
        return new UUID(
                now.toEpochMilli() << 16 | VERSION << 12, UUID.randomUUID().getLeastSignificantBits());
    }

    /** Returns the time of the restore, or 0 for a group that was bootstrapped, or restored by an older version. */
    public static long restoredMillis(UUID group) {
        return group.version() == VERSION ? group.getMostSignificantBits() >>> 16 : 0;
    }
}
