package flare.model;

/**
 * The phrases that mark an alarm about unreadable data. They must not change, because processes of different versions
 * and the console exchange alarms as plain text.
 */
public final class DataLossAlarms {

    public static final String NO_GOOD_COPY = "no good copy";
    public static final String CANNOT_REBUILD = "some data cannot be rebuilt";

    private DataLossAlarms() {}

    public static boolean matches(String alarm) {
        return alarm.contains(NO_GOOD_COPY) || alarm.contains(CANNOT_REBUILD);
    }
}
