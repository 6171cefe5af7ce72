package flare.background.worker;

import java.util.Locale;

/** A problem that needs an operator's attention. Programs decide by the kind, because the text is only for people. */
public record Alarm(Kind kind, String text) {

    /** Processes exchange the labels of these kinds, so a constant must keep its name. */
    public enum Kind {
        /** Some objects cannot be read, and cannot be rebuilt from the available disks. */
        UNREADABLE_DATA,
        /** No data is deleted until an operator resumes the deletion. */
        DELETION_STOPPED,
        OTHER;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static Alarm unreadableData(String text) {
        return new Alarm(Kind.UNREADABLE_DATA, text);
    }

    public static Alarm deletionStopped(String text) {
        return new Alarm(Kind.DELETION_STOPPED, text);
    }

    public static Alarm other(String text) {
        return new Alarm(Kind.OTHER, text);
    }
}
