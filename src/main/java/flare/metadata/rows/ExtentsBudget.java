package flare.metadata.rows;

import flare.metadata.wire.ExtentsRow;

/** Limits the content rows that one step of a job handles, because a single row can hold megabytes or thousands of slices. */
public final class ExtentsBudget {
    private static final long MAX_BYTES = 4L << 20;

    /** The cost of a slice, for which a blob's row is read and written. */
    private static final long SLICE_BYTES = 1024;

    /** The cost of reading a history record. */
    private static final long RECORD_BYTES = 256;

    private final RowReader rows;
    private long usedBytes;

    public ExtentsBudget(RowReader rows) {
        this.rows = rows;
    }

    /** Reads the extents of a version, and charges them to the budget. */
    public ExtentsRow read(long version) {
        ExtentsRow extents = Extents.read(rows, version);
        charge(extents);
        return extents;
    }

    public void charge(ExtentsRow extents) {
        usedBytes += extents.getSerializedSize() + SLICE_BYTES * extents.getSlicesCount();
    }

    public void chargeRecords(int count) {
        usedBytes += RECORD_BYTES * count;
    }

    public boolean isExhausted() {
        return usedBytes >= MAX_BYTES;
    }
}
