package flare.sync.backup;

import flare.metadata.Extent;
import flare.metadata.backup.StoreSnapshot;
import flare.model.BlobId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.sync.backup.files.BundleWriter;
import flare.sync.backup.files.Item;
import flare.sync.client.RetryPolicy;
import flare.util.Interrupts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Copies blobs into a bundle. It reads ahead across blobs, so that small ones do not wait for each other. */
final class BlobReads {

    private static final int PIECE_BYTES = 2 << 20;
    private static final int MAX_BYTES_AHEAD = 3 * PIECE_BYTES;
    private static final int MAX_READS_AHEAD = 64;
    private static final Duration READ_LIMIT = Duration.ofMinutes(5);

    /** Outlasts a burst of client requests that takes all memory for downloads. */
    private static final int MAX_ATTEMPTS = 60;

    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

    private record Read(StoreSnapshot.Blob blob, Extent.Slice range, CompletionStage<ByteString> bytes) {}

    private final StoreAccess store;
    private final BundleWriter bundle;
    private final Meter meter;
    private final Consumer<FlareException> onSkipped;
    private final Deque<Read> ahead = new ArrayDeque<>();
    private final List<Item> written = new ArrayList<>();
    private long bytesAhead;
    private @Nullable BlobId skipped;

    /** @param onSkipped receives the failure of a blob whose first bytes cannot be read. A later failure is thrown. */
    BlobReads(StoreAccess store, BundleWriter bundle, Meter meter, Consumer<FlareException> onSkipped) {
        this.store = store;
        this.bundle = bundle;
        this.meter = meter;
        this.onSkipped = onSkipped;
    }

    /** Returns the items that were written. */
    List<Item> copy(List<StoreSnapshot.Blob> blobs) throws IOException {
        for (StoreSnapshot.Blob blob : blobs) {
            for (long offset = 0; offset < blob.size() && !blob.current().equals(skipped); offset += PIECE_BYTES) {
                Extent.Slice range =
                        new Extent.Slice(blob.current(), offset, Math.min(PIECE_BYTES, blob.size() - offset));
                ahead.add(new Read(blob, range, store.blobs().read(range)));
                bytesAhead += range.length();
                while (bytesAhead >= MAX_BYTES_AHEAD || ahead.size() >= MAX_READS_AHEAD) {
                    writeNext();
                }
            }
        }
        while (!ahead.isEmpty()) {
            writeNext();
        }
        return written;
    }

    private void writeNext() throws IOException {
        Read read = ahead.remove();
        bytesAhead -= read.range.length();
        if (read.range.blob().equals(skipped)) {
            return;
        }
        ByteString bytes;
        try {
            bytes = await(read);
        } catch (FlareException e) {
            if (read.range.offset() > 0) {
                throw e;
            }
            skipped = read.range.blob();
            onSkipped.accept(e);
            return;
        }
        if (read.range.offset() == 0) {
            written.add(new Item(Item.Id.of(read.blob.origin()), read.blob.size()));
            bundle.writeHeader(written.getLast());
        }
        for (ByteBuffer buffer : bytes.getByteBuffers()) {
            bundle.write(buffer);
        }
        meter.done.addAndGet(bytes.size());
    }

    private ByteString await(Read read) {
        CompletionStage<ByteString> attempt = read.bytes;
        for (int attempts = 1; ; attempts++) {
            try {
                ByteString bytes = store.metadata().await(attempt, READ_LIMIT);
                if (bytes.size() != read.range.length()) {
                    throw new IllegalStateException("Read " + bytes.size() + " bytes of " + read.range);
                }
                return bytes;
            } catch (FlareException e) {
                if (e.fault() != Fault.SLOW_DOWN || attempts == MAX_ATTEMPTS) {
                    throw e;
                }
                Interrupts.sleep(RETRY_PAUSE, _ -> RetryPolicy.cancelled());
                attempt = store.blobs().read(read.range);
            }
        }
    }
}
