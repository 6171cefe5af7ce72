package flare.metadata;

/** The status of a copy that was found on a data node, according to the metadata. */
public enum CopyStatus {
    /** The chunk's record lists the node as a location. */
    LOCATED,
    /** The node is fetching the copy from another node. */
    PENDING,
    /** The copy is scheduled for deletion. */
    FREED,
    /** The blob is not committed, but its upload may still be in flight. */
    IN_FLIGHT,
    /** The chunk is in use, but its record does not list the node. The copy may be needed to replace a lost one. */
    UNLOCATED,
    /** No record refers to the copy, and no record ever will. */
    ORPHAN,
    /**
     * The blob's session never existed. This must raise an alarm, because it means that the disk belongs to another cluster or that metadata was lost.
     */
    UNKNOWN_SESSION
}
