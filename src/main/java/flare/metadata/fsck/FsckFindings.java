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
 * What a check met: everything counted, the first problems kept. In a check that repairs also what puts a problem right, which is
 * done between two scans.
 */
public final class FsckFindings {

    /** Who has more than so many looks at the kinds, not at each. */
    static final int MAX_REPORTED = 1_000;

    /** So many are held, and written at once. */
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

    /**
     * @param target of what repairs
     * @param batchSize remedies that are held; what is behind them waits for another check
     */
    FsckFindings(FsckRepair applyRepairs, EntryBatch target, int batchSize) {
        this.applyRepairs = applyRepairs;
        this.target = target;
        this.batchSize = batchSize;
    }

    boolean repairs() {
        return applyRepairs != FsckRepair.NONE;
    }

    /** A version has no content: what it referred to is not known any more. */
    void missingContent(String message, @Nullable Consumer<EntryBatch> remedy) {
        contentsMissing = true;
        problem(message, remedy);
    }

    /** What a count of references is to be; to be asked once all contents have been looked at. */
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

    /** @param remedy where other rows tell what is right; the next check must not meet the problem again. */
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

    /** A figure that is kept, against what the rows it stands for come to. */
    void compare(String subject, long recorded, long counted) {
        compare(subject, recorded, counted, null);
    }

    /** @param remedy has the figure kept be what was counted */
    void compare(String subject, long recorded, long counted, @Nullable Consumer<EntryBatch> remedy) {
        if (recorded != counted) {
            problem(subject + ": recorded are " + recorded + ", the rows come to " + counted, remedy);
        }
    }

    /** Between two scans: none may be open. Whether that was all there is to put right so far. */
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
