package flare.metadata.peer;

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
import flare.metadata.backup.BackupSource;
import flare.metadata.backup.StoreSnapshot;
import flare.metadata.files.StoppedPeer;
import flare.metadata.raft.QueryThreads;
import flare.metadata.raft.RemoteQueries;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.layout.ChunkRecord;
import flare.util.io.WriteObstacle;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Stands in for stopped Raft peers. It rejects all changes, and serves reads from their files or through other processes. */
final class SuspendedMetadata implements Metadata, AutoCloseable {

    private final Optional<WriteObstacle> obstacle;
    private final String peer;
    private final Optional<StoppedState> stopped;
    private final Optional<RemoteQueries> remote;
    private final Executor readers = QueryThreads.start();

    /** @param obstacle empty if the disks are missing or return I/O errors */
    SuspendedMetadata(
            Optional<WriteObstacle> obstacle,
            String peer,
            Optional<StoppedState> stopped,
            Optional<RemoteQueries> remote) {
        this.obstacle = obstacle;
        this.peer = peer;
        this.stopped = stopped;
        this.remote = remote;
    }

    Optional<WriteObstacle> obstacle() {
        return obstacle;
    }

    Optional<RemoteQueries> remote() {
        return remote;
    }

    boolean servesReads() {
        return hasState() || remote.isPresent();
    }

    boolean hasState() {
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
        // In a cluster, the client should retry, because another machine may accept the write.
        boolean full = isFull() && hasState();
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
        return remote.isPresent()
                ? remote.get().read(query)
                : CompletableFuture.supplyAsync(() -> query(query), readers);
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
                source.map(own -> Set.copyOf(own.voters().get(0))).orElse(Set.of()),
                -1);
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
    public CompletionStage<StoreSnapshot> snapshot() {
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
        remote.ifPresent(RemoteQueries::close);
        stopped.ifPresent(own -> own.state().close());
    }

    private record ReadPin(long session) implements Session.Pin {
        @Override
        public void close() {
            // The pin was not registered, because that needs a write.
        }
    }

    /** Issues no blob ids. The orphan sweep finds the blobs of uploads that were in flight when Raft stopped. */
    private final class ReadSession implements Session {
        @Override
        public long id() {
            // The peer that runs a remote query supplies the session.
            return remote.isPresent()
                    ? 0
                    : stopped.orElseThrow(SuspendedMetadata.this::rejection).session();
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
