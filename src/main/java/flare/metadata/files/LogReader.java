package flare.metadata.files;

import flare.metadata.files.LogFiles.Segment;
import flare.metadata.state.ReplicatedState.Position;
import flare.util.Hashes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/** Reads the entries of a stopped peer's log without changing it. {@link TornTail} describes the format. */
final class LogReader {

    private static final int HEADER_BYTES = "RaftLog1".length();

    private LogReader() {}

    /** Returns the segments, oldest first. */
    static List<Segment> segments(Path current) throws IOException {
        return LogFiles.segments(current).stream()
                .sorted(Comparator.comparingLong(Segment::first))
                .toList();
    }

    /** Returns the term of the last entry in the log or a snapshot, or 0 if there is none. */
    static long lastTerm(Path current) throws IOException {
        List<Segment> segments = segments(current);
        List<LogEntryProto> entries = List.of();
        for (int index = segments.size() - 1; index >= 0 && entries.isEmpty(); index--) {
            entries = entries(segments.get(index));
        }
        return entries.stream()
                .mapToLong(LogEntryProto::getTerm)
                .reduce(snapshotPosition(current).term(), Math::max);
    }

    /** Returns the position of the newest snapshot, or that before the first entry if there is none. */
    static Position snapshotPosition(Path current) throws IOException {
        return Snapshots.newestFirst(current.resolveSibling("sm")).stream()
                .map(Snapshots::position)
                .findFirst()
                .orElse(new Position(0, -1));
    }

    /** Returns the segment's entries up to the first one that is torn or damaged. */
    static List<LogEntryProto> entries(Segment segment) throws IOException {
        return entries(segment, Files.readAllBytes(segment.file()));
    }

    static List<LogEntryProto> entries(Segment segment, byte[] bytes) throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        long count = segment.last().isPresent() ? segment.last().getAsLong() - segment.first() + 1 : Long.MAX_VALUE;
        int at = HEADER_BYTES;
        while (at < bytes.length && entries.size() < count) {
            CodedInputStream in = CodedInputStream.newInstance(bytes, at, bytes.length - at);
            int length;
            try {
                length = in.readRawVarint32();
            } catch (InvalidProtocolBufferException damagedLength) {
                break;
            }
            int start = at + in.getTotalBytesRead();
            if (length <= 0
                    || length > bytes.length - start - Integer.BYTES
                    || !hasChecksum(bytes, at, start + length)) {
                break;
            }
            entries.add(LogEntryProto.parser().parseFrom(bytes, start, length));
            at = start + length + Integer.BYTES;
        }
        return entries;
    }

    private static boolean hasChecksum(byte[] bytes, int from, int to) {
        return ByteBuffer.wrap(bytes).getInt(to) == Hashes.crc32c(ByteBuffer.wrap(bytes, from, to - from));
    }
}
