package flare.metadata;

import flare.metadata.backup.BackupSource;
import flare.model.BucketId;
import flare.model.ChunkId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Passes every call to another {@link Metadata}. A decorator overrides the calls that it changes. */
abstract class ForwardingMetadata implements Metadata {

    private final Metadata delegate;

    ForwardingMetadata(Metadata delegate) {
        this.delegate = delegate;
    }

    @Override
    public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
        return delegate.submit(command, limit);
    }

    @Override
    public <R> CompletionStage<R> read(Query<R> query) {
        return delegate.read(query);
    }

    @Override
    public <R> CompletionStage<R> readStale(Query<R> query) {
        return delegate.readStale(query);
    }

    @Override
    public <R> CompletionStage<R> readStaleBlocking(Query<R> query) {
        return delegate.readStaleBlocking(query);
    }

    @Override
    public boolean isLogged(BucketId bucket) {
        return delegate.isLogged(bucket);
    }

    @Override
    public Session session() {
        return delegate.session();
    }

    @Override
    public Optional<String> lostFiles() {
        return delegate.lostFiles();
    }

    @Override
    public Optional<String> shortage() {
        return delegate.shortage();
    }

    @Override
    public ChangeSignal changes() {
        return delegate.changes();
    }

    @Override
    public RaftStatus status() {
        return delegate.status();
    }

    @Override
    public CompletionStage<FsckReport> fsck() {
        return delegate.fsck();
    }

    @Override
    public CompletionStage<List<Referent>> referents(Set<ChunkId> chunks, int limit) {
        return delegate.referents(chunks, limit);
    }

    @Override
    public CompletionStage<BackupSource> export() {
        return delegate.export();
    }

    @Override
    public RaftPeers peers() {
        return delegate.peers();
    }
}
