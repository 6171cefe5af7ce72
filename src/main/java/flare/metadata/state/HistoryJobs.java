package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.HandlerTable;
import flare.metadata.HistoryCommand;
import flare.metadata.codec.HistoryCodec;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.BucketRecovery;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.ExtentsBudget;
import flare.metadata.rows.Family;
import flare.metadata.rows.HistoryKeys;
import flare.metadata.rows.HistoryRows;
import flare.metadata.rows.Keys;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.HistoryJobRow;
import flare.metadata.wire.HistoryRow;
import flare.metadata.wire.HistoryRowOrBuilder;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectKey;
import flare.model.history.HistoryJob.Kind;
import flare.model.history.HistoryJob.State;
import flare.model.history.KeySelection;
import java.util.Objects;
import java.util.Optional;

/**
 * Starts, continues and ends restores, forks and purges. Each step saves its cursor together with its changes, so any
 * leader can continue a job (invariant U5).
 */
final class HistoryJobs {
    static final HandlerTable<HistoryJobs> HANDLERS = new HandlerTable<HistoryJobs>()
            .on(HistoryCommand.StartRestore.class, HistoryJobs::startRestore)
            .on(HistoryCommand.StartFork.class, HistoryJobs::startFork)
            .on(HistoryCommand.PurgeKeys.class, HistoryJobs::purgeKeys)
            .on(HistoryCommand.PurgeBefore.class, HistoryJobs::purgeBefore)
            .on(HistoryCommand.CancelJob.class, HistoryJobs::cancel)
            .on(HistoryCommand.ContinueCopy.class, HistoryJobs::continueCopy)
            .on(HistoryCommand.ContinueRemoval.class, HistoryJobs::continueRemoval);

    /** The number of jobs whose results a history keeps. */
    private static final int MAX_JOBS = 10;

    private final ApplyContext entry;
    private final EntryBatch batch;
    private final BucketCommands buckets;
    private final ObjectCommands objects;
    private final HistoryRecorder recorder;

    HistoryJobs(ApplyContext entry, BucketCommands buckets, ObjectCommands objects) {
        this.entry = entry;
        this.batch = entry.batch();
        this.buckets = buckets;
        this.objects = objects;
        this.recorder = new HistoryRecorder(entry);
    }

    static void requireIdle(HistoryRowOrBuilder history) {
        ApplyContext.require(
                history.getJob() == 0,
                Fault.CONFLICT,
                () -> "A restore, fork or purge of bucket " + history.getName()
                        + " is running. Wait for it, or run 'flare history cancel " + history.getName() + "'");
    }

    private long startRestore(HistoryCommand.StartRestore start) {
        buckets.get(start.bucket());
        HistoryRow.Builder history = historyAt(start.bucket(), start.point());
        HistoryJobRow.Builder job = begin(history, Kind.RESTORE, start.point())
                .setKeys(HistoryCodec.encode(start.keys()))
                .setDeleteNewer(start.deleteNewer())
                .setEncryptionRules(HistoryCodec.encode(start.rules()));
        start.author().ifPresent(author -> job.setAuthor(HistoryCodec.encode(author)));
        return save(job.setExpected(
                start.keys().equals(KeySelection.ALL) ? job.getStartSequence() - job.getPointSequence() : 0));
    }

    private long startFork(HistoryCommand.StartFork start) {
        String name = start.destination().value();
        ApplyContext.require(
                batch.get(Family.BUCKET_NAME, Keys.name(name)) == null,
                Fault.CONFLICT,
                () -> "Bucket " + name + " already exists. A fork needs a new name");
        Optional.ofNullable(batch.history(start.bucket().value())).ifPresent(HistoryJobs::requireIdle);
        HistoryRow.Builder history = start.point()
                .map(point -> historyAt(start.bucket(), point))
                .orElseGet(() -> recorder.start(buckets.get(start.bucket())));
        BucketRow.Builder fork = buckets.add(new Command.CreateBucket(
                        start.destination(), history.getOwner(), recorder.inheritedDocuments(history), false))
                .setForkingFrom(history.getName());
        BucketRow.Builder source = batch.bucket(start.bucket());
        boolean countable = start.point().isEmpty() && start.keys().equals(KeySelection.ALL);
        return save(begin(history, Kind.FORK, start.point().orElse(entry.version()))
                .setKeys(HistoryCodec.encode(start.keys()))
                .setDestination(fork.getId())
                .setDestinationName(name)
                .setEncryptionRules(HistoryCodec.encode(start.rules()))
                .setExpected(source != null && countable ? source.getObjects() : 0));
    }

    private long purgeKeys(HistoryCommand.PurgeKeys purge) {
        HistoryRow.Builder history = idleHistory(purge.bucket());
        // The results of earlier jobs can contain the names that must be erased.
        rows(history).jobs().stream()
                .filter(job -> purge.keys().contains(job.getKeys().getText())
                        || job.getProblemsList().stream()
                                .anyMatch(problem -> purge.keys().contains(problem.getKey())))
                .forEach(this::delete);
        return save(begin(history, Kind.PURGE, entry.version()).setKeys(HistoryCodec.encode(purge.keys())));
    }

    private long purgeBefore(HistoryCommand.PurgeBefore purge) {
        HistoryRow.Builder history = historyAt(purge.bucket(), purge.point());
        HistoryJobRow.Builder job = begin(history, Kind.PURGE, purge.point());
        long last = job.getPointSequence() - 1;
        if (last >= history.getFirst()) {
            new HistoryEraser(batch, history).invalidateUpTo(rows(history).record(last), last);
        }
        return save(job.setExpected(job.getPointSequence() - history.getFirst()));
    }

    private Command.Done cancel(HistoryCommand.CancelJob cancel) {
        HistoryJobRow.Builder job = running(cancel.bucket(), cancel.job())
                .orElseThrow(() -> new FlareException(Fault.CONFLICT, "The job has already ended"));
        if (job.getDestination() == 0) {
            end(job, State.CANCELED);
        } else if (HistoryCodec.decode(job).isCopying()) {
            job.setState(State.CANCELING.name()).clearCursor();
        }
        save(job);
        return new Command.Done();
    }

    private boolean continueCopy(HistoryCommand.ContinueCopy step) {
        HistoryJobRow.Builder job = running(step.bucket(), step.job()).orElse(null);
        if (job == null || !HistoryCodec.decode(job).isCopying()) {
            return false;
        }
        HistoryRow.Builder history = history(step.bucket());
        boolean isFork = job.getDestination() != 0;
        BucketRow.Builder target = batch.bucket(isFork ? new BucketId(job.getDestination()) : step.bucket());
        if (target == null) {
            end(job, State.CANCELED);
        } else if (!new RestoreStep(entry, objects, rows(history), job, target).run(step)) {
            if (isFork) {
                open(target, history);
            }
            end(job, State.DONE);
        }
        save(job);
        return history.getJob() != 0;
    }

    /** Opens a complete fork to clients. A bucket that is recovered under its old name gets its settings back. */
    private void open(BucketRow.Builder fork, HistoryRowOrBuilder source) {
        fork.clearForkingFrom();
        if (fork.getName().equals(source.getName())) {
            recorder.start(fork).setKeepMillis(source.getKeepMillis()).setMaxBytes(source.getMaxBytes());
            new BucketRecovery(batch).restore(source.getDeleted(), fork);
        } else {
            recorder.startByDefault(fork);
        }
    }

    private boolean continueRemoval(HistoryCommand.ContinueRemoval step) {
        HistoryJobRow.Builder job = running(step.bucket(), step.job()).orElse(null);
        if (job == null || HistoryCodec.decode(job).isCopying()) {
            return false;
        }
        boolean isFork = job.getDestination() != 0;
        boolean more = isFork
                ? removeFork(job, step.limit())
                : new HistoryEraser(batch, history(step.bucket())).purge(job, step.limit());
        if (!more) {
            end(job, isFork ? State.CANCELED : State.DONE);
        }
        save(job);
        return more;
    }

    /** Deletes some objects of a canceled fork, and the bucket after the last one. Returns true if more remains. */
    private boolean removeFork(HistoryJobRow.Builder job, int limit) {
        BucketId id = new BucketId(job.getDestination());
        BucketRow.Builder fork = Objects.requireNonNull(batch.bucket(id));
        ExtentsBudget budget = new ExtentsBudget(batch);
        for (byte[] rowKey : batch.firstKeys(
                Family.OBJECT,
                Keys.object(id, job.getCursor().toByteArray()),
                Keys.prefixEnd(Keys.bucket(id)),
                limit)) {
            if (budget.isExhausted()) {
                break;
            }
            ObjectKey key = ObjectKey.of(Keys.keyOfObject(rowKey));
            ObjectRow row = Objects.requireNonNull(objects.rows().current(id, key));
            budget.read(row.getVersion());
            objects.versions().remove(fork, key, row, false);
            job.setCursor(ValueCodec.bytes(key));
        }
        if (fork.getObjects() > 0) {
            return true;
        }
        fork.clearForkingFrom();
        buckets.delete(new Command.DeleteBucket(id));
        return false;
    }

    private HistoryJobRow.Builder begin(HistoryRow.Builder history, Kind kind, long point) {
        rows(history).jobs().stream().skip(MAX_JOBS - 1).forEach(this::delete);
        history.setJob(entry.version());
        return HistoryJobRow.newBuilder()
                .setId(entry.version())
                .setBucket(history.getBucket())
                .setKind(kind.name())
                .setState(State.RUNNING.name())
                .setPoint(point)
                .setPointSequence(rows(history).sequenceAfter(point))
                .setStartSequence(history.getNext())
                .setStartedMillis(entry.nowMillis());
    }

    private void end(HistoryJobRow.Builder job, State state) {
        job.setState(state.name()).setEndedMillis(entry.nowMillis()).clearCursor();
        if (job.getKind().equals(Kind.PURGE.name())) {
            job.clearKeys();
        }
        HistoryRow.Builder history =
                history(new BucketId(job.getBucket())).clearJob().setJobEndedMillis(entry.nowMillis());
        if (history.getKeepMillis() == 0) {
            recorder.stop(history);
        }
    }

    private long save(HistoryJobRow.Builder job) {
        batch.put(Family.HISTORY, HistoryKeys.job(job.getBucket(), job.getId()), job.build());
        return job.getId();
    }

    private void delete(HistoryJobRow job) {
        batch.delete(Family.HISTORY, HistoryKeys.job(job.getBucket(), job.getId()));
    }

    private Optional<HistoryJobRow.Builder> running(BucketId bucket, long id) {
        return Optional.ofNullable(batch.history(bucket.value()))
                .flatMap(history -> rows(history).runningJob())
                .filter(job -> job.getId() == id)
                .map(HistoryJobRow::toBuilder);
    }

    private HistoryRow.Builder historyAt(BucketId bucket, long point) {
        HistoryRow.Builder history = idleHistory(bucket);
        rows(history).requireValid(point, entry.version());
        return history;
    }

    private HistoryRow.Builder idleHistory(BucketId bucket) {
        HistoryRow.Builder history = history(bucket);
        requireIdle(history);
        return history;
    }

    private HistoryRow.Builder history(BucketId bucket) {
        return Optional.ofNullable(batch.history(bucket.value())).orElseThrow(() -> HistoryRows.notFound(bucket));
    }

    private HistoryRows rows(HistoryRowOrBuilder history) {
        return new HistoryRows(batch, history);
    }
}
