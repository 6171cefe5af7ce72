package flare.node;

import flare.cli.backup.StoreRestorer;
import flare.config.InvalidSettingException;
import flare.config.UncheckedSettings;
import flare.metadata.Command;
import flare.metadata.WorkerCursor;
import flare.metadata.recovery.MetadataImport;
import flare.model.text.Plurals;
import flare.node.process.ShutdownStack;
import flare.node.startup.RestoredDisks;
import flare.sync.backup.BlobFetch;
import flare.sync.backup.Meter;
import flare.sync.backup.StoreAccess;
import flare.sync.backup.files.Manifest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores a whole-store backup. It writes the metadata, runs a server until that has fetched the object data, and stops
 * it. That server sets up its disks like a new store, so the backup fits any layout.
 */
final class StoreRestore {

    private static final Logger LOG = LoggerFactory.getLogger(StoreRestore.class);

    private final StoreRestorer.Request request;
    private final ServerSetup setup;
    private final RestoredDisks disks;
    private final Meter meter;
    private final PrintWriter out;
    private boolean hasFetched;

    StoreRestore(StoreRestorer.Request request, ServerSetup setup, Meter meter, PrintWriter out) {
        this.request = request;
        this.setup = setup;
        this.disks = new RestoredDisks(setup.settings());
        this.meter = meter;
        this.out = out;
    }

    Manifest run(Consumer<Throwable> onFailure) throws IOException {
        if (setup.settings().node().dataOnly()) {
            throw new InvalidSettingException(
                    "Cannot restore a store here, because FLARE_DATA_ONLY is set. Use a machine in flare.peers.");
        }
        String peer = MetadataImport.configuredPeer(UncheckedSettings.load(setup.overrides()));
        Manifest backup = disks.select(request);
        setup.begin();
        LOG.info(
                "Restoring backup {} of {} from {}",
                backup.name().number(),
                backup.taken(),
                request.repository().address());
        disks.writeMetadata(request, backup, peer);
        Launch launch = new Launch(true, false, setup.minio().targets(), Optional.of(store -> fetch(store, backup)));
        try (Node node = Node.start(setup.settings(), launch, new ShutdownStack(), onFailure, _ -> {})) {
            setup.minio().afterStart(node.listedDisks());
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        disks.finish();
        if (!hasFetched) {
            throw new IOException(
                    "an earlier run has already finished, so the directories hold a store. Nothing was changed");
        }
        return backup;
    }

    private void fetch(StoreAccess store, Manifest backup) {
        hasFetched = true;
        try {
            BlobFetch fetch = new BlobFetch(store, BlobFetch.unfetched(store.metadata()), disks.scratch(), meter);
            BlobFetch.Result result = fetch.run(request.repository(), request.key(), backup);
            result.damage().forEach(problem -> out.println("damaged: " + problem));
            if (result.left() > 0 && !request.skipsDamaged()) {
                throw new IOException("the backup lacks the data of " + Plurals.count(result.left(), "blob")
                        + ". Replace the damaged files and run this command again, or add --skip-damaged to restore"
                        + " everything else");
            }
            if (result.left() > 0) {
                // As after a metadata import, this makes the listings of unreadable objects fail.
                store.metadata().submit(new Command.ControlWorker(WorkerCursor.RECLAIM, Command.WorkerAction.PAUSE));
                fetch.giveUp();
                out.println("Some objects are unreadable. After the start, remove them with 'flare fsck --disks"
                        + " --remove-unreadable', and run 'flare repair resume --orphans'.");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
