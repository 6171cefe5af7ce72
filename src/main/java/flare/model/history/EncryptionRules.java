package flare.model.history;

/** The rules for encryption that a restore or fork applies. The constants are stored by name. */
public enum EncryptionRules {
    /** The bucket's default encryption and its block of SSE-C. */
    BUCKET,
    /** The bucket's rules, on a server that encrypts all new objects. */
    BUCKET_AND_SERVER,
    /** None, because the operator wants each object back as it was. */
    IGNORED
}
