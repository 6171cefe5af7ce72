package flare.sync.backup;

import flare.metadata.backup.BackupException;
import flare.metadata.backup.StoreSnapshot;
import flare.metadata.recovery.MetadataImport;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.encryption.MasterKey;
import flare.object.EncryptionKeys;
import flare.sync.backup.files.BackupKey;
import flare.sync.backup.files.Bundle;
import flare.sync.backup.files.BundleWriter;
import flare.sync.backup.files.Manifest;
import flare.sync.backup.files.Name;
import flare.sync.backup.files.Repository;
import flare.sync.client.RetryPolicy;
import flare.sync.copy.RateLimit;
import flare.util.Interrupts;
import flare.util.io.IoReason;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes one backup, and prunes the old ones. It repeats its {@link BackupPass} until one is complete. */
final class BackupRun {

    private static final Logger LOG = LoggerFactory.getLogger(BackupRun.class);

    /** The pause doubles after each failure, so the retries outlast an election or the start of the data nodes. */
    private static final int MAX_FAILED_PASSES = 6;

    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);

    private final StoreAccess store;
    private final Repository repository;
    private final BackupPlan plan;
    private final BackupKey key;
    private final ReclaimHold hold;
    private final Meter meter;
    private final RateLimit rate;

    BackupRun(StoreAccess store, Repository repository, BackupPlan plan, ReclaimHold hold, Meter meter) {
        this.store = store;
        this.repository = repository;
        this.plan = plan;
        this.key = BackupKey.parse(plan.publicKey());
        this.hold = hold;
        this.meter = meter;
        this.rate = new RateLimit(plan.bytesPerSecond() == 0 ? Long.MAX_VALUE : plan.bytesPerSecond());
    }

    Manifest run() throws IOException {
        for (int failures = 0; ; ) {
            try {
                return attempt();
            } catch (FlareException e) {
                if (++failures == MAX_FAILED_PASSES) {
                    throw new IOException(
                            "Cannot read all data of the store: " + e.getMessage()
                                    + ". 'flare fsck --disks --repair' lists the objects that are unreadable",
                            e);
                }
                LOG.info("The backup to {} continues with a new snapshot: {}", repository.address(), e.getMessage());
                Interrupts.sleep(FIRST_PAUSE.multipliedBy(1L << failures), _ -> RetryPolicy.cancelled());
            }
        }
    }

    private Manifest attempt() throws IOException {
        repository.requireOwner(store.cluster().clusterId().toString(), key);
        List<Name> backups = repository.backups();
        Name name = Name.random(backups.isEmpty() ? 1 : backups.getLast().number() + 1);
        Optional<Manifest> previous = newestIntact(backups);
        String keep = Optional.ofNullable(plan.keep())
                .or(() -> previous.map(backup -> backup.info().keep()))
                .orElse(Retention.DEFAULT);
        Manifest made;
        hold.begin();
        try (StoreSnapshot snapshot = takeSnapshot();
                Catalog catalog = new Catalog(repository, name.number(), snapshot.scratch(), meter)) {
            StoreSnapshot.Summary summary = snapshot.summary();
            if (previous.isPresent()) {
                rejectOtherCopy(previous.get(), summary);
            }
            // A shorter retention must be able to make room in a full destination.
            if (previous.filter(backup -> !backup.info().keep().equals(keep)).isPresent()) {
                Pruning.run(repository, Retention.parse(keep));
            }
            meter.restart(summary.blobBytes());
            catalog.load(previous.map(Manifest::bundles).orElse(Map.of()));
            made = send(snapshot, catalog, name, keep);
        } finally {
            hold.end();
        }
        commit(made);
        try {
            Pruning.run(repository, Retention.parse(keep));
        } catch (IOException e) {
            LOG.warn("Cannot prune the backups at {}: {}", repository.address(), IoReason.of(e));
        }
        return made;
    }

    /** Ignores an interrupt, because nobody would close the snapshot then. */
    private StoreSnapshot takeSnapshot() {
        CompletableFuture<StoreSnapshot> snapshot = store.metadata().snapshot().toCompletableFuture();
        snapshot.handle((_, _) -> true).join();
        return store.metadata().await(snapshot);
    }

    private Optional<Manifest> newestIntact(List<Name> backups) throws IOException {
        for (Name name : backups.reversed()) {
            try {
                return Optional.of(repository.manifest(name));
            } catch (BackupException e) {
                LOG.warn("Ignoring a backup at {}: {}", repository.address(), e.getMessage());
            }
        }
        return Optional.empty();
    }

    /** A store and its restored copy would prune each other's backups. A copy may continue once the original has stopped. */
    private void rejectOtherCopy(Manifest newest, StoreSnapshot.Summary own) throws BackupException {
        if (newest.info().restoredAt() != own.restoredAt()
                && newest.taken().isAfter(MetadataImport.timeOf(own.restoredAt()))) {
            throw new BackupException("another copy of this store has written backup "
                    + newest.name().number() + " at " + repository.address() + ". Give each copy its own destination");
        }
    }

    private Manifest send(StoreSnapshot snapshot, Catalog catalog, Name name, String keep) throws IOException {
        StoreSnapshot.Summary summary = snapshot.summary();
        List<byte[]> fileKeys = new ArrayList<>();
        boolean needsStaticKey = collectKeys(summary.fileKeys(), fileKeys);
        Bundle root;
        // The index is written after a failure too, so that the next pass continues from there.
        try (Closeable _ = catalog::writeIndex;
                BackupPass pass = new BackupPass(store, snapshot, catalog, key, this::newWriter, name, meter)) {
            hold.beginSending();
            pass.sendBlobs(hold);
            hold.end();
            root = pass.sendMetadata(fileKeys);
        }
        Map<Bundle, Long> bundles = new LinkedHashMap<>(catalog.bundles());
        bundles.put(root, root.bytes());
        Manifest.Info info = new Manifest.Info(
                summary.header().cluster().toString(),
                key.fingerprint(),
                summary.restoredAt(),
                summary.header().taken().toString(),
                summary.objects(),
                meter.doneBytes(),
                meter.sent.get(),
                keep,
                needsStaticKey);
        return new Manifest(name, info, bundles);
    }

    /** Adds the file keys, but never a static key or a key from Vault. Returns true if any key was left out. */
    private boolean collectKeys(List<String> fingerprints, List<byte[]> into) {
        for (String fingerprint : fingerprints) {
            Optional<byte[]> fileKey = store.keys().fileKey(fingerprint);
            // Read the state second, so that it shows a move to Vault that has just deleted the key.
            EncryptionKeys.State state = store.metadata().await(store.keys().state());
            if (fileKey.isEmpty() && MasterKey.retiredFileKeys(state.keys()).contains(fingerprint)) {
                throw new FlareException(Fault.UNAVAILABLE, "The encryption key moved to Vault during the backup");
            }
            if (state.keys().stream()
                    .anyMatch(key -> key.isInVault() && key.fileKey().equals(fingerprint))) {
                continue;
            }
            fileKey.ifPresent(into::add);
            // A key that is lost for good stays in the list, but the newest one must be available.
            if (fileKey.isEmpty()
                    && fingerprint.equals(fingerprints.getLast())
                    && state.missing().contains(fingerprint)) {
                throw new FlareException(Fault.UNAVAILABLE, "The encryption key " + fingerprint + " is missing");
            }
        }
        return into.size() < fingerprints.size();
    }

    private BundleWriter newWriter() {
        return new BundleWriter(repository, key, bytes -> {
            rate.acquire(bytes);
            meter.sent.addAndGet(bytes);
        });
    }

    /**
     * Publishes the backup, unless another run has taken its number and may have pruned its files. Each of two runs lists
     * the backups after writing its own, so at least one of them sees the other and withdraws.
     */
    private void commit(Manifest made) throws IOException {
        requireNoRival(made.name());
        Predicate<Bundle> isPresent = repository.listBundles();
        for (Bundle bundle : made.bundles().keySet()) {
            if (!isPresent.test(bundle)) {
                throw new BackupException("the files of " + bundle.name() + " have vanished from "
                        + repository.address() + " during the backup");
            }
        }
        repository.add(made);
        try {
            requireNoRival(made.name());
        } catch (FlareException e) {
            repository.remove(made.name());
            throw e;
        }
    }

    private void requireNoRival(Name own) throws IOException {
        if (repository.backups().stream().anyMatch(other -> other.number() >= own.number() && !other.equals(own))) {
            throw new FlareException(Fault.CONFLICT, "Another run has finished backup " + own.number() + " first");
        }
    }
}
