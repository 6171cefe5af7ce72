package flare.metadata.peer;

import flare.metadata.Query;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.state.ReplicatedState;
import flare.metadata.state.SimpleState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A state on RocksDB whose disk a test can make fail, hang or lag. */
final class FaultyState implements SimpleState {

    private final ReplicatedState state;
    private final CountDownLatch released = new CountDownLatch(1);
    final AtomicInteger checks = new AtomicInteger();
    volatile CompletableFuture<Boolean> mayCheck = CompletableFuture.completedFuture(true);
    private volatile boolean broken;
    private volatile boolean hanging;
    private volatile long delayMillis;

    FaultyState(ReplicatedState state) {
        this.state = state;
    }

    void breakDisk() {
        broken = true;
    }

    void hang() {
        hanging = true;
    }

    void delayEachEntry(Duration delay) {
        delayMillis = delay.toMillis();
    }

    void release() {
        released.countDown();
        mayCheck.complete(true);
    }

    private void access(long waitMillis) throws IOException {
        try {
            var _ = released.await(hanging ? Long.MAX_VALUE : waitMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        if (broken) {
            throw new IOException("Input/output error");
        }
    }

    @Override
    public List<Outcome> apply(Position position, LogTime time, List<Envelope> commands) throws IOException {
        access(delayMillis);
        return state.apply(position, time, commands);
    }

    @Override
    public <R> R query(Query<R> query) {
        try {
            access(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return state.query(query);
    }

    @Override
    public <R> R queryInMemory(Query<R> query) {
        if (broken || hanging) {
            throw new UncheckedIOException(new IOException("The row is not cached"));
        }
        return state.queryInMemory(query);
    }

    @Override
    public Position applied() {
        return state.applied();
    }

    @Override
    public long stampMillis() {
        return state.stampMillis();
    }

    @Override
    public void skip(Position position) throws IOException {
        state.skip(position);
    }

    @Override
    public void checkpoint(Path directory) throws IOException {
        state.checkpoint(directory);
    }

    @Override
    public void check(Path checkpoint, Position position, Collection<String> files) throws IOException {
        checks.incrementAndGet();
        mayCheck.join();
        state.check(checkpoint, position, files);
    }

    @Override
    public void close() {
        state.close();
    }
}
