package flare.admin.json;

import flare.background.worker.Alarm;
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
 * @param alarmKind the label of the alarm's {@link Alarm.Kind}, or null if there is no alarm
 * @param routineNote true if the note reports no pause or obstacle
 */
public record WorkerStatus(
        String name,
        String state,
        long done,
        long left,
        double perSecond,
        @Nullable Long secondsLeft,
        String note,
        @Nullable String alarm,
        @Nullable String alarmKind,
        boolean routineNote) {

    public WorkerStatus {
        // The previous release sends no kind. Each of its alarms about unreadable data has one of these phrases.
        if (alarm != null && alarmKind == null) {
            boolean unreadable = alarm.contains("no good copy") || alarm.contains("some data cannot be rebuilt");
            alarmKind = (unreadable ? Alarm.Kind.UNREADABLE_DATA : Alarm.Kind.OTHER).label();
        }
    }

    /** Returns true for the worker that rebuilds missing copies and shards. */
    public boolean heals() {
        return name.equals("heal");
    }

    /** Returns true if the alarm means that objects cannot be read. */
    public boolean reportsUnreadableData() {
        return hasAlarm(Alarm.Kind.UNREADABLE_DATA);
    }

    boolean hasAlarm(Alarm.Kind kind) {
        return kind.label().equals(alarmKind);
    }

    /** Returns true if the worker is neither busy, paused, waiting nor failing. */
    public boolean hasNothingToReport() {
        return !state.equals("busy") && !state.equals("failing") && alarm == null && (note.isEmpty() || routineNote);
    }

    /** Returns true if this is the heal worker and it is not working. No end time can be estimated then. */
    public boolean healsNothing() {
        return heals() && ("idle".equals(state) || "failing".equals(state));
    }
}
