package flare.admin.backup;

import flare.admin.json.BackupRequest;
import flare.admin.json.BackupStatus;
import flare.background.repair.LostBlobs;
import flare.background.worker.BlockingMetadata;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.StoreFlag;
import flare.metadata.WorkerCursor;
import flare.metadata.backup.BackupException;
import flare.model.Fault;
import flare.model.FlareException;
import flare.sync.backup.BackupPlan;
import flare.sync.backup.BackupState;
import flare.sync.backup.BlobFetch;
import flare.sync.backup.Meter;
import flare.sync.backup.StoreAccess;
import flare.sync.backup.files.BackupKey;
import flare.sync.backup.files.Location;
import flare.sync.backup.files.Manifest;
import flare.sync.backup.files.Repository;
import flare.util.io.IoReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and schedules whole-store backups, and repairs the store from one. Its methods block. */
public final class BackupAdministration {

    private static final Logger LOG = LoggerFactory.getLogger(BackupAdministration.class);
    private static final long MAX_INTERVAL_SECONDS = Duration.ofDays(366).toSeconds();

    private final StoreAccess store;
    private final BlockingMetadata metadata;
    private final Supplier<LostBlobs> lostBlobs;
    private final InstantSource clock;
    private final AtomicBoolean repairing = new AtomicBoolean();

    public BackupAdministration(StoreAccess store, Supplier<LostBlobs> lostBlobs, InstantSource clock) {
        this.store = store;
        this.metadata = store.metadata();
        this.lostBlobs = lostBlobs;
        this.clock = clock;
    }

    public BackupStatus status() {
        return BackupReports.of(BackupState.read(metadata::read), clock.instant());
    }

    /** Requests a backup, which begins when any running one has ended. */
    public synchronized BackupStatus run(BackupRequest request) {
        BackupState state = requireReady();
        BackupPlan plan = prepare(request, state, 0);
        Optional<String> busy = state.request()
                .map(open -> open.location().address())
                .filter(address -> state.hasOpenRequest()
                        && !address.equals(plan.location().address()));
        if (busy.isPresent()) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "A backup to " + busy.get() + " is in progress. Wait for it, or run 'flare backup cancel'");
        }
        metadata.submit(BackupState.save(WorkerCursor.BACKUP_REQUEST, Optional.of(plan), metadata.term()));
        metadata.submit(new Command.ControlWorker(WorkerCursor.BACKUP_REQUEST, Command.WorkerAction.START));
        return status();
    }

    public BackupStatus cancel() {
        BackupState state = BackupState.read(metadata::read);
        if (!state.hasOpenRequest() && state.log().running() == null) {
            throw new FlareException(Fault.CONFLICT, "No backup is in progress");
        }
        metadata.submit(BackupState.cancel(state, metadata.term()));
        return status();
    }

    public BackupStatus schedule(BackupRequest request) {
        Long interval = request.intervalSeconds();
        if (interval == null || interval < 1 || interval > MAX_INTERVAL_SECONDS) {
            throw new FlareException(Fault.INVALID_ARGUMENT, "The time between backups must be between 1s and 366d");
        }
        BackupPlan plan = prepare(request, requireReady(), interval);
        metadata.submit(BackupState.save(WorkerCursor.BACKUP_SCHEDULE, Optional.of(plan), metadata.term()));
        return status();
    }

    public BackupStatus unschedule() {
        metadata.submit(BackupState.save(WorkerCursor.BACKUP_SCHEDULE, Optional.empty(), metadata.term()));
        return status();
    }

    /** Lets a restored store send events, replicate, expire objects and make backups. */
    public BackupStatus resume() {
        if (metadata.isSet(StoreFlag.REHEARSAL)) {
            metadata.submit(StoreFlag.REHEARSAL.clear());
            LOG.info(
                    "An operator has resumed the events, replication, lifecycle rules and backups of the restored store");
        }
        return status();
    }

    private BackupState requireReady() {
        requireLevel();
        return BackupState.read(metadata::read);
    }

    private void requireLevel() {
        if (store.cluster().featureLevel() < FeatureLevel.STORE_BACKUPS) {
            throw new FlareException(
                    Fault.NOT_IMPLEMENTED,
                    "Whole-store backups need feature level " + FeatureLevel.STORE_BACKUPS + ". "
                            + FeatureLevel.HOW_TO_RAISE);
        }
    }

    /** Completes the request from earlier ones, and claims the destination. */
    private BackupPlan prepare(BackupRequest request, BackupState state, long intervalSeconds) {
        if (state.isRehearsal()) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "This store was restored, and makes no backups until you run 'flare backup resume'");
        }
        Optional<BackupPlan> earlier = findEarlier(request, state);
        Location location = location(request, earlier);
        BackupKey key = FlareException.validated(() -> BackupKey.parse(Optional.ofNullable(request.key())
                .or(() -> earlier.map(BackupPlan::publicKey))
                .orElseThrow(() -> new FlareException(
                        Fault.INVALID_ARGUMENT,
                        "The first backup to " + location
                                + " needs --key FILE.pub. To create a key, run 'flare backup key FILE'"))));
        Optional<BackupPlan> scheduled = state.schedule().filter(_ -> state.isScheduled(location.address()));
        BackupPlan plan = FlareException.validated(() -> new BackupPlan(
                location,
                key.publicPem(),
                Optional.ofNullable(request.keep())
                        .or(() -> scheduled.map(BackupPlan::keep))
                        .orElse(null),
                Optional.ofNullable(request.bytesPerSecond())
                        .or(() -> scheduled.map(BackupPlan::bytesPerSecond))
                        .orElse(0L),
                intervalSeconds));
        try {
            Repository repository = location.open();
            if (state.hasBackedUpTo(location.address())
                    && !Boolean.TRUE.equals(request.startOver())
                    && repository.owner().isEmpty()
                    && repository.backups().isEmpty()) {
                throw new BackupException(
                        "the earlier backups are gone. Check that it is mounted, in a cluster on every"
                                + " machine. To begin again with an empty destination, add --start-over");
            }
            repository.claim(store.cluster().clusterId().toString(), key);
        } catch (IOException | IllegalArgumentException e) {
            throw cannotUse(location, e);
        }
        return plan;
    }

    private static Optional<BackupPlan> findEarlier(BackupRequest request, BackupState state) {
        String given = request.destination();
        if (given == null) {
            return state.schedule().or(state::request);
        }
        String address = FlareException.validated(() -> new Location(given, null, null, null))
                .address();
        return Stream.concat(state.schedule().stream(), state.request().stream())
                .filter(plan -> plan.location().address().equals(address))
                .findFirst();
    }

    private static Location location(BackupRequest request, Optional<BackupPlan> earlier) {
        Optional<Location> known = earlier.map(BackupPlan::location);
        boolean hasKeys = request.accessKey() != null || known.isEmpty();
        return new Location(
                Optional.ofNullable(request.destination())
                        .or(() -> known.map(Location::address))
                        .orElseThrow(() -> new FlareException(
                                Fault.INVALID_ARGUMENT, "Name the destination, because the store has none yet")),
                hasKeys ? request.accessKey() : known.get().accessKey(),
                hasKeys ? request.secretKey() : known.get().secretKey(),
                Optional.ofNullable(request.caFile())
                        .or(() -> known.map(Location::caFile))
                        .orElse(null));
    }

    private static FlareException cannotUse(Location location, Exception cause) {
        return new FlareException(
                Fault.CONFLICT,
                "The server cannot use " + location + ": "
                        + (cause instanceof IOException io ? IoReason.of(io) : cause.getMessage()),
                cause);
    }

    /** Replaces unreadable data with that in the newest backup, which has everything that an older one could supply. */
    public BlobFetch.Result repair(BackupRequest request) {
        Location location = location(request, findEarlier(request, requireReady()));
        BackupKey key = FlareException.validated(() -> BackupKey.parse(String.valueOf(request.key())));
        if (!key.hasPrivateHalf()) {
            throw new FlareException(Fault.INVALID_ARGUMENT, "A repair needs the private backup key");
        }
        if (!repairing.compareAndSet(false, true)) {
            throw new FlareException(Fault.SLOW_DOWN, "A repair from a backup is already running");
        }
        try {
            Repository repository = location.open();
            Manifest backup = repository.select(Optional.empty());
            backup.requireStore(store.cluster().clusterId().toString(), key);
            LostBlobs lost = lostBlobs.get();
            Path scratch = Files.createTempDirectory("flare-repair-");
            return new BlobFetch(store, lost::find, scratch, new Meter()).run(repository, key, backup);
        } catch (IOException | IllegalArgumentException e) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "Cannot repair from " + location + ": "
                            + (e instanceof IOException io ? IoReason.of(io) : e.getMessage()),
                    e);
        } finally {
            repairing.set(false);
        }
    }
}
