package flare.metadata;

import flare.metadata.backup.BackupSource;
import flare.metadata.backup.StoreSnapshot;
import flare.model.BucketId;
import flare.model.ChunkId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Passes every call to another {@link Metadata}. A decorator overrides the calls that it changes. */
public abstract class ForwardingMetadata implements Metadata {

    private final Supplier<Metadata> target;

    /** @param target supplies the implementation for each call */
    protected ForwardingMetadata(Supplier<Metadata> target) {
        this.target = target;
    }

    @Override
    public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
        return target.get().submit(command, limit);
    }

    @Override
    public <R> CompletionStage<R> read(Query<R> query) {
        return target.get().read(query);
    }

    @Override
    public <R> CompletionStage<R> readStale(Query<R> query) {
        return target.get().readStale(query);
    }

    @Override
    public <R> CompletionStage<R> readStaleBlocking(Query<R> query) {
        return target.get().readStaleBlocking(query);
    }

    @Override
    public boolean isLogged(BucketId bucket) {
        return target.get().isLogged(bucket);
    }

    @Override
    public boolean recordsAuthors(BucketId bucket) {
        return target.get().recordsAuthors(bucket);
    }

    @Override
    public Session session() {
        return target.get().session();
    }

    @Override
    public Optional<String> lostFiles() {
        return target.get().lostFiles();
    }

    @Override
    public MetadataSize size() {
        return target.get().size();
    }

    @Override
    public Optional<String> shortage() {
        return target.get().shortage();
    }

    @Override
    public ChangeSignal changes() {
        return target.get().changes();
    }

    @Override
    public RaftStatus status() {
        return target.get().status();
    }

    @Override
    public CompletionStage<FsckReport> fsck() {
        return target.get().fsck();
    }

    @Override
    public CompletionStage<List<Referent>> referents(Set<ChunkId> chunks, int limit) {
        return target.get().referents(chunks, limit);
    }

    @Override
    public CompletionStage<StoreSnapshot> snapshot() {
        return target.get().snapshot();
    }

    @Override
    public CompletionStage<BackupSource> export() {
        return target.get().export();
    }

    @Override
    public RaftPeers peers() {
        return target.get().peers();
    }
}
