package flare.sync.backup;

import flare.background.worker.BlockingMetadata;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.BlobId;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.FlareException;
import flare.sync.backup.files.BackupKey;
import flare.sync.backup.files.Bundle;
import flare.sync.backup.files.Item;
import flare.sync.backup.files.Manifest;
import flare.sync.backup.files.Repository;
import flare.sync.client.RetryPolicy;
import flare.util.Interrupts;
import flare.util.io.IoReason;
import flare.util.rocksdb.ScratchMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the unreadable blobs of a running store with their bytes from a backup, as a recode does (invariant E7). A
 * restore is the case in which all blobs are unfetched. All progress is in the metadata, so it can be repeated.
 */
public final class BlobFetch {

    private static final Logger LOG = LoggerFactory.getLogger(BlobFetch.class);
    private static final int PAGE_SIZE = 1000;
    private static final int MAX_SCHEME_POLLS = 30;

    /** The pause doubles after each failure, so the retries outlast an election or the start of the data nodes. */
    private static final int MAX_FAILED_ROUNDS = 7;

    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);

    /** Finds the unreadable blobs among those that the slices refer to and their latest successors. */
    public interface Finder {
        Set<BlobId> findUnreadable(List<Query.ScannedSlice> slices);
    }

    /**
     * @param found the number of unreadable blobs at the start
     * @param left the number of those that the backup does not have intact
     * @param damage the first problems with the backup's files
     */
    public record Result(long found, long left, List<String> damage) {}

    private final StoreAccess store;
    private final BlockingMetadata metadata;
    private final Finder finder;
    private final Path scratch;
    private final Meter meter;

    /** @param scratch a path for a temporary directory */
    public BlobFetch(StoreAccess store, Finder finder, Path scratch, Meter meter) {
        this.store = store;
        this.metadata = store.metadata();
        this.finder = finder;
        this.scratch = scratch;
        this.meter = meter;
    }

    public static Finder unfetched(BlockingMetadata metadata) {
        // The local state may not have a new successor yet, but only an unfetched blob is its own origin.
        return slices -> slices.stream()
                .filter(slice -> slice.blob().equals(slice.origin()) && isUnfetched(metadata, slice.blob()))
                .map(Query.ScannedSlice::blob)
                .collect(Collectors.toSet());
    }

    private static boolean isUnfetched(BlockingMetadata metadata, BlobId blob) {
        return metadata.readLocal(new Query.ListChunks(blob, 0, 1)).isEmpty();
    }

    /** Repeats its rounds until none is needed or one changes nothing. Throws if the store or the destination keeps failing. */
    public Result run(Repository repository, BackupKey key, Manifest backup) throws IOException {
        long found = -1;
        long before = Long.MAX_VALUE;
        List<String> damage = List.of();
        boolean wasComplete = false;
        for (int failures = 0; ; ) {
            try (ScratchMap targets = new ScratchMap(scratch)) {
                long term = metadata.term();
                long left = scan(targets, _ -> {});
                found = Math.max(found, left);
                if (left == 0 || (left >= before && wasComplete)) {
                    return new Result(found, left, left == 0 ? List.of() : damage);
                }
                failures = left < before ? 0 : failures;
                before = left;
                wasComplete = false;
                ClusterSettings layout = chooseLayout();
                BlobWrites.Targets lookup = id -> findTarget(targets, id);
                damage = new ItemFetch(repository, key, id -> lookup.find(id).isPresent())
                        .run(backup.bundles(Bundle.Kind.BLOBS), _ -> new BlobWrites(store, layout, lookup, meter));
                wasComplete = term == metadata.term();
            } catch (IOException | FlareException e) {
                String reason = e instanceof IOException io ? IoReason.of(io) : e.getMessage();
                if (++failures == MAX_FAILED_ROUNDS) {
                    throw new IOException(reason, e);
                }
                LOG.warn("Retrying to fetch data from {}: {}", repository.address(), reason);
                Interrupts.sleep(FIRST_PAUSE.multipliedBy(1L << failures), _ -> RetryPolicy.cancelled());
            }
        }
    }

    /** Leaves out a declared disk class that cannot protect the data, and gives a new one time to get its scheme. */
    private ClusterSettings chooseLayout() throws IOException {
        for (int polls = 1; ; polls++) {
            ClusterSettings layout = store.cluster().settings();
            if (layout.declared().isEmpty()) {
                return layout;
            }
            try {
                metadata.read(new Query.RequireClass(layout.declared().get().kind()));
            } catch (FlareException e) {
                if (e.fault() != Fault.INVALID_REQUEST) {
                    throw e;
                }
                LOG.warn("Restoring all data to the default disk class. {}", e.getMessage());
                return layout.withDeclared(Optional.empty());
            }
            if (layout.declared().get().scheme().isPresent() || polls == MAX_SCHEME_POLLS) {
                return layout;
            }
            Interrupts.sleep(FIRST_PAUSE, _ -> RetryPolicy.cancelled());
        }
    }

    /** Turns the blobs that are still unfetched into lost ones, which {@code flare fsck} can name, repair or remove. */
    public void giveUp() throws IOException {
        ClusterSettings layout = store.cluster().settings();
        try (ScratchMap targets = new ScratchMap(scratch)) {
            scan(targets, slice -> metadata.await(store.blobs().recordLoss(slice.latest(), slice.size(), layout)));
            scan(targets, _ -> {});
        }
    }

    private static Optional<BlobWrites.Target> findTarget(ScratchMap targets, Item.Id id) throws IOException {
        return Optional.ofNullable(targets.get(id.bytes()))
                .map(ByteBuffer::wrap)
                .map(value -> {
                    Item.Id blob = Item.Id.read(value);
                    return new BlobWrites.Target(
                            new BlobId(blob.high(), blob.low()),
                            DiskClass.valueOf(
                                    StandardCharsets.US_ASCII.decode(value).toString()));
                });
    }

    private static byte[] encodeTarget(Query.ScannedSlice slice) {
        byte[] blob = Item.Id.of(slice.latest()).bytes();
        byte[] kind = slice.diskClass().name().getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(blob.length + kind.length)
                .put(blob)
                .put(kind)
                .array();
    }

    /**
     * Switches each version from its unreadable blobs to their readable successors. Records the other unreadable blobs by
     * their origins, and returns their number.
     */
    private long scan(ScratchMap targets, Consumer<Query.ScannedSlice> onRecorded) throws IOException {
        long count = 0;
        long bytes = 0;
        Optional<Query.SlicePosition> from = Optional.of(new Query.SlicePosition(0, 0));
        while (from.isPresent()) {
            Query.SlicePage page = metadata.read(new Query.ScanSlices(from.get(), PAGE_SIZE));
            Set<BlobId> unreadable = finder.findUnreadable(page.slices());
            Map<Long, List<BlobId>> replaceable = new TreeMap<>();
            for (Query.ScannedSlice slice : page.slices()) {
                byte[] origin = Item.Id.of(slice.origin()).bytes();
                if (!unreadable.contains(slice.blob())) {
                    continue;
                }
                if (!unreadable.contains(slice.latest())) {
                    replaceable
                            .computeIfAbsent(slice.position().version(), _ -> new ArrayList<>())
                            .add(slice.blob());
                } else if (targets.get(origin) == null) {
                    targets.put(origin, encodeTarget(slice));
                    onRecorded.accept(slice);
                    count++;
                    bytes += slice.size();
                }
            }
            replace(replaceable);
            from = page.next();
        }
        meter.total.accumulateAndGet(bytes, Math::max);
        meter.done.set(meter.total.get() - bytes);
        return count;
    }

    private void replace(Map<Long, List<BlobId>> blobsByVersion) {
        List<CompletionStage<Long>> submitted = new ArrayList<>();
        blobsByVersion.forEach((version, blobs) ->
                submitted.add(metadata.start(new Command.ReplaceBlobs(version, blobs, metadata.term()))));
        submitted.forEach(metadata::await);
        blobsByVersion.values().stream().flatMap(List::stream).distinct().forEach(this::freeIfUnused);
    }

    /** Reclaim would keep the blob until the next metadata backup, and checks would report its chunks as lost. */
    private void freeIfUnused(BlobId blob) {
        try {
            for (boolean hasChunks = !isUnfetched(metadata, blob); hasChunks; ) {
                hasChunks = metadata.submit(new Command.FreeBlob(blob, PAGE_SIZE, metadata.term()));
            }
        } catch (FlareException e) {
            if (e.fault() != Fault.CONFLICT) {
                throw e;
            }
        }
    }
}
