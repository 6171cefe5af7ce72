package flare.metadata;

/** The changes that a metadata check (fsck) may make. */
public enum FsckRepair {
    NONE,
    /**
     * Recomputes derived values from their source rows, but never lowers a reference count. A count that seems too high
     * only wastes space, and may be protecting data whose referring row was lost.
     */
    KEEP_REFERENCES,
    /** Also lowers reference counts, unless content rows are missing. Blobs without references are then deleted. */
    ALL
}
