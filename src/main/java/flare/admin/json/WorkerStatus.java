package flare.admin.json;

import flare.model.DataLossAlarms;
import org.jspecify.annotations.Nullable;

/**
 * The progress of one background worker.
 *
 * @param name the worker's name, such as heal or reclaim
 * @param state busy, idle, done or failing; stopped if this process is not the leader
 * @param done the items processed since this process became the leader
 * @param left the items known to remain, or -1 if unknown
 * @param perSecond the recent rate in items per second
 * @param secondsLeft the estimated time to completion at that rate, or null if unknown
 * @param note the worker's current activity, reason for waiting or last failure; may be empty
 * @param alarm a problem that needs an operator's attention, or null
 */
public record WorkerStatus(
        String name,
        String state,
        long done,
        long left,
        double perSecond,
        @Nullable Long secondsLeft,
        String note,
        @Nullable String alarm) {

    /** Returns true for the worker that rebuilds missing copies and shards. */
    public boolean heals() {
        return name.equals("heal");
    }

    /** Returns true if the alarm means that objects cannot be read. */
    public boolean reportsUnreadableData() {
        return alarm != null && DataLossAlarms.matches(alarm);
    }

    /** Returns true if this is the heal worker and it is not working. No end time can be estimated then. */
    public boolean healsNothing() {
        return heals() && ("idle".equals(state) || "failing".equals(state));
    }
}
