package flare.admin;

import flare.background.repair.check.DiskFsck;
import flare.background.repair.check.DiskReport;
import flare.model.FlareException;
import java.util.Iterator;
import java.util.NoSuchElementException;

/** Runs a {@link DiskFsck} lazily and returns one line of progress per step. */
public final class DiskCheckLines implements Iterator<DiskReport> {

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
    public DiskReport next() {
        if (ended) {
            throw new NoSuchElementException("The comparison has ended");
        }
        try {
            ended = !check.step();
            return check.report();
        } catch (FlareException e) {
            ended = true;
            return check.report(String.valueOf(e.getMessage()));
        }
    }
}
