package flare.data.store;

import java.util.OptionalInt;

/**
 * The expected properties of a copy. If the data differs, the write fails with CHECKSUM_MISMATCH.
 *
 * @param length the length in bytes, or -1 if it is unknown
 * @param crc32c the checksum of the data, if it is known in advance
 * @param generation 0 for an upload; for a copy fetched from another node, the log index of its PENDING row
 */
public record WriteSpec(long length, OptionalInt crc32c, long generation) {

    public WriteSpec {
        if (length < -1 || generation < 0) {
            throw new IllegalArgumentException("Invalid length " + length + " or generation " + generation);
        }
    }

    public static WriteSpec upload(long length) {
        return new WriteSpec(length, OptionalInt.empty(), 0);
    }
}
