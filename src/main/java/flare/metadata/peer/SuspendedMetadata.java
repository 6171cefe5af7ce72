package flare.metadata.peer;

import flare.backup.BackupSource;
import flare.io.WriteObstacle;
import flare.metadata.Command;
import flare.metadata.FsckReport;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.RaftChange;
import flare.metadata.RaftPeerView;
import flare.metadata.RaftPeers;
import flare.metadata.RaftStatus;
import flare.metadata.Referent;
import flare.metadata.Session;
import flare.metadata.Unavailable;
import flare.metadata.files.StoppedPeer;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.layout.ChunkRecord;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;

/** Stands in for stopped Raft peers. It rejects all changes, and serves reads if it has the complete state. */
final class SuspendedMetadata implements Metadata, AutoCloseable {

    private final Optional<WriteObstacle> obstacle;
    private final String peer;
    private final Optional<StoppedState> stopped;
    private final ExecutorService readers = QueryThreads.start();

    /** @param obstacle empty if the disks are missing or return I/O errors */
    SuspendedMetadata(Optional<WriteObstacle> obstacle, String peer, Optional<StoppedState> stopped) {
        this.obstacle = obstacle;
        this.peer = peer;
        this.stopped = stopped;
    }

    Optional<WriteObstacle> obstacle() {
        return obstacle;
    }

    boolean servesReads() {
        return stopped.isPresent();
    }

    /** Describes the cause and the remedy. It contains no path, because S3 clients see it. */
    String reason() {
        return "the metadata disk is " + obstacle.map(WriteObstacle::adjective).orElse("missing or failing")
                + ", so this server "
                + (servesReads() ? "serves only reads" : "cannot serve requests")
                + (isFull() ? " until there is free space" : " until the disk can be written");
    }

    private boolean isFull() {
        return obstacle.equals(Optional.of(WriteObstacle.FULL));
    }

    private FlareException rejection() {
        boolean full = isFull() && servesReads();
        return new FlareException(
                        full ? Fault.INSUFFICIENT_STORAGE : Fault.UNAVAILABLE, "The request was rejected: " + reason())
                .shownToClients();
    }

    private <R> CompletionStage<R> rejected() {
        return CompletableFuture.failedFuture(rejection());
    }

    /** Each start submits InitCluster, which changes nothing in an existing cluster and returns its state. */
    @Override
    @SuppressWarnings("unchecked")
    public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
        return command instanceof Command.InitCluster
                ? read(new Query.GetCluster()).thenApply(cluster -> (R) cluster.orElseThrow(this::rejection))
                : rejected();
    }

    @Override
    public <R> CompletionStage<R> read(Query<R> query) {
        return CompletableFuture.supplyAsync(() -> query(query), readers);
    }

    private <R> R query(Query<R> query) {
        try {
            return stopped.orElseThrow(this::rejection).state().query(query);
        } catch (UncheckedIOException e) {
            throw Unavailable.because("Cannot read the metadata", e);
        }
    }

    @Override
    public Session session() {
        return new ReadSession();
    }

    @Override
    public RaftStatus status() {
        Optional<StoppedPeer> source = stopped.map(StoppedState::peer);
        Position last = source.map(StoppedPeer::last).orElse(new Position(0, -1));
        return new RaftStatus(
                source.map(own -> own.identity().peer()).orElse(peer),
                Optional.empty(),
                last.term(),
                OptionalLong.empty(),
                last.index(),
                last.index(),
                false,
                source.map(own -> Set.copyOf(own.voters().get(0))).orElse(Set.of()));
    }

    @Override
    public CompletionStage<FsckReport> fsck() {
        return rejected();
    }

    @Override
    public CompletionStage<List<Referent>> referents(Set<ChunkId> chunks, int limit) {
        return rejected();
    }

    @Override
    public CompletionStage<BackupSource> export() {
        return CompletableFuture.failedFuture(new FlareException(
                        Fault.UNAVAILABLE,
                        "Cannot export through the server: " + reason() + ". Run 'flare metadata export --dir "
                                + stopped.map(own -> own.peer().root().toString())
                                        .orElse("META_DIRECTORY") + " FILE' on its machine instead.")
                .shownToClients());
    }

    @Override
    public RaftPeers peers() {
        return new RaftPeers() {
            @Override
            public CompletionStage<List<RaftPeerView>> list() {
                return rejected();
            }

            @Override
            public CompletionStage<Void> change(RaftChange change) {
                return rejected();
            }
        };
    }

    @Override
    public void close() {
        readers.shutdown();
        stopped.ifPresent(own -> own.state().close());
    }

    private record ReadPin(long session) implements Session.Pin {
        @Override
        public void close() {
            // Nothing is deleted while Raft is stopped, so the pin was not registered.
        }
    }

    /** Issues no blob ids. The orphan sweep finds the blobs of uploads that were in flight when Raft stopped. */
    private final class ReadSession implements Session {
        @Override
        public long id() {
            return stopped.orElseThrow(SuspendedMetadata.this::rejection).session();
        }

        @Override
        public BlobId newBlob() {
            throw rejection();
        }

        @Override
        public void settle(BlobId blob) {}

        @Override
        public void abandon(BlobId blob, List<ChunkRecord> chunks) {}

        @Override
        public void reportUnusedCopies(BlobId blob, List<ChunkRecord> chunks) {}

        @Override
        public Session.Pin pin() {
            return new ReadPin(id());
        }
    }
}
