package flare.model;

/** A data node's state in the node map. Only metadata commands change it. */
public enum NodeState {
    /** The node serves reads and accepts new copies. */
    ACTIVE,
    /** The node serves reads but accepts no new copies. Its copies are being moved to other nodes. */
    DRAINING,
    /** The node's copies are considered lost. */
    LOST,
    /** The node has left the cluster. Its id and UUID are never reused. */
    REMOVED
}
