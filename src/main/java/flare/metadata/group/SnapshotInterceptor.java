package flare.metadata.group;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Rejects snapshots while the peer's log directory is missing. Ratis would create the missing directories with default
 * permissions, and write the metadata, which contains secret keys, to the mount point of an unmounted disk.
 * Also rejects outdated snapshots, because Ratis would adopt their configuration even if it ignores their data.
 */
final class SnapshotInterceptor extends RejectingInterceptor {

    private final Path logDirectory;
    private final Supplier<Optional<RaftServer.Division>> division;

    SnapshotInterceptor(Path logDirectory, Supplier<Optional<RaftServer.Division>> division) {
        this.logDirectory = logDirectory;
        this.division = division;
    }

    @Override
    Optional<String> findRejection(Object message) {
        if (!(message instanceof InstallSnapshotRequestProto request)) {
            return Optional.empty();
        }
        return Files.notExists(logDirectory)
                ? Optional.of("The peer's directory " + logDirectory + " is missing")
                : division.get().filter(peer -> isOutdated(request, peer)).map(peer -> "The snapshot is outdated");
    }

    /**
     * Returns true if the request has a stale term or a superseded configuration. A newer local configuration supersedes
     * the request's only if it is committed or was appended by the same leader.
     */
    private static boolean isOutdated(InstallSnapshotRequestProto request, RaftServer.Division peer) {
        long configuration = peer.getRaftConf().getLogEntryIndex();
        return request.getLeaderTerm() < peer.getInfo().getCurrentTerm()
                || (request.getLastRaftConfigurationLogEntryProto().getIndex() < configuration
                        && (configuration <= peer.getRaftLog().getLastCommittedIndex()
                                || peer.getRaftLog()
                                        .contains(TermIndex.valueOf(request.getLeaderTerm(), configuration))));
    }
}
