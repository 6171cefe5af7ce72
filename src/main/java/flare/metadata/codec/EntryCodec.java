package flare.metadata.codec;

import flare.metadata.FeatureLevel;
import flare.metadata.ProvisionalGap;
import flare.metadata.wire.Operation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;

/** Encodes and decodes log entries, which hold commands, a timestamp and the feature level needed to read them. */
public final class EntryCodec {

    /** The maximum number of commands per entry. Version numbers reserve 16 bits for the command's position. */
    public static final int MAX_COMMANDS = 1 << 16;

    /** A decoded entry. The proposer sets {@code time} from its clock, and the leader replaces it with the log time. */
    public record Entry(LogTime time, List<Envelope> commands) {
        public Entry {
            commands = List.copyOf(commands);
        }
    }

    private EntryCodec() {}

    /**
     * Builds an entry by concatenating commands that are already encoded. Protocol Buffers would produce the same
     * bytes, because it writes fields in numeric order and the operation id's fields come before the command's.
     *
     * @param stampMillis the proposer's wall-clock time
     */
    public static byte[] encode(long stampMillis, List<EncodedEnvelope> commands) {
        if (commands.size() > MAX_COMMANDS) {
            throw new IllegalArgumentException("Too many commands for one entry: " + commands.size());
        }
        int level = commands.stream()
                .mapToInt(encoded -> encoded.command().level())
                .max()
                .orElse(1);
        byte[] head = flare.metadata.wire.Entry.newBuilder()
                .setLevel(level)
                .setStampMillis(stampMillis)
                .build()
                .toByteArray();
        List<Operation> operationIds =
                commands.stream().map(EntryCodec::operationId).toList();
        int length = head.length;
        for (int i = 0; i < commands.size(); i++) {
            int operation = length(operationIds.get(i), commands.get(i));
            length += CodedOutputStream.computeTagSize(flare.metadata.wire.Entry.OPERATIONS_FIELD_NUMBER)
                    + CodedOutputStream.computeUInt32SizeNoTag(operation)
                    + operation;
        }
        byte[] entry = new byte[length];
        CodedOutputStream out = CodedOutputStream.newInstance(entry);
        try {
            out.writeRawBytes(head);
            for (int i = 0; i < commands.size(); i++) {
                out.writeTag(flare.metadata.wire.Entry.OPERATIONS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
                out.writeUInt32NoTag(length(operationIds.get(i), commands.get(i)));
                operationIds.get(i).writeTo(out);
                out.writeRawBytes(commands.get(i).command().bytes());
            }
            out.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new AssertionError("An entry exceeds its computed size of " + length + " bytes", e);
        }
        return entry;
    }

    private static Operation operationId(EncodedEnvelope encoded) {
        return Operation.newBuilder()
                .setSession(encoded.envelope().session())
                .setSequence(encoded.envelope().sequence())
                .setLowestUnanswered(encoded.envelope().lowestUnanswered())
                .build();
    }

    private static int length(Operation operationIds, EncodedEnvelope encoded) {
        return operationIds.getSerializedSize() + encoded.command().bytes().size();
    }

    /**
     * Sets the leader's timestamp on an encoded entry without decoding it. The new fields are appended, which works
     * because Protocol Buffers keeps the last value of a duplicate field. The timestamp must not be 0, because Protocol
     * Buffers omits zero values.
     */
    public static byte[] stamp(byte[] encoded, LogTime time) {
        byte[] stamp = flare.metadata.wire.Entry.newBuilder()
                .setStampMillis(time.stampMillis())
                .setSurelyMillis(time.earliestMillis() == Long.MAX_VALUE ? 0 : time.earliestMillis())
                .setDisputed(time.disputed())
                .setWitnessedMillis(time.witnessedMillis())
                .setLatestMillis(time.latestMillis())
                .build()
                .toByteArray();
        ByteArrayOutputStream joined = new ByteArrayOutputStream(encoded.length + stamp.length);
        joined.writeBytes(encoded);
        joined.writeBytes(stamp);
        return joined.toByteArray();
    }

    /**
     * Stamps an entry for a state machine that records no gaps. If the gap changes, a last command saves it, so that the log
     * time cannot jump without it. The lower bound on the real time excludes the gap, so that no lock ends early.
     */
    public static byte[] stamp(byte[] encoded, LogTime time, ProvisionalGap stored) {
        ProvisionalGap next = stored.advance(time.stampMillis(), time.witnessedMillis());
        ByteArrayOutputStream joined = new ByteArrayOutputStream(encoded.length);
        joined.writeBytes(encoded);
        if (!next.gaps().equals(stored.gaps())) {
            joined.writeBytes(CommandSpecs.asField(flare.metadata.wire.Entry.OPERATIONS_FIELD_NUMBER, next.toCommand())
                    .toByteArray());
        }
        // At an earlier level, the bound is also the start of a default retention, which it would shorten.
        boolean holdsLocks =
                !next.gaps().gaps().isEmpty() && stored.featureLevel() >= FeatureLevel.RETENTION_FROM_LOG_TIME;
        return stamp(
                joined.toByteArray(),
                holdsLocks ? time.boundedBy(next.expiryTime().toEpochMilli()) : time);
    }

    /** Returns the proposer's timestamp, or 0 if there is none. Parses only the first fields of the entry. */
    public static long stampOf(byte[] encoded) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(encoded);
        int tag = in.readTag();
        if (WireFormat.getTagFieldNumber(tag) == flare.metadata.wire.Entry.LEVEL_FIELD_NUMBER) {
            in.skipField(tag);
            tag = in.readTag();
        }
        return WireFormat.getTagFieldNumber(tag) == flare.metadata.wire.Entry.STAMP_MILLIS_FIELD_NUMBER
                ? in.readInt64()
                : 0;
    }

    /**
     * Decodes an entry.
     *
     * @throws MalformedEntryException if the entry is malformed
     * @throws IOException if the entry needs a higher feature level than this release supports
     */
    public static Entry decode(ByteBuffer encoded) throws IOException {
        flare.metadata.wire.Entry entry;
        try {
            entry = flare.metadata.wire.Entry.parseFrom(encoded);
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedEntryException("Cannot parse a log entry: " + e.getMessage(), e);
        }
        FeatureLevel.check("A log entry", entry.getLevel());
        Field.require(entry.getLevel() >= 1, "level");
        Field.require(entry.getOperationsCount() <= MAX_COMMANDS, "operations");
        List<Envelope> commands = new ArrayList<>(entry.getOperationsCount());
        for (Operation operation : entry.getOperationsList()) {
            Field.require(operation.getSession() >= 0, "session");
            commands.add(new Envelope(
                    operation.getSession(),
                    operation.getSequence(),
                    operation.getLowestUnanswered(),
                    CommandSpecs.read(operation)));
        }
        long earliest = entry.getSurelyMillis();
        return new Entry(
                new LogTime(
                        entry.getStampMillis(),
                        earliest == 0 ? Long.MAX_VALUE : earliest,
                        entry.getDisputed(),
                        entry.getWitnessedMillis(),
                        entry.getLatestMillis()),
                commands);
    }
}
