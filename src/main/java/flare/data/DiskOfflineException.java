package flare.data;

/** Thrown if the process of a data node responds, but has taken the node's disk out of service. */
public final class DiskOfflineException extends DataNodeException {

    public DiskOfflineException(String message) {
        super(Kind.UNREACHABLE, message);
    }
}
