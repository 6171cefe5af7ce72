package flare.metadata.ratis;

import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.function.CheckedConsumer;

/**
 * Rejects snapshots while the peer's log directory is missing. Ratis would create the missing directories with default
 * permissions, and write the metadata, which contains secret keys, to the mount point of an unmounted disk.
 * Also rejects outdated snapshots, because Ratis would adopt their configuration even if it ignores their data.
 *
 * <p>Ratis receives each transfer in a new directory, and deletes none after a failure. This class keeps only the latest
 * transfer. {@link RepeatedEntries} passes one request at a time.
 */
public final class SnapshotInterceptor extends RejectingInterceptor {

    private static final long SYNC_BYTES = 8 << 20;

    private final Path logDirectory;
    private final Supplier<Optional<RaftServer.Division>> division;
    private final Path incoming;
    private final CheckedConsumer<Path, IOException> sync;
    private final Set<Path> unsynced = new HashSet<>();
    private long unsyncedBytes;
    private volatile String transferId = "";

    public SnapshotInterceptor(Path logDirectory, Supplier<Optional<RaftServer.Division>> division) {
        this(logDirectory, division, DurableFiles::sync);
    }

    SnapshotInterceptor(
            Path logDirectory,
            Supplier<Optional<RaftServer.Division>> division,
            CheckedConsumer<Path, IOException> sync) {
        this.logDirectory = logDirectory;
        this.incoming = logDirectory.resolveSibling("tmp");
        this.sync = sync;
        this.division = division;
    }

    @Override
    Optional<String> findRejection(Object message) {
        if (!(message instanceof InstallSnapshotRequestProto request)) {
            return Optional.empty();
        }
        if (Files.notExists(logDirectory)) {
            return Optional.of("The peer's directory " + logDirectory + " is missing");
        }
        if (division.get().filter(peer -> isOutdated(request, peer)).isPresent()) {
            return Optional.of("The snapshot is outdated");
        }
        return request.hasSnapshotChunk() ? admit(request.getSnapshotChunk()) : Optional.empty();
    }

    /** A transfer must not continue after its files were deleted, because Ratis would install the incomplete snapshot. */
    private Optional<String> admit(SnapshotChunkProto chunk) {
        if (chunk.getRequestIndex() == 0) {
            transferId = chunk.getRequestId();
            try {
                DurableFiles.deleteTree(incoming);
            } catch (IOException e) {
                transferId = "";
                return Optional.of("Cannot delete an interrupted snapshot transfer: " + IoReason.of(e));
            }
        }
        return chunk.getRequestId().equals(transferId)
                ? syncEarlierChunks(chunk)
                : Optional.of("Another snapshot transfer has replaced this one");
    }

    /**
     * Syncs the earlier chunks every few MiB. The leader would start over, or even step down, if one request had to wait
     * for gigabytes to reach the disk.
     */
    private Optional<String> syncEarlierChunks(SnapshotChunkProto chunk) {
        try {
            if (unsyncedBytes >= SYNC_BYTES) {
                for (Path file : unsynced) {
                    // Ratis stores nothing if it already has the snapshot.
                    if (Files.exists(file)) {
                        sync.accept(file);
                    }
                }
                unsynced.clear();
                unsyncedBytes = 0;
            }
            for (FileChunkProto part : chunk.getFileChunksList()) {
                Path name = Path.of(part.getFilename());
                unsynced.add(incoming.resolve("snapshot-" + transferId)
                        .resolve(name.subpath(Math.max(0, name.getNameCount() - 2), name.getNameCount())));
                unsyncedBytes += part.getData().size();
            }
            return Optional.empty();
        } catch (IOException e) {
            // A repeated sync could succeed although the data is lost, so the transfer must start over.
            transferId = "";
            return Optional.of("Cannot store the snapshot: " + IoReason.of(e));
        }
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
