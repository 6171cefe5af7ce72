package flare.admin;

import flare.admin.json.DiskComparison;
import flare.background.repair.check.DiskFsck;
import flare.background.repair.check.DiskReport;
import flare.metadata.Referent;
import flare.model.FlareException;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Runs a {@link DiskFsck} lazily and returns one line of progress per step. */
public final class DiskCheckLines implements Iterator<DiskComparison> {

    private final DiskFsck check;
    private boolean ended;

    public DiskCheckLines(DiskFsck check) {
        this.check = check;
    }

    @Override
    public boolean hasNext() {
        return !ended;
    }

    /** Blocks while it performs one step. */
    @Override
    public DiskComparison next() {
        if (ended) {
            throw new NoSuchElementException("The comparison has ended");
        }
        try {
            ended = !check.step();
            return ended ? finished(check.report()) : progress(check.report());
        } catch (FlareException e) {
            ended = true;
            return failed(check.report(), String.valueOf(e.getMessage()));
        }
    }

    public static DiskComparison progress(DiskReport report) {
        return of(report, false, null, List.of(), List.of());
    }

    public static DiskComparison finished(DiskReport report) {
        return of(report, true, null, report.notAsked(), report.first());
    }

    private static DiskComparison failed(DiskReport report, String error) {
        return of(report, false, error, report.notAsked(), report.first());
    }

    private static DiskComparison of(
            DiskReport report, boolean finished, @Nullable String error, List<String> notAsked, List<String> first) {
        return new DiskComparison(
                finished,
                error,
                report.chunks(),
                report.ofChunks(),
                report.copies(),
                report.onDisks(),
                report.inFlight(),
                report.missing(),
                report.repaired(),
                report.lost(),
                report.doubtful(),
                report.orphans(),
                report.unlocated(),
                report.foreign(),
                notAsked,
                first,
                report.damaged().stream().map(DiskCheckLines::damaged).toList());
    }

    private static DiskComparison.Damaged damaged(Referent referent) {
        if (referent instanceof Referent.Version of) {
            return new DiskComparison.Damaged(
                    of.bucket().value(), of.key().toString(), of.version().toString(), of.newest(), null, 0);
        }
        if (referent instanceof Referent.InHistory of) {
            return new DiskComparison.Damaged(of.bucket().value(), of.key().toString(), null, false, null, 0);
        }
        Referent.Part of = (Referent.Part) referent;
        return new DiskComparison.Damaged(
                of.bucket().value(),
                of.key().toString(),
                null,
                false,
                of.upload().toString(),
                of.number());
    }
}
