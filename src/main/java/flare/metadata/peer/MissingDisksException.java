package flare.metadata.peer;

/** No local peer can run while disks are out of service. The peers may run again when those disks return. */
final class MissingDisksException extends IllegalStateException {

    MissingDisksException(String message) {
        super(message);
    }
}
