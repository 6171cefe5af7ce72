package flare.metadata.files;

import flare.metadata.files.LogFiles.Segment;
import flare.util.Hashes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Distinguishes a torn write at the end of the open log segment from corruption. Segments are preallocated with zeros,
 * and a disk writes sectors atomically but in any order, so after a power loss any sector of an unsynced entry may be
 * missing. Such an entry was never acknowledged. It is discarded, because Ratis would otherwise refuse to start.
 *
 * <p>Anything else is corruption, which stops startup and leaves the log unchanged. Without this check, Ratis would
 * mistake a corrupt length for a truncated entry and drop the rest of the log. A zeroed sector alone proves nothing,
 * because an entry may contain zeros and a corrupt length may extend into the preallocated space. An invalid entry with
 * a zeroed sector is therefore torn only if all of the following hold:
 *
 * <ul>
 *   <li>neither the state machine nor a snapshot contains it, because they contain only synced entries;
 *   <li>no valid entry from a later sync follows it (entries from the same sync are discarded with it);
 *   <li>correcting its length or a single bit does not make it valid.
 * </ul>
 *
 * <p>A write that fails partway also leaves a torn entry. When Ratis then closes the segment, it appends the bytes that
 * it has already written a second time, and truncates the file after them.
 *
 * <pre>
 * "RaftLog1"  (length:varint  entry  crc32c of both:4)*  zeros
 * </pre>
 */
public final class TornTail {

    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    public static final int MAX_ENTRIES_PER_SYNC = 128;

    private static final int SECTOR = 512;
    private static final int MAX_LENGTH_BYTES = 5;
    /** Protocol Buffers tags of an entry's first two fields. */
    private static final int TERM = 0x08;

    private static final int INDEX = 0x10;
    /**
     * The size limit for testing whether an entry has a single flipped bit. A larger torn entry could pass that test by
     * chance, so larger entries are tested only if a valid entry follows them.
     */
    private static final int MAX_BIT_FLIP_TEST_BYTES = 64 << 10;
    /** A shorter repetition of only a part of a write could be a coincidence. */
    private static final int MIN_REPEATED_BYTES = 16;

    /** The CRC-32C polynomial in reversed bit order. */
    private static final int POLYNOMIAL = 0x82f63b78;

    private final Segment segment;
    /** The segment's contents. The position marks the next varint to read. */
    private final ByteBuffer bytes;

    private final int limit;

    private TornTail(Segment segment) throws IOException {
        this.segment = segment;
        this.bytes = ByteBuffer.wrap(Files.readAllBytes(segment.file()));
        this.limit = bytes.limit();
    }

    /**
     * Checks all segments without changing them, and returns them in order. Throws if the log is corrupt.
     *
     * @param current the Ratis directory that contains the log; may not exist yet
     * @param reached the last entry in the state or a snapshot; it and all earlier entries were synced
     */
    static List<CheckedSegment> check(Path current, long reached) throws IOException {
        List<CheckedSegment> checked = new ArrayList<>();
        for (Segment segment : LogFiles.segments(current)) {
            checked.add(new TornTail(segment).check(reached));
        }
        checked.sort(Comparator.comparingLong(CheckedSegment::first));
        return checked;
    }

    private CheckedSegment check(long reached) throws IOException {
        boolean begun = limit >= HEADER.length && bytes.slice(0, HEADER.length).equals(ByteBuffer.wrap(HEADER));
        int at = begun ? HEADER.length : 0;
        long index = segment.first();
        List<Integer> starts = new ArrayList<>(List.of(at));
        while (isValid(at) && !repeatsEarlierIndex(at, index)) {
            at = Math.toIntExact(end(at));
            starts.add(at);
            index++;
        }
        boolean closed = segment.last().isPresent();
        // Ratis ignores data after a closed segment's last entry. If a closed segment has too few entries, a crash
        // interrupted its truncation.
        boolean cut = at == limit && index > segment.first();
        if (closed ? cut || index > segment.last().getAsLong() : isZero(at, limit)) {
            return new CheckedSegment(
                    segment, Math.min(index - 1, segment.last().orElse(Long.MAX_VALUE)), at, at);
        }
        if (index <= reached) {
            throw damaged(at, index, "although entry " + reached + " was already applied");
        }
        boolean synced = closed || nextValidEntry(at, index + MAX_ENTRIES_PER_SYNC) < limit;
        int next = nextValidEntry(at, index);
        int unsynced = (int) Math.min(Math.min(index - reached, MAX_ENTRIES_PER_SYNC), starts.size());
        boolean incomplete = (next == limit && end(at) > limit) || lacksSector(at, next);
        boolean torn = (incomplete && !isNearlyValid(at, next))
                || endsWithRepeatedWrite(starts.subList(starts.size() - unsynced, starts.size()), at);
        if (synced || !begun || !torn) {
            throw damaged(at, index, "and a crash cannot explain the damage");
        }
        return new CheckedSegment(segment, index - 1, at, contentEnd());
    }

    private boolean repeatsEarlierIndex(int at, long expected) {
        long found = index(at);
        return segment.first() <= found && found < expected;
    }

    /** Returns true if a write began at one of the offsets, failed at or after {@code at}, and was then repeated. */
    private boolean endsWithRepeatedWrite(List<Integer> starts, int at) {
        byte[] data = bytes.array();
        int end = contentEnd();
        for (int start : starts) {
            for (int length = Math.min(end - at, (end - start) / 2); length > 0; length--) {
                if ((length >= MIN_REPEATED_BYTES || start + 2 * length == end)
                        && Arrays.equals(data, start, start + length, data, end - length, end)) {
                    return true;
                }
            }
        }
        return false;
    }

    private IOException damaged(int at, long index, String detail) {
        return new IOException("Raft log entry " + index + " at byte " + at + " of " + segment.file()
                + " does not match its checksum, " + detail
                + ". The file was left unchanged. Replace it with an intact copy. "
                + "If you cannot, leave this peer stopped and "
                + LogGap.REMEDY);
    }

    private boolean isValid(int at) {
        long end = end(at);
        return end <= limit && difference(at, (int) end) == 0;
    }

    /** Returns the offset after the entry's checksum. If the entry's length is invalid, it is past the file's end. */
    private long end(int at) {
        bytes.position(at);
        long length = readVarint();
        return length < 0 || length > limit ? Long.MAX_VALUE : bytes.position() + length + Integer.BYTES;
    }

    private int difference(int at, int end) {
        int checksumAt = end - Integer.BYTES;
        return bytes.getInt(checksumAt) ^ Hashes.crc32c(bytes.slice(at, checksumAt - at));
    }

    /** Returns the offset of the next valid entry with at least this index, or {@link #limit} if there is none. */
    private int nextValidEntry(int from, long index) {
        for (int at = from; at < limit; at++) {
            long ahead = index(at) - index;
            if (ahead >= 0 && ahead < limit && isValid(at)) {
                return at;
            }
        }
        return limit;
    }

    /** Returns the log index of an entry that starts at this offset, or -1. This is much cheaper than a checksum. */
    private long index(int at) {
        bytes.position(at);
        if (readVarint() <= 0 || readVarint() != TERM || readVarint() <= 0) {
            return -1;
        }
        // Protocol Buffers omits the index field if its value is 0.
        return readVarint() == INDEX ? readVarint() : 0;
    }

    /** Reads a varint and advances the position. Returns -1 if the varint does not end. */
    private long readVarint() {
        long number = 0;
        for (int shift = 0; shift < Long.SIZE && bytes.hasRemaining(); shift += 7) {
            byte seven = bytes.get();
            number |= (long) (seven & 0x7f) << shift;
            if (seven >= 0) {
                return number;
            }
        }
        return -1;
    }

    private boolean isNearlyValid(int at, int next) {
        long end = end(at);
        boolean conclusive = end <= limit && (end - at <= MAX_BIT_FLIP_TEST_BYTES || isValid((int) end));
        return isValidWithAnotherLength(at, next) || (conclusive && isOneBit(difference(at, (int) end), end - at));
    }

    /**
     * Returns true if only the length field is wrong: the checksum matches when the entry is assumed to end at the next
     * valid entry or at the end of the data.
     */
    private boolean isValidWithAnotherLength(int at, int next) {
        int first = next < limit ? next : contentEnd();
        // The checksum may end with zero bytes.
        int last = next < limit ? next : Math.min(limit, first + Integer.BYTES - 1);
        for (int end = first; end <= last; end++) {
            for (int lengthBytes = 1; lengthBytes <= MAX_LENGTH_BYTES; lengthBytes++) {
                if (isValidWithLengthOf(lengthBytes, at, end)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isValidWithLengthOf(int lengthBytes, int at, int end) {
        int from = at + lengthBytes;
        int checksumAt = end - Integer.BYTES;
        if (from >= checksumAt) {
            return false;
        }
        CRC32C crc = new CRC32C();
        int rest = checksumAt - from;
        for (int i = 1; i < lengthBytes; i++) {
            crc.update((rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        crc.update(rest);
        crc.update(bytes.slice(from, checksumAt - from));
        return bytes.getInt(checksumAt) == (int) crc.getValue();
    }

    /**
     * Returns true if one flipped bit explains the checksum difference. The effect of a bit on a CRC depends only on
     * the bit's distance from the end.
     */
    private static boolean isOneBit(int difference, long entryBytes) {
        int effect = 1;
        for (long bits = (entryBytes - Integer.BYTES) * Byte.SIZE; bits > 0; bits--) {
            effect = effect >>> 1 ^ ((effect & 1) == 0 ? 0 : POLYNOMIAL);
            if (effect == difference) {
                return true;
            }
        }
        return Integer.bitCount(difference) == 1;
    }

    /**
     * Returns true if a sector of the entry is all zeros. The entry is assumed to end at the next valid entry. If
     * there is none, it ends at its stated length or at the end of the data, whichever is later.
     */
    private boolean lacksSector(int at, int next) {
        long end = next < limit ? next : Math.max(end(at), contentEnd());
        for (long from = at; from < end; from = (from / SECTOR + 1) * SECTOR) {
            if (isZero(from, Math.min(end, (from / SECTOR + 1) * SECTOR))) {
                return true;
            }
        }
        return false;
    }

    private int contentEnd() {
        int end = limit;
        while (end > 0 && bytes.get(end - 1) == 0) {
            end--;
        }
        return end;
    }

    /**
     * Returns true if the range is all zeros. Bytes past the end of the file count as zeros, because a crash can undo
     * an extension of the file.
     */
    private boolean isZero(long from, long to) {
        for (long at = from; at < Math.min(to, limit); at++) {
            if (bytes.get((int) at) != 0) {
                return false;
            }
        }
        return true;
    }
}
