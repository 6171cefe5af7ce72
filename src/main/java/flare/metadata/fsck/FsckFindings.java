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
    static final int MAX_KEPT = 1_000;

    /** So many are held, and written at once. */
    public static final int REMEDIES_AT_ONCE = 100_000;

    private final FsckRepair repair;
    private final @Nullable EntryBatch target;
    private final List<String> first = new ArrayList<>();
    private final int atOnce;
    private final List<Consumer<EntryBatch>> remedies = new ArrayList<>();
    private boolean more;
    private long rows;
    private long problems;

    private boolean contentsMissing;

    FsckFindings() {
        this.repair = FsckRepair.NONE;
        this.target = null;
        this.atOnce = 0;
    }

    /**
     * @param target of what repairs
     * @param atOnce remedies that are held; what is behind them waits for another check
     */
    FsckFindings(FsckRepair repair, EntryBatch target, int atOnce) {
        this.repair = repair;
        this.target = target;
        this.atOnce = atOnce;
    }

    boolean repairs() {
        return repair != FsckRepair.NONE;
    }

    /** A version has no content: what it referred to is not known any more. */
    void missContent(String sentence, @Nullable Consumer<EntryBatch> remedy) {
        contentsMissing = true;
        problem(sentence, remedy);
    }

    /** What a count of references is to be; to be asked once all contents have been looked at. */
    long references(long kept, long counted) {
        boolean lowers = repair == FsckRepair.ALL && !contentsMissing;
        return repairs() && (counted > kept || lowers) ? counted : kept;
    }

    void row() {
        rows++;
    }

    void problem(String sentence) {
        problems++;
        if (first.size() < MAX_KEPT) {
            first.add(sentence);
        }
    }

    /** @param remedy where other rows tell what is right; the next check must not meet the problem again. */
    void problem(String sentence, @Nullable Consumer<EntryBatch> remedy) {
        problem(sentence);
        if (repairs() && remedy != null) {
            if (remedies.size() < atOnce) {
                remedies.add(remedy);
            } else {
                more = true;
            }
        }
    }

    /** A figure that is kept, against what the rows it stands for come to. */
    void same(String what, long kept, long counted) {
        same(what, kept, counted, null);
    }

    /** @param remedy has the figure kept be what was counted */
    void same(String what, long kept, long counted, @Nullable Consumer<EntryBatch> remedy) {
        if (kept != counted) {
            problem(what + ": recorded are " + kept + ", the rows come to " + counted, remedy);
        }
    }

    /** Between two scans: none may be open. Whether that was all there is to put right so far. */
    boolean repair() {
        EntryBatch batch = target;
        if (batch != null) {
            remedies.forEach(remedy -> remedy.accept(batch));
            remedies.clear();
        }
        return !more;
    }

    FsckReport report(ReplicatedState.Position position) {
        return new FsckReport(position.term(), position.index(), rows, problems, first);
    }
}
