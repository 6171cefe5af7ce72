package flare.model.layout;

/** The unit of hardware whose failure a stripe must survive. The constants are stored by name. */
public enum FailureDomain {
    /** The shards of a stripe are on different data nodes. */
    DISK,
    /** In addition, a zone holds no more shards of a stripe than the stripe has parity shards. */
    ZONE
}
