package flare.admin;

/** A risk that the status reports, with its remedy. Programs decide by the kind, because the text is only for people. */
public record StatusWarning(Kind kind, String text) {

    public enum Kind {
        /** A single disk failure would lose data. */
        DISK_LOSS,
        /** This process lacks an encryption key, and no other process has supplied it. */
        MISSING_KEY,
        OTHER
    }

    static StatusWarning other(String text) {
        return new StatusWarning(Kind.OTHER, text);
    }
}
