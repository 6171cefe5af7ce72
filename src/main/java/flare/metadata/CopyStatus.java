package flare.metadata;

/** The status of a copy that was found on a data node, according to the metadata. */
public enum CopyStatus {
    /** The chunk's record lists the node as a location. */
    LOCATED,
    /** The node is pulling the copy. */
    PENDING,
    /** The copy is scheduled for deletion. */
    FREED,
    /** The blob is not committed, but its upload may still be in flight. */
    IN_FLIGHT,
    /** The chunk is in use, but its record does not list the node. The copy may be needed to replace a lost one. */
    UNLOCATED,
    /** No record refers to the copy, and none can in the future. */
    ORPHAN,
    /** The blob's session never existed. This must raise an alarm, because it means a foreign disk or lost metadata. */
    UNKNOWN_SESSION
}
