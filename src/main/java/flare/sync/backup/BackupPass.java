package flare.sync.backup;

import flare.metadata.backup.StoreSnapshot;
import flare.model.FlareException;
import flare.sync.backup.files.BackupKey;
import flare.sync.backup.files.Bundle;
import flare.sync.backup.files.BundleWriter;
import flare.sync.backup.files.Item;
import flare.sync.backup.files.Name;
import flare.sync.backup.files.Root;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** Sends the blobs and the metadata of one snapshot that the destination lacks. Only one thread may use it. */
final class BackupPass implements AutoCloseable {

    private static final long BLOB_BUNDLE_BYTES = 128 << 20;

    /** A blob of this size has a bundle to itself, so that its space is freed with the last backup that has it. */
    private static final long LARGE_BLOB_BYTES = BLOB_BUNDLE_BYTES / 4;

    private static final long METADATA_BUNDLE_BYTES = 4 << 20;
    private static final int BUNDLE_ITEMS = 8192;
    private static final int MAX_FAILURES = 100;

    private interface Content {
        List<Item> writeTo(BundleWriter bundle) throws IOException;
    }

    private final StoreAccess store;
    private final StoreSnapshot snapshot;
    private final Catalog catalog;
    private final BackupKey key;
    private final Supplier<BundleWriter> newWriter;
    private final Name name;
    private final Meter meter;
    private final Transfers transfers = new Transfers();
    private final Queue<BundleWriter> idleWriters = new ConcurrentLinkedQueue<>();
    private final Queue<FlareException> failures = new ConcurrentLinkedQueue<>();
    private final List<StoreSnapshot.Blob> blobs = new ArrayList<>();
    private final Map<Item, byte[]> segments = new LinkedHashMap<>();
    private long pendingBytes;

    BackupPass(
            StoreAccess store,
            StoreSnapshot snapshot,
            Catalog catalog,
            BackupKey key,
            Supplier<BundleWriter> newWriter,
            Name name,
            Meter meter) {
        this.store = store;
        this.snapshot = snapshot;
        this.catalog = catalog;
        this.key = key;
        this.newWriter = newWriter;
        this.name = name;
        this.meter = meter;
    }

    /** Sends the blobs that can be read, and then throws {@link FlareException} if any could not. */
    void sendBlobs(ReclaimHold hold) throws IOException {
        snapshot.forEachBlob(blob -> {
            // Failures are expected without the hold. With it, this many mean an outage that would fail the rest too.
            if (failures.size() >= MAX_FAILURES && hold.isHeld()) {
                throw failures.element();
            }
            if (!catalog.use(new Item(Item.Id.of(blob.origin()), blob.size()))) {
                return;
            }
            if (blob.size() >= LARGE_BLOB_BYTES) {
                submitBlobs(List.of(blob));
                return;
            }
            blobs.add(blob);
            pendingBytes += blob.size();
            if (pendingBytes >= BLOB_BUNDLE_BYTES || blobs.size() == BUNDLE_ITEMS) {
                flushBlobs();
            }
        });
        flushBlobs();
        transfers.await();
        if (!failures.isEmpty()) {
            throw failures.element();
        }
    }

    private void flushBlobs() throws IOException {
        submitBlobs(List.copyOf(blobs));
        blobs.clear();
        pendingBytes = 0;
    }

    private void submitBlobs(List<StoreSnapshot.Blob> batch) throws IOException {
        submit(Bundle.Kind.BLOBS, bundle -> new BlobReads(store, bundle, meter, this::recordFailure).copy(batch));
    }

    private void recordFailure(FlareException failure) {
        if (failures.size() < MAX_FAILURES) {
            failures.add(failure);
        }
    }

    /** Sends the metadata, and returns the backup's root. */
    Bundle sendMetadata(List<byte[]> fileKeys) throws IOException {
        Root.Writer root = new Root.Writer(newWriter.get(), name);
        snapshot.forEachSegment(segment -> {
            Item item = new Item(key.idOf(segment), segment.length);
            root.add(item.id());
            if (catalog.use(item)) {
                segments.put(item, segment);
                pendingBytes += segment.length;
                meter.done.addAndGet(segment.length);
            }
            if (pendingBytes >= METADATA_BUNDLE_BYTES || segments.size() == BUNDLE_ITEMS) {
                flushSegments();
            }
        });
        flushSegments();
        transfers.await();
        return root.finish(new Root(snapshot.summary().header(), fileKeys));
    }

    private void flushSegments() throws IOException {
        Map<Item, byte[]> batch = new LinkedHashMap<>(segments);
        segments.clear();
        pendingBytes = 0;
        submit(Bundle.Kind.METADATA, bundle -> {
            for (Map.Entry<Item, byte[]> segment : batch.entrySet()) {
                bundle.writeItem(segment.getKey().id(), segment.getValue());
            }
            return List.copyOf(batch.keySet());
        });
    }

    private void submit(Bundle.Kind kind, Content content) throws IOException {
        transfers.submit(() -> {
            BundleWriter writer = Optional.ofNullable(idleWriters.poll()).orElseGet(newWriter);
            Name bundle = Name.random(name.number());
            writer.begin(bundle);
            try {
                List<Item> items = content.writeTo(writer);
                long bytes = writer.finish();
                // The catalog owns the files from here on, so a later failure must not discard them.
                writer.begin(bundle);
                if (bytes > 0) {
                    catalog.add(bundle, kind, bytes, items);
                }
            } catch (FlareException e) {
                recordFailure(e);
                writer.discard();
            } catch (IOException e) {
                // Pruning would delete these files only after a backup, which a full destination prevents.
                try (Closeable _ = writer::discard) {
                    throw e;
                }
            } finally {
                idleWriters.add(writer);
            }
        });
    }

    @Override
    public void close() {
        transfers.close();
    }
}
