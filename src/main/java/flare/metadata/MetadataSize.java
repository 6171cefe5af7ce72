package flare.metadata;

/**
 * The size of a peer's metadata, and the size from which new small objects go to the data nodes (decision 0113).
 *
 * @param bytes the size of the table files
 */
public record MetadataSize(long bytes, long inlineBudgetBytes) {

    public static final MetadataSize UNKNOWN = new MetadataSize(0, Long.MAX_VALUE);

    /** The records of a chunk take about as much space as an inline object of this size. */
    private static final int ALWAYS_INLINE_BYTES = 64;

    private static final int DISK_SHARE_DIVISOR = 10;

    /** A small disk, on which the objects would take even more space as copies, still gets this budget. */
    private static final long MIN_DISK_BUDGET_BYTES = 256 << 20;

    /** Returns the size with a budget of {@code configuredBytes}, or of a share of the disk if that is less. */
    public static MetadataSize onDisk(long bytes, long configuredBytes, long diskBytes) {
        long diskBudget = Math.max(MIN_DISK_BUDGET_BYTES, diskBytes / DISK_SHARE_DIVISOR);
        return new MetadataSize(bytes, Math.min(configuredBytes, diskBudget));
    }

    public boolean exceedsInlineBudget() {
        return bytes > inlineBudgetBytes;
    }

    /** Returns the size of the largest new object that may be stored in the metadata. */
    public int limitInlineBytes(int configuredBytes) {
        return exceedsInlineBudget() ? Math.min(configuredBytes, ALWAYS_INLINE_BYTES) : configuredBytes;
    }
}
