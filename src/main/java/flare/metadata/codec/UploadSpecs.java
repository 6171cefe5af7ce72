package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.CompleteUploadOrder;
import flare.metadata.wire.CopyPartOrder;
import flare.metadata.wire.CreateUploadOrder;
import flare.metadata.wire.Operation;
import flare.metadata.wire.PutPartOrder;
import flare.metadata.wire.UploadRefValue;
import flare.model.ByteRange;
import flare.model.Checksum;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectExtras;
import flare.model.PartInfo;
import flare.model.UploadId;
import flare.model.UploadRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Defines how the multipart upload commands are encoded, decoded and validated. */
final class UploadSpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(
                            Command.CreateUpload.class,
                            Operation::getCreateUpload,
                            UploadSpecs::write,
                            UploadSpecs::read)
                    .checked(UploadSpecs::check)
                    .with(Trait.GROWS),
            CommandSpec.of(Command.PutPart.class, Operation::getPutPart, UploadSpecs::write, UploadSpecs::read)
                    .checked(UploadSpecs::check)
                    .with(Trait.GROWS),
            CommandSpec.of(Command.CopyPart.class, Operation::getCopyPart, UploadSpecs::write, UploadSpecs::read)
                    .checked(UploadSpecs::check)
                    .with(Trait.GROWS),
            CommandSpec.of(
                            Command.CompleteUpload.class,
                            Operation::getCompleteUpload,
                            UploadSpecs::write,
                            UploadSpecs::read)
                    .checked(UploadSpecs::check),
            CommandSpec.of(Command.DiscardPart.class, Operation::getDiscardPart).since(FeatureLevel.DISCARDS),
            CommandSpec.of(Command.AbortUpload.class, Operation::getAbortUpload),
            CommandSpec.of(Command.ExpireUploads.class, Operation::getExpireUploads)
                    .checked(expire ->
                            CommandCheck.rows("uploads", expire.uploads().size()))
                    .with(Trait.WITHOUT_SESSION));

    private UploadSpecs() {}

    private static CreateUploadOrder write(Command.CreateUpload create) {
        CreateUploadOrder.Builder message = CreateUploadOrder.newBuilder()
                .setBucket(create.bucket().value())
                .setKey(ValueCodec.bytes(create.key()))
                .setAttributes(ValueCodec.encode(create.attributes()))
                .setExtras(ValueCodec.encode(create.extras()))
                .setChecksumComposite(create.checksumType() == Checksum.Type.COMPOSITE);
        create.algorithm().ifPresent(algorithm -> message.setChecksumAlgorithm(algorithm.name()));
        return message.build();
    }

    private static Command.CreateUpload read(CreateUploadOrder create) throws MalformedEntryException {
        return new Command.CreateUpload(
                Field.bucket(create.getBucket()),
                Field.key(create.getKey()),
                ValueCodec.decode(create.getAttributes()),
                create.hasExtras() ? ValueCodec.decode(create.getExtras()) : ObjectExtras.NONE,
                ValueCodec.algorithm(create.getChecksumAlgorithm()),
                ValueCodec.type(create.getChecksumComposite()));
    }

    private static void check(Command.CreateUpload create) {
        CommandCheck.attributes(create.attributes());
        CommandCheck.extras(create.extras());
    }

    private static PutPartOrder write(Command.PutPart put) {
        PutPartOrder.Builder message = PutPartOrder.newBuilder()
                .setUpload(write(put.upload()))
                .setNumber(put.number())
                .setSize(put.size())
                .setEtag(put.etag());
        put.checksum().ifPresent(checksum -> message.setChecksum(ValueCodec.encode(checksum)));
        ContentCodec.write(put.content(), message::setInline, message::setBlob, message::setSalt);
        return message.build();
    }

    private static Command.PutPart read(PutPartOrder put) throws MalformedEntryException {
        Command.NewContent content = ContentCodec.read(
                put.hasInline() ? put.getInline() : null,
                put.hasBlob() ? put.getBlob() : null,
                put.hasSalt() ? put.getSalt() : null);
        return new Command.PutPart(
                Field.of("upload", () -> read(put.getUpload())),
                put.getNumber(),
                put.getSize(),
                put.getEtag(),
                put.hasChecksum() ? Optional.of(ValueCodec.decode(put.getChecksum())) : Optional.empty(),
                content);
    }

    private static void check(Command.PutPart put) {
        number(put.number());
        CommandCheck.require(put.size() >= 0, "size", put.size());
        CommandCheck.etag(put.etag());
        CommandCheck.content(put.content(), put.size());
    }

    private static CopyPartOrder write(Command.CopyPart copy) {
        CopyPartOrder.Builder message = CopyPartOrder.newBuilder()
                .setUpload(write(copy.upload()))
                .setNumber(copy.number())
                .setSource(ObjectSpecs.write(copy.source()))
                .setOffset(copy.range().offset())
                .setLength(copy.range().length());
        copy.etag().ifPresent(message::setEtag);
        copy.checksum().ifPresent(checksum -> message.setChecksum(ValueCodec.encode(checksum)));
        copy.keys().forEach(key -> message.addKeys(KeyCodec.encode(key)));
        return message.build();
    }

    private static Command.CopyPart read(CopyPartOrder copy) throws MalformedEntryException {
        return new Command.CopyPart(
                Field.of("upload", () -> read(copy.getUpload())),
                copy.getNumber(),
                Field.of("source", () -> ObjectSpecs.read(copy.getSource())),
                new ByteRange(copy.getOffset(), copy.getLength()),
                copy.getEtag().isEmpty() ? Optional.empty() : Optional.of(copy.getEtag()),
                copy.hasChecksum() ? Optional.of(ValueCodec.decode(copy.getChecksum())) : Optional.empty(),
                copy.getKeysList().stream().map(KeyCodec::decode).toList());
    }

    private static void check(Command.CopyPart copy) {
        number(copy.number());
        copy.etag().ifPresent(CommandCheck::etag);
        CommandCheck.rows("keys", copy.keys().size());
    }

    private static CompleteUploadOrder write(Command.CompleteUpload complete) {
        CompleteUploadOrder.Builder message = CompleteUploadOrder.newBuilder()
                .setUpload(write(complete.upload()))
                .setEtag(complete.etag())
                .setCondition(ObjectSpecs.write(complete.condition()));
        complete.parts().forEach(part -> message.addNumbers(part.number()).addVersions(part.version()));
        complete.replica().ifPresent(replica -> message.setReplica(ReplicaSpecs.write(replica)));
        complete.checksum().ifPresent(checksum -> message.setChecksum(ValueCodec.encode(checksum)));
        return message.build();
    }

    private static Command.CompleteUpload read(CompleteUploadOrder complete) throws MalformedEntryException {
        Field.require(complete.getNumbersCount() == complete.getVersionsCount(), "versions");
        List<Command.PartRef> parts = new ArrayList<>(complete.getNumbersCount());
        for (int i = 0; i < complete.getNumbersCount(); i++) {
            parts.add(new Command.PartRef(complete.getNumbers(i), complete.getVersions(i)));
        }
        return new Command.CompleteUpload(
                Field.of("upload", () -> read(complete.getUpload())),
                parts,
                complete.getEtag(),
                complete.hasChecksum() ? Optional.of(ValueCodec.decode(complete.getChecksum())) : Optional.empty(),
                ObjectSpecs.read(complete.getCondition()),
                complete.hasReplica()
                        ? Optional.of(Field.of("replica", () -> ReplicaSpecs.read(complete.getReplica())))
                        : Optional.empty());
    }

    private static void check(Command.CompleteUpload complete) {
        CommandCheck.require(!complete.parts().isEmpty(), "number of parts", 0);
        CommandCheck.etag(complete.etag());
        CommandCheck.condition(complete.condition());
        int before = 0;
        for (Command.PartRef part : complete.parts()) {
            number(part.number());
            if (part.number() <= before) {
                throw new FlareException(
                        Fault.INVALID_PART_ORDER,
                        "Parts must be in ascending order, but part " + part.number() + " follows part " + before);
            }
            before = part.number();
        }
    }

    private static void number(int number) {
        CommandCheck.require(number >= 1 && number <= PartInfo.MAX_NUMBER, "part number", number);
    }

    static UploadRefValue write(UploadRef upload) {
        return UploadRefValue.newBuilder()
                .setBucket(upload.bucket().value())
                .setKey(ValueCodec.bytes(upload.key()))
                .setUpload(upload.id().number())
                .build();
    }

    static UploadRef read(UploadRefValue upload) throws MalformedEntryException {
        return new UploadRef(
                Field.bucket(upload.getBucket()), Field.key(upload.getKey()), new UploadId(upload.getUpload()));
    }
}
