package flare.model.setting;

/**
 * A setting that a client reads and replaces as a whole.
 *
 * @param subject the name of the bucket, user, policy, group or target
 * @param part the kind of a bucket's document, or the name of a user's inline policy. It is empty for all other kinds.
 */
public record SettingRef(Kind kind, String subject, String part) {

    /** The names are stored in log entries. */
    public enum Kind {
        DOCUMENT,
        VERSIONING,
        OBJECT_LOCK,
        QUOTA,
        PREFIXES,
        LIFECYCLE,
        NOTIFICATION,
        REPLICATION,
        FEED,
        USER,
        USER_POLICY,
        POLICY,
        GROUP,
        TARGET
    }

    public SettingRef(Kind kind, String subject) {
        this(kind, subject, "");
    }
}
