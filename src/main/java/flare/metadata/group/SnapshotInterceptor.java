package flare.metadata.group;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/**
 * Rejects snapshots while the peer's log directory is missing. Ratis would create the missing directories with default
 * permissions, and write the metadata, which contains secret keys, to the mount point of an unmounted disk.
 */
final class SnapshotInterceptor extends RejectingInterceptor {

    private final Path logDirectory;

    SnapshotInterceptor(Path logDirectory) {
        this.logDirectory = logDirectory;
    }

    @Override
    Optional<String> findRejection(Object message) {
        return message instanceof InstallSnapshotRequestProto && Files.notExists(logDirectory)
                ? Optional.of("The peer's directory " + logDirectory + " is missing")
                : Optional.empty();
    }
}
