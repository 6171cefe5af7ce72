package flare.metadata;

import java.util.Map;

/**
 * The state of the backups after recoding, as a view of {@link WorkerCursor#RECODE_BACKUP}. Each value is a start number
 * of that marker, which is raised whenever a version switches to a recoded blob.
 *
 * @param recoded the latest switch
 * @param saved the latest switch that any backup contains
 * @param exported the latest switch that a backup of the operator or of the schedule contains
 */
public record RecodeBackups(long recoded, long saved, long exported) {

    public static final Query.GetWorker QUERY = new Query.GetWorker(WorkerCursor.RECODE_BACKUP);

    private static final String SAVED = "saved";
    private static final String EXPORTED = "exported";

    public static RecodeBackups of(Query.WorkerState state) {
        long exported = state.cursor().number(EXPORTED);
        return new RecodeBackups(
                state.started(), Math.max(exported, state.cursor().number(SAVED)), exported);
    }

    /** Returns true if the newest backup may refer to replaced blobs, which must therefore stay on the disks. */
    public boolean needsOldBlobs() {
        return recoded > saved;
    }

    public boolean isExportNeeded() {
        return recoded > exported;
    }

    /**
     * Returns the command that records a backup which began after this state was read.
     *
     * @param isExport false if the store has no schedule, so that the operator's own backups are still outdated
     */
    public Command.SaveCursor record(boolean isExport, long term) {
        return new Command.SaveCursor(
                WorkerCursor.RECODE_BACKUP,
                new WorkerCursor("", Map.of(SAVED, recoded, EXPORTED, isExport ? recoded : exported)),
                term);
    }
}
