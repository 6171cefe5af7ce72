package flare.metadata.fsck;

import flare.metadata.FsckRepair;
import flare.metadata.FsckReport;
import flare.metadata.rows.EntryBatch;
import flare.metadata.state.ReplicatedState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the rows and problems of a check, and keeps the descriptions of the first problems. When repairing, it also
 * collects the repairs, which are applied between scans.
 */
public final class FsckFindings {

    static final int MAX_REPORTED = 1_000;

    /** The maximum number of repairs that are held in memory and written in one batch. */
    public static final int REPAIR_BATCH_SIZE = 100_000;

    private final FsckRepair applyRepairs;
    private final @Nullable EntryBatch target;
    private final List<String> first = new ArrayList<>();
    private final int batchSize;
    private final List<Consumer<EntryBatch>> remedies = new ArrayList<>();
    private boolean overflowed;
    private long rows;
    private long problems;

    private boolean contentsMissing;

    FsckFindings() {
        this.applyRepairs = FsckRepair.NONE;
        this.target = null;
        this.batchSize = 0;
    }

    /** Creates a collector for findings and up to {@code batchSize} repairs. Further repairs need another run. */
    FsckFindings(FsckRepair applyRepairs, EntryBatch target, int batchSize) {
        this.applyRepairs = applyRepairs;
        this.target = target;
        this.batchSize = batchSize;
    }

    boolean repairs() {
        return applyRepairs != FsckRepair.NONE;
    }

    /** Reports a version whose content row is missing. Its blobs are unknown, so no reference count may be lowered. */
    void missingContent(String message, @Nullable Consumer<EntryBatch> remedy) {
        contentsMissing = true;
        problem(message, remedy);
    }

    /** Returns the reference count to store. Must only be called after all content rows have been checked. */
    long references(long recorded, long counted) {
        boolean lowers = applyRepairs == FsckRepair.ALL && !contentsMissing;
        return repairs() && (counted > recorded || lowers) ? counted : recorded;
    }

    void row() {
        rows++;
    }

    void problem(String message) {
        problems++;
        if (first.size() < MAX_REPORTED) {
            first.add(message);
        }
    }

    /**
     * Reports a problem with its repair, if one is possible. After the repair, a new check must not find the problem.
     */
    void problem(String message, @Nullable Consumer<EntryBatch> remedy) {
        problem(message);
        if (repairs() && remedy != null) {
            if (remedies.size() < batchSize) {
                remedies.add(remedy);
            } else {
                overflowed = true;
            }
        }
    }

    /** Reports a problem if a recorded value differs from the value computed from the rows. */
    void compare(String subject, long recorded, long counted) {
        compare(subject, recorded, counted, null);
    }

    void compare(String subject, long recorded, long counted, @Nullable Consumer<EntryBatch> remedy) {
        if (recorded != counted) {
            problem(subject + ": recorded " + recorded + ", counted " + counted, remedy);
        }
    }

    /** Applies the collected repairs. No scan may be open. Returns false if some repairs did not fit into the batch. */
    boolean applyRepairs() {
        EntryBatch batch = target;
        if (batch != null) {
            remedies.forEach(remedy -> remedy.accept(batch));
            remedies.clear();
        }
        return !overflowed;
    }

    FsckReport report(ReplicatedState.Position position) {
        return new FsckReport(position.term(), position.index(), rows, problems, first);
    }
}
