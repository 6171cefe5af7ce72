package flare.data.store;

import flare.config.DataSettings;
import flare.data.DataNode.CopyContent;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNode.DiskState;
import flare.data.DataNode.NodeHealth;
import flare.data.DataNode.Slot;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.Disk;
import flare.data.disk.DiskThreads;
import flare.data.disk.FailStopDisk;
import flare.data.disk.LocalDisk;
import flare.data.disk.ReadFaults;
import flare.data.pack.IndexRows;
import flare.data.pack.PackLimits;
import flare.data.pack.Packs;
import flare.data.pack.RocksRows;
import flare.data.store.StoreIdentity.Expected;
import flare.http.token.SteadyClock;
import flare.model.ChunkId;
import flare.telemetry.SyncTimes;
import flare.util.io.IoReason;
import flare.util.io.Volume;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The chunks on one data node's disk, kept in files and packs in a directory that the store locks exclusively. Writes
 * are acknowledged only when durable, and data is returned only after its checksum is verified. Chunk files are
 * immutable: they appear atomically, and later move to the trash or to quarantine.
 *
 * <p>This class opens and closes the store, reports its health, and passes requests to {@link ChunkWrites}, {@link
 * ChunkReads} and {@link ChunkListing}.
 *
 * <p>Operations fail with {@link DataNodeException}. An upstream failure of a sink is passed on unchanged.
 */
public final class FileChunkStore implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FileChunkStore.class);
    private static final int INVENTORY_WINDOW = 64 * 1024;
    private static final long HOUSEKEEPING_MILLIS = 10_000;
    /**
     * The number of low bits of a pack number that hold a counter. The high bits hold the node's start count
     * (incarnation), so pack numbers are never reused.
     */
    private static final int PACK_SEQUENCE_BITS = 32;

    private final FailStopDisk disk;
    private final StoreLayout layout;
    private final StoreDirectory directory;
    private final UUID process = UUID.randomUUID();
    private final Clock clock;
    private final ChunkFiles files;
    private final LiveCopies copies;
    private final Packing packing;
    private final Trash trash;
    private final SpaceGauge space;
    private final String volume;
    private final Inventory inventory;
    private final ChunkListing listing;
    private final DiskThreads threads;
    private final ChunkWrites writes;
    private final ChunkReads reads;
    private final DiscardedCopies discarded;
    private final ChunkRestores restores;
    private final DataSettings settings;
    private final AtomicLong names = new AtomicLong();
    private final AtomicLong lastUrgentDeadBytes = new AtomicLong();
    private final AtomicBoolean measuring = new AtomicBoolean();
    /** Set when the store starts to open the packs. A failed attempt is not retried until housekeeping clears this. */
    private final AtomicBoolean opening = new AtomicBoolean();

    private volatile boolean closed;
    private volatile Slot slot = Slot.NONE;

    private FileChunkStore(
            FailStopDisk disk, StoreLayout layout, StoreDirectory directory, DataSettings settings, Platform platform)
            throws IOException {
        this.disk = disk;
        this.layout = layout;
        this.directory = directory;
        this.clock = platform.clock;
        this.packing = platform.packing;
        this.files = new ChunkFiles(disk, layout, directory, this::uniqueName);
        this.trash = new Trash(disk, layout.trash(), clock, settings.trashTtl(), this::uniqueName);
        this.space = new SpaceGauge(disk, layout.root(), settings.reserve(), trash);
        this.volume = Volume.withDevice(layout.root());
        this.inventory = new Inventory(disk, layout, INVENTORY_WINDOW, files::setQuarantinedCount);
        this.settings = settings;
        this.threads = new DiskThreads("disk-" + layout.root().getFileName(), settings.ioThreads());
        SuspectCopies suspects = new SuspectCopies(layout.root(), clock);
        this.copies = new LiveCopies(directory, files, new LiveCopies.Space(trash, space), threads, suspects);
        this.writes = new ChunkWrites(
                disk,
                directory,
                space,
                copies,
                threads,
                settings,
                chunk -> layout.temporary().resolve(StoreLayout.name(chunk) + "-" + uniqueName()));
        this.reads = new ChunkReads(files, copies, threads);
        this.discarded = new DiscardedCopies(disk, layout, copies, threads, () -> closed);
        this.restores = new ChunkRestores(discarded, files, trash, copies, reads, writes, threads);
        this.listing = new ChunkListing(layout.root(), directory, inventory, copies, threads);
    }

    /**
     * Opens a data directory and formats it if it is new. Throws a {@link DataNodeException} with a message for the
     * operator if the directory is in use, is corrupt, or belongs to a cluster other than {@code expectedCluster}.
     * If {@code expectedNode} is present, the directory must already hold that node.
     */
    public static FileChunkStore open(
            Path directory,
            Optional<UUID> expectedNode,
            Optional<UUID> expectedCluster,
            DataSettings settings,
            Clock clock) {
        return open(
                new Platform(new LocalDisk(), new SteadyClock(clock, System::nanoTime), Packing.ON_DISK),
                directory,
                new Expected(expectedNode, expectedCluster),
                settings);
    }

    /**
     * Opens an existing data directory without writing to it. The store serves reads, and reports a failed disk.
     *
     * @param reason the reason why the directory cannot be written
     */
    public static FileChunkStore openReadOnly(
            Path directory, Optional<UUID> expectedCluster, DataSettings settings, String reason) {
        Platform platform = new Platform(new LocalDisk(), Clock.systemUTC(), Packing.ON_DISK);
        return open(
                platform, directory, new Expected(Optional.empty(), expectedCluster), settings, Optional.of(reason));
    }

    /** The dependencies that tests replace. The clock is monotonic, so that a jump cannot empty the trash. */
    record Platform(Disk disk, Clock clock, Packing packing) {}

    /**
     * @param index creates the storage for the pack index
     * @param limits computes the pack limits from the disk's reserved bytes
     */
    record Packing(Function<StoreLayout, IndexRows.Source> index, LongFunction<PackLimits> limits) {

        static final Packing ON_DISK = new Packing(layout -> RocksRows.in(layout.index()), PackLimits::of);
    }

    static FileChunkStore open(Platform platform, Path root, Expected expected, DataSettings settings) {
        return open(platform, root, expected, settings, Optional.empty());
    }

    private static FileChunkStore open(
            Platform platform, Path root, Expected expected, DataSettings settings, Optional<String> failure) {
        StoreLayout layout = new StoreLayout(root);
        ReadFaults faults = new ReadFaults(settings.readErrorLimit(), settings.readErrorWindow(), System::nanoTime);
        FailStopDisk disk = new FailStopDisk(platform.disk, root, faults);
        failure.ifPresent(disk::fail);
        StoreDirectory directory = StoreDirectory.open(disk, layout, expected);
        try {
            try {
                FileChunkStore store = new FileChunkStore(disk, layout, directory, settings, platform);
                if (directory.identity().salt().isPresent()) {
                    store.openPacks();
                }
                store.trash.postponeExpiry();
                store.threads.execute(store::countQuarantined);
                store.scheduleHousekeeping();
                Volume.device(root).ifPresent(store.space::share);
                return store;
            } catch (IOException | RuntimeException | Error e) {
                directory.close();
                throw e;
            }
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, "Cannot open " + root + ": " + IoReason.of(e), e);
        }
    }

    public UUID uuid() {
        return directory.identity().node();
    }

    /** Returns the store's cluster, or empty if it has not joined one yet. */
    public Optional<UUID> cluster() {
        return directory.identity().cluster();
    }

    /**
     * Durably records that the store belongs to the given cluster. Does nothing if that is already recorded, and fails
     * with REFUSED if the store belongs to a different cluster.
     */
    public void adoptCluster(UUID cluster) {
        directory.adoptCluster(cluster);
    }

    /**
     * Permanently enables packs for new small chunks, in the background. Existing files are not converted. Versions of
     * Flare without pack support can no longer open the directory afterwards. Repeated calls are cheap.
     */
    public void packSmallChunks() {
        if (settings.packs() && copies.packs().isEmpty() && opening.compareAndSet(false, true)) {
            threads.call(() -> {
                        openPacks();
                        return true;
                    })
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            LOG.warn("Cannot enable packs in {}; will retry: {}", layout.root(), failure.getMessage());
                        }
                    });
        }
    }

    synchronized void openPacks() {
        if (closed || copies.packs().isPresent()) {
            return;
        }
        UUID cluster = directory.cluster();
        try {
            UUID salt = directory.enablePacks();
            copies.use(Packs.open(
                    new Packs.Config(
                            layout.packs(),
                            cluster,
                            salt,
                            Math.max(directory.identity().incarnation() << PACK_SEQUENCE_BITS, trash.newestPack()),
                            packing.limits.apply(space.reserveBytes()),
                            packing.index.apply(layout),
                            clock),
                    disk,
                    copies.locks(),
                    threads,
                    copies));
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, layout.root() + ": " + IoReason.of(e), e);
        }
    }

    /** Writes one copy. A failed or canceled stream leaves nothing behind. */
    public Sink<ByteString, CompletionStage<CopyReceipt>> write(ChunkId chunk, WriteSpec spec) {
        return writes.sink(chunk, spec);
    }

    public CompletionStage<CopyReceipt> write(ChunkId chunk, WriteSpec spec, ByteString whole) {
        return writes.write(chunk, spec, whole);
    }

    public CompletionStage<CopyContent> read(ChunkId chunk, int firstBlock, int blocks) {
        return reads.read(chunk, firstBlock, blocks);
    }

    public CompletionStage<CopyReceipt> verify(ChunkId chunk) {
        return reads.verify(chunk);
    }

    public CompletionStage<Boolean> delete(ChunkId chunk, long freedIndex) {
        return threads.call(() -> {
                    disk.checkNotFailed();
                    return copies.delete(chunk, freedIndex);
                })
                .thenCompose(Function.identity());
    }

    /** See {@link flare.data.DataNode#restore}. */
    public CompletionStage<CopyReceipt> restore(ChunkId chunk, CopyReceipt expected) {
        return restores.restore(chunk, expected);
    }

    public CompletionStage<List<ChunkId>> inventory(Optional<ChunkId> after, int limit) {
        return listing.page(after, limit);
    }

    /** Counts the chunks by listing all directories. */
    public CompletionStage<Long> count() {
        return listing.count();
    }

    public CompletionStage<NodeHealth> health() {
        return threads.callWithPriority(() -> {
            DiskState state = diskState();
            StoreIdentity identity = directory.identity();
            Disk.Space capacity = space.space();
            return new NodeHealth(
                    identity.node(),
                    identity.cluster(),
                    identity.incarnation(),
                    process,
                    capacity.total(),
                    capacity.usable(),
                    state,
                    System.currentTimeMillis(),
                    files.quarantinedCount(),
                    space.reserveBytes(),
                    trash.usage().bytes() + copies.packs().map(Packs::deadBytes).orElse(0L),
                    volume,
                    !isWaitingForPacks(),
                    slot);
        });
    }

    /** Sets the place in {@code flare.disks} that {@link #health} reports. */
    public void setSlot(Slot place) {
        slot = place;
    }

    public StoreProbe probe() {
        return new StoreProbe(disk, layout, uuid());
    }

    /** Returns true while the pack index is being rebuilt or cannot be opened. Returns false if the disk has failed. */
    public boolean isWaitingForPacks() {
        return disk.failure().isEmpty()
                && copies.packs().filter(packs -> !packs.isReady()).isPresent();
    }

    /** Returns the disk state. Does not measure free space on a failed disk, because the measurement could throw. */
    private DiskState diskState() {
        if (disk.failure().isEmpty()) {
            space.measure(threads);
            // Overwrites can fill a small disk before the next periodic compaction.
            copies.packs().filter(this::needsCompactionNow).ifPresent(this::compactNow);
        }
        if (disk.failure().isPresent()) {
            return DiskState.FAILED;
        }
        return space.isFull() ? DiskState.FULL : DiskState.OK;
    }

    /** Requires a change, so that dead copies that cannot be compacted do not cause a run at each health check. */
    private boolean needsCompactionNow(Packs packs) {
        long dead = packs.deadBytes();
        return dead > 0 && space.isShortOf(dead) && lastUrgentDeadBytes.getAndSet(dead) != dead;
    }

    /** On a full disk, this includes the open packs, which no further write would close. */
    private void compactNow(Packs packs) {
        var _ = space.isFull() && !trash.isFullyHeld() ? packs.compactAll() : packs.compact();
    }

    /**
     * Returns the number of quarantined copies. It is recounted after startup and during each inventory, so it
     * decreases when an operator removes the files.
     */
    long quarantinedCount() {
        return files.quarantinedCount();
    }

    /** Returns the estimated number of free inodes, or -1 if it is unlimited or unknown. Does not block. */
    public long freeInodes() {
        return space.freeInodes();
    }

    private void countQuarantined() {
        try {
            inventory.countQuarantined(() -> closed);
        } catch (IOException e) {
            LOG.warn("Cannot count the quarantined files in {}: {}", layout.root(), e.getMessage());
        }
    }

    TrashUsage trash() {
        return trash.usage();
    }

    /** Empties the trash immediately and returns what remains in it. */
    public CompletionStage<TrashUsage> emptyTrash() {
        return copies.packs()
                .map(Packs::compactAll)
                .orElse(CompletableFuture.completedStage(null))
                .thenCompose(freed -> trash.empty(threads));
    }

    /** See {@link flare.data.DataNode#releaseTrash}. */
    public void releaseTrash() {
        trash.release();
    }

    /**
     * Measures the fsync latency for about half a second. Fails with BUSY if a measurement is already running. Measures
     * in the temporary directory, because any file left behind there is removed at the next start.
     */
    public CompletionStage<SyncTimes> measureSyncs() {
        if (!measuring.compareAndSet(false, true)) {
            return CompletableFuture.failedStage(
                    new DataNodeException(Kind.BUSY, "Data node " + uuid() + " is already measuring fsync latency"));
        }
        return threads.call(() -> {
                    try {
                        return SyncTimes.measure(layout.temporary());
                    } catch (IOException e) {
                        throw new DataNodeException(
                                Kind.REFUSED, "Cannot measure fsync latency on data node " + uuid() + ": " + e, e);
                    }
                })
                .whenComplete((times, failure) -> measuring.set(false));
    }

    private void scheduleHousekeeping() {
        CompletableFuture.delayedExecutor(HOUSEKEEPING_MILLIS, TimeUnit.MILLISECONDS)
                .execute(() -> {
                    if (!closed) {
                        threads.execute(this::expireTrash);
                        copies.packs().ifPresent(Packs::compact);
                        discarded.evictIfIdle();
                        opening.set(false);
                        scheduleHousekeeping();
                    }
                });
    }

    void expireTrash() {
        if (disk.failure().isEmpty()) {
            trash.expire();
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        threads.close();
        space.close();
        inventory.clear();
        try (directory) {
            copies.packs().ifPresent(Packs::close);
        } catch (IOException e) {
            LOG.warn("Cannot release the lock on {}: {}", layout.root(), e.getMessage());
        }
    }

    /** Returns a name that is unique across restarts. */
    private String uniqueName() {
        return String.format("%x-%x", directory.identity().incarnation(), names.incrementAndGet());
    }

    /** Runs compaction immediately. For tests. */
    CompletionStage<Void> compactPacks() {
        return copies.packs().map(Packs::compact).orElse(CompletableFuture.completedStage(null));
    }

    /** Measures the free space immediately. For tests. */
    void measureSpace() {
        space.measure();
    }
}
