package flare.metadata.peer;

import flare.metadata.FsckReport;
import flare.metadata.Referent;
import flare.metadata.backup.BackupSource;
import flare.metadata.backup.StoreSnapshot;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.text.Plurals;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the checks and exports of the whole metadata, one check and one export at a time. */
final class MetadataScans implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataScans.class);

    private final Peers peers;
    private final LinearizableReads reads;
    private final Clock clock;
    private final AtomicBoolean checking = new AtomicBoolean();
    private final Exports exports = new Exports(System::nanoTime);

    MetadataScans(Peers peers, LinearizableReads reads, Clock clock) {
        this.peers = peers;
        this.reads = reads;
        this.clock = clock;
    }

    CompletionStage<FsckReport> fsck() {
        return checking(this::runFsck);
    }

    CompletionStage<List<Referent>> referents(Set<ChunkId> chunks, int limit) {
        return checking(() -> {
            try {
                return peers.serving().scans().referents(chunks, limit);
            } catch (IOException | UncheckedIOException e) {
                throw unchecked(e);
            }
        });
    }

    /** Runs a full scan. Only one may run at a time. */
    private <T> CompletionStage<T> checking(Supplier<T> walk) {
        if (!checking.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(
                    new FlareException(Fault.SLOW_DOWN, "A metadata check is already running. Wait for it to finish."));
        }
        return CompletableFuture.supplyAsync(walk, peers.serving().readers())
                .whenComplete((result, failure) -> checking.set(false));
    }

    private static FlareException unchecked(Exception e) {
        return new FlareException(Fault.INTERNAL, "Cannot check the metadata: " + e.getMessage(), e);
    }

    CompletionStage<BackupSource> export() {
        // The confirmed peer's state contains everything that was committed before the call.
        return reads.confirm()
                .thenCompose(peer ->
                        CompletableFuture.supplyAsync(() -> exports.begin(() -> runExport(peer)), peer.readers()));
    }

    CompletionStage<StoreSnapshot> snapshot() {
        return reads.confirm()
                .thenCompose(peer -> CompletableFuture.supplyAsync(() -> takeSnapshot(peer), peer.readers()));
    }

    private StoreSnapshot takeSnapshot(OpenPeer peer) {
        try {
            return peer.scans().snapshot(clock.instant());
        } catch (IOException | UncheckedIOException e) {
            throw new FlareException(Fault.INTERNAL, "Cannot take a snapshot of the metadata: " + e.getMessage(), e);
        }
    }

    private BackupSource runExport(OpenPeer peer) {
        try {
            BackupSource backup = peer.scans().export(clock.instant());
            LOG.info("Exported the metadata up to log entry {}", backup.header().index());
            return backup;
        } catch (IOException | UncheckedIOException e) {
            throw new FlareException(Fault.INTERNAL, "Cannot export the metadata: " + e.getMessage(), e);
        }
    }

    private FsckReport runFsck() {
        FsckReport report = GroupCheck.run(peers.serving());
        LOG.info(
                "Checked {} metadata rows up to log entry {} on {}: {}",
                report.rows(),
                report.index(),
                Plurals.count(report.peers().size(), "peer"),
                Plurals.count(report.problems(), "problem"));
        return report;
    }

    @Override
    public void close() throws IOException {
        exports.close();
    }
}
