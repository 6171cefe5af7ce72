package flare.sync.backup;

import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.model.BlobId;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.FlareException;
import flare.sync.backup.files.BundleReader;
import flare.sync.backup.files.Item;
import flare.util.io.IoReason;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Stores the blobs of one bundle as the successors of the blobs that they replace. Small ones are written together. */
final class BlobWrites implements ItemFetch.Receiver {

    private static final int MAX_BUFFERED_BYTES = 2 << 20;
    private static final int MAX_BYTES_IN_FLIGHT = 8 << 20;
    private static final int MAX_WRITES_IN_FLIGHT = 128;
    private static final int PIECE_BYTES = 512 * 1024;

    /** Finds the blob that an item replaces. */
    interface Targets {
        Optional<Target> find(Item.Id id) throws IOException;
    }

    record Target(BlobId blob, DiskClass diskClass) {}

    private record Write(long bytes, CompletionStage<Command.Done> result) {}

    private final StoreAccess store;
    private final ClusterSettings layout;
    private final Targets targets;
    private final Meter meter;
    private final Deque<Write> inFlight = new ArrayDeque<>();
    private long bytesInFlight;

    BlobWrites(StoreAccess store, ClusterSettings layout, Targets targets, Meter meter) {
        this.store = store;
        this.layout = layout;
        this.targets = targets;
        this.meter = meter;
    }

    @Override
    public void receive(Item item, BundleReader bundle, long offset) throws IOException {
        Target target = targets.find(item.id()).orElseThrow();
        if (item.length() > MAX_BUFFERED_BYTES) {
            stream(target, item.length(), bundle, offset);
            return;
        }
        ByteString bytes = ByteString.fromArrayUnsafe(bundle.read(offset, (int) item.length()));
        inFlight.add(
                new Write(item.length(), store.blobs().restore(target.blob(), bytes, layout.in(target.diskClass()))));
        bytesInFlight += item.length();
        while (bytesInFlight >= MAX_BYTES_IN_FLIGHT || inFlight.size() >= MAX_WRITES_IN_FLIGHT) {
            awaitOldest();
        }
    }

    private void stream(Target target, long length, BundleReader bundle, long offset) throws IOException {
        AtomicReference<@Nullable IOException> readFailure = new AtomicReference<>();
        Source<ByteString, NotUsed> bytes = Source.unfoldResource(
                AtomicLong::new,
                position -> {
                    long from = position.getAndAdd(PIECE_BYTES);
                    if (from >= length) {
                        return Optional.empty();
                    }
                    try {
                        byte[] piece = bundle.read(offset + from, (int) Math.min(PIECE_BYTES, length - from));
                        meter.done.addAndGet(piece.length);
                        return Optional.of(ByteString.fromArrayUnsafe(piece));
                    } catch (IOException e) {
                        readFailure.set(e);
                        throw new FlareException(Fault.INCOMPLETE_BODY, IoReason.of(e), e);
                    }
                },
                _ -> {});
        try {
            await(store.blobs().restore(target.blob(), length, bytes, layout.in(target.diskClass())));
        } catch (FlareException e) {
            IOException cause = readFailure.get();
            if (cause != null) {
                throw cause;
            }
            throw e;
        }
    }

    @Override
    public void finish() {
        while (!inFlight.isEmpty()) {
            awaitOldest();
        }
    }

    private void awaitOldest() {
        Write oldest = inFlight.remove();
        bytesInFlight -= oldest.bytes;
        await(oldest.result);
        meter.done.addAndGet(oldest.bytes);
    }

    /** A conflict means that the blob was deleted or has a successor, or that the term has ended. The next scan finds out. */
    private void await(CompletionStage<Command.Done> write) {
        try {
            store.metadata().await(write, StoreAccess.LONG_WAIT);
        } catch (FlareException e) {
            if (e.fault() != Fault.CONFLICT) {
                throw e;
            }
        }
    }
}
