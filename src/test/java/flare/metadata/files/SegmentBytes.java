package flare.metadata.files;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;

/** Encodes and parses log segment entries in the format of Ratis 3.3.0. */
public final class SegmentBytes {

    public static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

    private SegmentBytes() {}

    static byte[] entry(long index, byte[] data) {
        return entry(LogEntryProto.newBuilder()
                .setTerm(3)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
                .build());
    }

    public static byte[] entry(LogEntryProto entry) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            entry.writeDelimitedTo(bytes);
            CRC32C crc = new CRC32C();
            crc.update(bytes.toByteArray());
            new DataOutputStream(bytes).writeInt((int) crc.getValue());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Returns the start offset of each entry, followed by the end offset of the last. */
    static List<Integer> bounds(byte[] segment) throws IOException {
        List<Integer> bounds = new ArrayList<>();
        int at = HEADER.length;
        bounds.add(at);
        while (at < segment.length && segment[at] != 0) {
            CodedInputStream in = CodedInputStream.newInstance(ByteBuffer.wrap(segment, at, segment.length - at));
            at += in.readRawVarint32() + in.getTotalBytesRead() + Integer.BYTES;
            bounds.add(at);
        }
        return bounds;
    }
}
