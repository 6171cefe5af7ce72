package flare.model.history;

/** The effect of a restore on a key that differs from its earlier state. */
public enum RestoreAction {
    /** A deleted key comes back, or a key is added to a fork. */
    RECOVER,
    /** An overwritten key gets its earlier content. */
    REVERT,
    /** A key that was created later is deleted. */
    DELETE,
    /** A key that was created later remains. */
    KEEP,
    /** The key remains as it is, because it has changed since the restore began, or after the selected author changed it. */
    SKIP,
    /** The earlier object cannot be read, or the bucket's quota or encryption rules do not allow it. */
    REJECT
}
