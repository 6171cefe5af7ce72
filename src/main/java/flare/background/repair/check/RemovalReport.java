package flare.background.repair.check;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One line of the response to {@code POST /admin/fsck/disks/remove-unreadable}.
 *
 * @param error the reason why the removal was refused or has stopped, or null
 * @param objects the objects that the latest step has handled. An object that remains can be repeated.
 */
public record RemovalReport(boolean finished, @Nullable String error, List<Item> objects) {

    /** The object is only listed, because the removal was not confirmed. */
    public static final String UNREADABLE = "unreadable";

    public static final String REMOVED = "removed";

    /** The version was removed, and an older version of its key has become current. */
    public static final String REVERTED = "reverted";

    /** Object lock protects the version, so it remains. */
    public static final String LOCKED = "locked";

    /** The removal of the object failed or timed out. */
    public static final String FAILED = "failed";

    public record Item(String outcome, DiskReport.Damaged object) {}

    public RemovalReport {
        objects = List.copyOf(objects);
    }
}
