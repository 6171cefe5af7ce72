package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.HandlerTable;
import flare.metadata.WorkerCursor;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.wire.WorkerRow;
import java.util.function.BooleanSupplier;

/** Applies commands that save a worker's progress and that start, pause and resume workers. */
public final class WorkerCommands {

    static final HandlerTable<WorkerCommands> HANDLERS = new HandlerTable<WorkerCommands>()
            .on(Command.SaveCursor.class, WorkerCommands::save)
            .on(Command.ControlWorker.class, WorkerCommands::control);

    private final ApplyContext entry;
    private final EntryBatch batch;

    public WorkerCommands(ApplyContext entry) {
        this.entry = entry;
        this.batch = entry.batch();
    }

    Command.Done save(Command.SaveCursor save) {
        entry.requireTerm(save.term());
        put(save.worker(), row(save.worker()).setCursor(ValueCodec.encode(save.cursor())));
        return new Command.Done();
    }

    public Command.Done control(Command.ControlWorker control) {
        WorkerRow.Builder row = row(control.worker()).setPaused(control.action() == Command.WorkerAction.PAUSE);
        if (control.action() == Command.WorkerAction.START) {
            row.setStarted(entry.version());
        }
        put(control.worker(), row);
        return new Command.Done();
    }

    /** Restarts the rebalance worker if it has saved any progress. A paused worker stays paused. */
    void nodesChanged() {
        WorkerRow.Builder row = row(WorkerCursor.REBALANCE);
        if (row.hasCursor()) {
            put(WorkerCursor.REBALANCE, row.setStarted(entry.version()));
        }
    }

    /** Requests another rebalance scan. Unlike {@link #nodesChanged}, this does not interrupt a running scan. */
    void shardMisplaced() {
        put(WorkerCursor.RETURN_WATCH, row(WorkerCursor.RETURN_WATCH).setStarted(entry.version()));
    }

    /** Restarts the zone check if it has begun and the condition holds. The condition is not evaluated otherwise. */
    void restartZoneCheckIf(BooleanSupplier condition) {
        WorkerRow.Builder row = row(WorkerCursor.ZONE_CHECK);
        if (row.hasCursor() && condition.getAsBoolean()) {
            put(WorkerCursor.ZONE_CHECK, row.clearCursor().setStarted(entry.version()));
        }
    }

    void blobsReplaced() {
        put(WorkerCursor.RECODE_BACKUP, row(WorkerCursor.RECODE_BACKUP).setStarted(entry.version()));
    }

    boolean isPaused(String worker) {
        return row(worker).getPaused();
    }

    void copiesChanged() {
        put(WorkerCursor.POLICY, row(WorkerCursor.POLICY).setStarted(entry.version()));
    }

    /** Returns true if the {@code copies} setting was ever changed. If so, a process may still use the old value. */
    boolean haveCopiesChanged() {
        return batch.read(Family.META, Keys.worker(WorkerCursor.POLICY), WorkerRow.parser()) != null;
    }

    private WorkerRow.Builder row(String worker) {
        WorkerRow row = batch.read(Family.META, Keys.worker(worker), WorkerRow.parser());
        return row == null ? WorkerRow.newBuilder() : row.toBuilder();
    }

    private void put(String worker, WorkerRow.Builder row) {
        batch.put(Family.META, Keys.worker(worker), row.build());
    }
}
