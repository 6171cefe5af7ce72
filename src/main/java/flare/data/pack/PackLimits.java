package flare.data.pack;

/**
 * The maximum size of a pack, and the rate limit of compaction.
 *
 * @param records the maximum number of records, which bounds the memory for the table of contents
 * @param compactionBytesPerSecond the normal rate limit; compaction may exceed it if deletes pile up or the disk is
 *     full
 */
public record PackLimits(int bytes, int records, long compactionBytesPerSecond) {

    private static final long COMPACTION_BYTES_PER_SECOND = 16L * 1024 * 1024;

    private static final int MIN_BYTES = 8 * 1024 * 1024;
    private static final int MAX_BYTES = 256 * 1024 * 1024;
    private static final int RECORDS = 65_536;
    /** The disk's reserved space must fit several packs, because compaction writes into it when the disk is full. */
    private static final int PACKS_IN_RESERVE = 4;

    public PackLimits {
        if (bytes < 1 || bytes > MAX_BYTES || records < 1 || records > RECORDS || compactionBytesPerSecond < 1) {
            throw new IllegalArgumentException("Invalid pack limits: " + bytes + " bytes, " + records + " records");
        }
    }

    public static PackLimits of(long reserveBytes) {
        return new PackLimits(
                Math.clamp(reserveBytes / PACKS_IN_RESERVE, MIN_BYTES, MAX_BYTES),
                RECORDS,
                COMPACTION_BYTES_PER_SECOND);
    }
}
