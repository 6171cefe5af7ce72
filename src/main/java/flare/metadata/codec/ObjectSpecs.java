package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.ConditionValue;
import flare.metadata.wire.CopyObjectOrder;
import flare.metadata.wire.CopySourceValue;
import flare.metadata.wire.DeleteObjectOrder;
import flare.metadata.wire.NewKeysValue;
import flare.metadata.wire.Operation;
import flare.metadata.wire.PutObjectOrder;
import flare.metadata.wire.VersionIdValue;
import flare.model.ObjectExtras;
import flare.model.VersionId;
import flare.model.VersionLock;
import flare.model.WriteCondition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Specs of the commands for objects and their versions. */
final class ObjectSpecs {
    private static final Pattern SOURCE_STAMP = Pattern.compile("[!-~]{1,1024}");

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(Command.PutObject.class, Operation::getPutObject, ObjectSpecs::write, ObjectSpecs::read)
                    .checked(ObjectSpecs::check)
                    .with(Trait.GROWS),
            CommandSpec.of(Command.CopyObject.class, Operation::getCopyObject, ObjectSpecs::write, ObjectSpecs::read)
                    .checked(ObjectSpecs::check)
                    .with(Trait.GROWS),
            CommandSpec.of(Command.RenameObject.class, Operation::getRenameObject)
                    .checked(rename -> CommandCheck.condition(rename.condition())),
            CommandSpec.of(Command.AmendVersion.class, Operation::getAmendVersion)
                    .checked(amend -> CommandCheck.extras(new ObjectExtras(
                            amend.tags().orElse(Map.of()), Optional.empty(), Optional.empty(), amend.acl()))),
            CommandSpec.of(Command.DiscardVersion.class, Operation::getDiscardVersion)
                    .since(FeatureLevel.DISCARDS)
                    .checked(discard -> CommandCheck.require(discard.version() > 0, "version", discard.version())),
            CommandSpec.of(
                            Command.DeleteObject.class,
                            Operation::getDeleteObject,
                            ObjectSpecs::write,
                            ObjectSpecs::read)
                    .checked(delete -> {
                        CommandCheck.condition(delete.condition());
                        delete.sourceStamp()
                                .ifPresent(stamp -> CommandCheck.require(
                                        SOURCE_STAMP.matcher(stamp).matches(), "source stamp", stamp));
                    }),
            CommandSpec.of(Command.SetRetention.class, Operation::getSetRetention),
            CommandSpec.of(Command.SetLegalHold.class, Operation::getSetLegalHold));

    private ObjectSpecs() {}

    private static PutObjectOrder write(Command.PutObject put) {
        PutObjectOrder.Builder message = PutObjectOrder.newBuilder()
                .setBucket(put.bucket().value())
                .setKey(ValueCodec.bytes(put.key()))
                .setSize(put.size())
                .setEtag(put.etag())
                .setAttributes(ValueCodec.encode(put.attributes()))
                .setCondition(write(put.condition()));
        if (!put.extras().isNone()) {
            message.setExtras(ValueCodec.encode(put.extras()));
        }
        put.replica().ifPresent(replica -> message.setReplica(ReplicaSpecs.write(replica)));
        ContentCodec.write(put.content(), message::setInline, message::setBlob, message::setSalt);
        return message.build();
    }

    private static Command.PutObject read(PutObjectOrder put) throws MalformedEntryException {
        Command.NewContent content = ContentCodec.read(
                put.hasInline() ? put.getInline() : null,
                put.hasBlob() ? put.getBlob() : null,
                put.hasSalt() ? put.getSalt() : null);
        return new Command.PutObject(
                Field.bucket(put.getBucket()),
                Field.key(put.getKey()),
                put.getSize(),
                put.getEtag(),
                Field.of("attributes", () -> ValueCodec.decode(put.getAttributes())),
                put.hasExtras() ? ValueCodec.decode(put.getExtras()) : ObjectExtras.NONE,
                content,
                read(put.getCondition()),
                put.hasReplica()
                        ? Optional.of(Field.of("replica", () -> ReplicaSpecs.read(put.getReplica())))
                        : Optional.empty());
    }

    private static void check(Command.PutObject put) {
        CommandCheck.require(put.size() >= 0, "size", put.size());
        CommandCheck.etag(put.etag());
        CommandCheck.attributes(put.attributes());
        CommandCheck.extras(put.extras());
        CommandCheck.condition(put.condition());
        CommandCheck.content(put.content(), put.size());
        CommandCheck.encrypted(put.extras().encryption().isPresent(), put.content(), put.size());
    }

    private static CopyObjectOrder write(Command.CopyObject copy) {
        CopyObjectOrder.Builder message = CopyObjectOrder.newBuilder()
                .setSource(write(copy.source()))
                .setBucket(copy.bucket().value())
                .setKey(ValueCodec.bytes(copy.key()))
                .setCondition(write(copy.condition()));
        copy.attributes().ifPresent(attributes -> message.setAttributes(ValueCodec.encode(attributes)));
        copy.tags().ifPresent(tags -> message.setTags(ValueCodec.encode(tags)));
        copy.checksum().ifPresent(checksum -> message.setChecksum(ValueCodec.encode(checksum)));
        copy.owner().ifPresent(message::setOwner);
        copy.acl().ifPresent(message::setAcl);
        if (!copy.lock().isNone()) {
            message.setLock(LockCodec.encode(copy.lock()));
        }
        copy.keys().ifPresent(keys -> {
            keys.own().ifPresent(own -> message.getKeysBuilder().setOwn(KeyCodec.encode(own)));
            message.getKeysBuilder()
                    .addAllContent(keys.content().stream().map(KeyCodec::encode).toList());
        });
        return message.build();
    }

    private static Command.CopyObject read(CopyObjectOrder copy) throws MalformedEntryException {
        return new Command.CopyObject(
                Field.of("source", () -> read(copy.getSource())),
                Field.bucket(copy.getBucket()),
                Field.key(copy.getKey()),
                copy.hasAttributes() ? Optional.of(ValueCodec.decode(copy.getAttributes())) : Optional.empty(),
                copy.hasTags() ? Optional.of(ValueCodec.decode(copy.getTags())) : Optional.empty(),
                copy.hasChecksum() ? Optional.of(ValueCodec.decode(copy.getChecksum())) : Optional.empty(),
                copy.hasOwner() ? Optional.of(copy.getOwner()) : Optional.empty(),
                copy.hasAcl() ? Optional.of(copy.getAcl()) : Optional.empty(),
                copy.hasLock() ? LockCodec.decode(copy.getLock()) : VersionLock.NONE,
                copy.hasKeys() ? Optional.of(read(copy.getKeys())) : Optional.empty(),
                read(copy.getCondition()));
    }

    private static Command.NewKeys read(NewKeysValue keys) {
        return new Command.NewKeys(
                keys.hasOwn() ? Optional.of(KeyCodec.decode(keys.getOwn())) : Optional.empty(),
                keys.getContentList().stream().map(KeyCodec::decode).toList());
    }

    private static void check(Command.CopyObject copy) {
        copy.attributes().ifPresent(CommandCheck::attributes);
        CommandCheck.extras(new ObjectExtras(copy.tags().orElse(Map.of()), copy.checksum(), copy.owner(), copy.acl()));
        CommandCheck.condition(copy.condition());
        copy.keys().ifPresent(keys -> CommandCheck.rows("keys", keys.content().size()));
    }

    private static DeleteObjectOrder write(Command.DeleteObject delete) {
        DeleteObjectOrder.Builder message = DeleteObjectOrder.newBuilder()
                .setBucket(delete.bucket().value())
                .setKey(ValueCodec.bytes(delete.key()))
                .setBypass(delete.bypass())
                .setCondition(write(delete.condition()));
        delete.sourceStamp().ifPresent(message::setSourceStamp);
        delete.version().ifPresent(id -> message.setVersion(ValueCodec.encode(id)));
        return message.build();
    }

    private static Command.DeleteObject read(DeleteObjectOrder delete) throws MalformedEntryException {
        return new Command.DeleteObject(
                Field.bucket(delete.getBucket()),
                Field.key(delete.getKey()),
                version(delete.hasVersion(), delete.getVersion()),
                read(delete.getCondition()),
                delete.getBypass(),
                delete.hasSourceStamp() ? Optional.of(delete.getSourceStamp()) : Optional.empty());
    }

    // ---- values shared with other commands --------------------------------------------------------------------------

    static CopySourceValue write(Command.CopySource source) {
        CopySourceValue.Builder encoded = CopySourceValue.newBuilder()
                .setBucket(source.bucket().value())
                .setKey(ValueCodec.bytes(source.key()))
                .setSeen(source.expectedVersion());
        source.version().ifPresent(id -> encoded.setVersion(ValueCodec.encode(id)));
        return encoded.build();
    }

    static Command.CopySource read(CopySourceValue source) throws MalformedEntryException {
        return new Command.CopySource(
                Field.bucket(source.getBucket()),
                Field.key(source.getKey()),
                version(source.hasVersion(), source.getVersion()),
                source.getSeen());
    }

    private static Optional<VersionId> version(boolean present, VersionIdValue id) {
        return present ? Optional.of(ValueCodec.decode(id)) : Optional.empty();
    }

    static ConditionValue write(WriteCondition condition) {
        return ConditionValue.newBuilder()
                .addAllIfMatch(condition.ifMatch())
                .addAllIfNoneMatch(condition.ifNoneMatch())
                .build();
    }

    static WriteCondition read(ConditionValue condition) {
        return condition.getIfMatchCount() == 0 && condition.getIfNoneMatchCount() == 0
                ? WriteCondition.NONE
                : new WriteCondition(condition.getIfMatchList(), condition.getIfNoneMatchList());
    }
}
