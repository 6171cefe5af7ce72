package flare.metadata.codec;

import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.wire.ObjectValue;
import flare.metadata.wire.OutcomeValue;
import flare.metadata.wire.RefusalValue;
import flare.model.BucketId;
import flare.model.Deletion;
import flare.model.Fault;
import flare.model.NodeId;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.PartInfo;
import flare.model.UploadId;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/** Encodes outcomes, both to save them for retries and to send them to the process that submitted the command. */
public final class OutcomeCodec {

    private OutcomeCodec() {}

    /** Encodes the outcomes of one entry, each prefixed with its length. */
    public static byte[] encodeAll(List<Outcome> outcomes) {
        List<byte[]> encoded = outcomes.stream().map(OutcomeCodec::encode).toList();
        int length =
                encoded.stream().mapToInt(bytes -> Integer.BYTES + bytes.length).sum();
        ByteBuffer buffer = ByteBuffer.allocate(length);
        encoded.forEach(bytes -> buffer.putInt(bytes.length).put(bytes));
        return buffer.array();
    }

    /** Decodes the outcomes of one entry. Throws {@link IOException} if they are corrupt or from a newer release. */
    public static List<Outcome> decodeAll(ByteBuffer encoded) throws IOException {
        List<Outcome> outcomes = new ArrayList<>();
        try {
            while (encoded.hasRemaining()) {
                int length = encoded.getInt();
                if (length < 0 || length > encoded.remaining()) {
                    throw new IOException(
                            "An outcome has length " + length + ", but only " + encoded.remaining() + " bytes remain");
                }
                byte[] outcome = new byte[length];
                encoded.get(outcome);
                outcomes.add(decode(outcome));
            }
        } catch (BufferUnderflowException e) {
            throw new IOException("The encoded outcomes are truncated", e);
        }
        return outcomes;
    }

    public static byte[] encode(Outcome outcome) {
        OutcomeValue.Builder encoded = OutcomeValue.newBuilder();
        if (outcome instanceof Outcome.Rejected rejected) {
            encoded.setRefused(
                    RefusalValue.newBuilder().setFault(rejected.fault().name()).setMessage(rejected.message()));
        } else if (outcome instanceof Outcome.Accepted accepted) {
            encode(accepted.value(), encoded);
        }
        return encoded.build().toByteArray();
    }

    private static void encode(Object value, OutcomeValue.Builder to) {
        switch (value) {
            case ObjectInfo info ->
                to.setObject(ObjectValue.newBuilder()
                        .setKey(ValueCodec.bytes(info.key()))
                        .setRow(ValueCodec.encode(info))
                        .setOlder(!info.mark().latest())
                        .setRules(info.mark().rulesRevision()));
            case Command.Done _ -> to.setDone(true);
            case Long number -> to.setNumber(number);
            case Boolean truth -> to.setTruth(truth);
            case BucketId bucket -> to.setBucket(bucket.value());
            case NodeId node -> to.setNode(node.value());
            case ClusterState cluster -> to.setCluster(ValueCodec.encode(cluster));
            case UploadId upload -> to.setUpload(upload.number());
            case PartInfo part -> to.setPart(ValueCodec.encode(part));
            case Deletion deletion -> to.setDeletion(ValueCodec.encode(deletion));
            case Command.Expired expired -> to.getExpiredBuilder().addAllPlaces(expired.indexes());
            case List<?> copies -> {
                to.getFreedBuilder();
                copies.forEach(copy -> to.getFreedBuilder().addCopies(ValueCodec.encode((Command.FreedCopy) copy)));
            }
            default -> throw new AssertionError("No encoding for the result " + value);
        }
    }

    public static Outcome decode(byte[] encoded) throws MalformedEntryException {
        try {
            OutcomeValue outcome = OutcomeValue.parseFrom(encoded);
            return Field.of("outcome", () -> decode(outcome));
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedEntryException("Cannot parse an outcome: " + e.getMessage(), e);
        }
    }

    /** Parses a fault name. An unknown name becomes INVALID_REQUEST; the outcome's message still explains the error. */
    private static Fault fault(String name) {
        return Stream.of(Fault.values())
                .filter(fault -> fault.name().equals(name))
                .findFirst()
                .orElse(Fault.INVALID_REQUEST);
    }

    private static Outcome decode(OutcomeValue outcome) throws MalformedEntryException {
        return switch (outcome.getOutcomeCase()) {
            case REFUSED ->
                new Outcome.Rejected(
                        fault(outcome.getRefused().getFault()),
                        outcome.getRefused().getMessage());
            case DONE -> new Outcome.Accepted(new Command.Done());
            case NUMBER -> new Outcome.Accepted(outcome.getNumber());
            case TRUTH -> new Outcome.Accepted(outcome.getTruth());
            case BUCKET -> new Outcome.Accepted(new BucketId(outcome.getBucket()));
            case NODE -> new Outcome.Accepted(new NodeId(outcome.getNode()));
            case CLUSTER -> new Outcome.Accepted(ValueCodec.decode(outcome.getCluster()));
            case OBJECT -> {
                ObjectKey key = ObjectKey.of(outcome.getObject().getKey().toByteArray());
                yield new Outcome.Accepted(ValueCodec.decode(
                                key,
                                outcome.getObject().getRow(),
                                !outcome.getObject().getOlder())
                        .withRulesRevision(outcome.getObject().getRules()));
            }
            case UPLOAD -> new Outcome.Accepted(new UploadId(outcome.getUpload()));
            case PART -> new Outcome.Accepted(ValueCodec.decode(outcome.getPart()));
            case DELETION -> new Outcome.Accepted(ValueCodec.decode(outcome.getDeletion()));
            case EXPIRED ->
                new Outcome.Accepted(new Command.Expired(outcome.getExpired().getPlacesList()));
            case FREED ->
                new Outcome.Accepted(outcome.getFreed().getCopiesList().stream()
                        .map(ValueCodec::decode)
                        .toList());
            default ->
                throw new MalformedEntryException("The outcome field is missing or unknown to this version", null);
        };
    }
}
