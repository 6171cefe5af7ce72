package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.ConditionalOrder;
import flare.metadata.wire.CreateBucketOrder;
import flare.metadata.wire.DocumentValue;
import flare.metadata.wire.Operation;
import flare.metadata.wire.SettingConditionValue;
import flare.metadata.wire.SettingRefValue;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.setting.SettingCondition;
import flare.model.setting.SettingRef;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** The {@link CommandSpec}s (encoding and validation) of the commands for buckets and their configuration. */
final class BucketSpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(
                            Command.CreateBucket.class,
                            Operation::getCreateBucket,
                            BucketSpecs::write,
                            BucketSpecs::read)
                    .checked(BucketSpecs::check)
                    .since(create -> PolicyLevel.of(
                            Optional.ofNullable(create.documents().get(DocumentKind.POLICY))))
                    .with(Trait.GROWS),
            CommandSpec.of(Command.DeleteBucket.class, Operation::getDeleteBucket),
            CommandSpec.of(Command.SetVersioning.class, Operation::getSetVersioning),
            CommandSpec.of(Command.SetObjectLock.class, Operation::getSetObjectLock),
            CommandSpec.of(Command.SetQuota.class, Operation::getSetQuota),
            CommandSpec.of(Command.SetPrefixes.class, Operation::getSetPrefixes)
                    .checked(set -> CommandCheck.limit(set.limit()))
                    .since(FeatureLevel.PREFIXES),
            CommandSpec.of(Command.SetDocument.class, Operation::getSetDocument)
                    .checked(set -> set.document().ifPresent(document -> check(set.kind(), document)))
                    .since(set -> set.kind() == DocumentKind.DISK_CLASS
                            ? FeatureLevel.DISK_CLASSES
                            : PolicyLevel.of(set.document().filter(document -> set.kind() == DocumentKind.POLICY))),
            CommandSpec.of(Command.Conditional.class, Operation::getConditional, BucketSpecs::write, BucketSpecs::read)
                    .checked(conditional ->
                            CommandSpecs.of(conditional.command()).check(conditional.command()))
                    .since(conditional -> Math.max(
                            FeatureLevel.CONDITIONAL_SETTINGS,
                            CommandSpecs.of(conditional.command()).level(conditional.command()))));

    private BucketSpecs() {}

    private static CreateBucketOrder write(Command.CreateBucket create) {
        CreateBucketOrder.Builder message = CreateBucketOrder.newBuilder()
                .setName(create.name().value())
                .setOwner(create.owner())
                .setObjectLock(create.objectLock());
        create.documents()
                .forEach((kind, document) -> message.addDocumentsBuilder()
                        .setKind(kind.name())
                        .setDocument(ByteString.copyFrom(document.bytes())));
        return message.build();
    }

    private static Command.CreateBucket read(CreateBucketOrder create) {
        Map<DocumentKind, Document> documents = new EnumMap<>(DocumentKind.class);
        for (DocumentValue value : create.getDocumentsList()) {
            DocumentKind kind = DocumentKind.valueOf(value.getKind());
            if (documents.put(kind, new Document(value.getDocument().toByteArray())) != null) {
                throw new IllegalArgumentException("Duplicate document " + kind);
            }
        }
        return new Command.CreateBucket(
                new BucketName(create.getName()), create.getOwner(), documents, create.getObjectLock());
    }

    private static void check(Command.CreateBucket create) {
        CommandCheck.require(
                create.owner().length() <= CommandCheck.MAX_NAME_LENGTH,
                "owner length",
                create.owner().length());
        create.documents().forEach(BucketSpecs::check);
    }

    private static void check(DocumentKind kind, Document document) {
        int length = document.bytes().length;
        CommandCheck.require(length <= kind.maxBytes(), "size of document " + kind, length);
    }

    private static ConditionalOrder write(Command.Conditional conditional) {
        ConditionalOrder.Builder message = ConditionalOrder.newBuilder();
        SettingRef setting = conditional.condition().setting();
        message.getConditionBuilder()
                .getSettingBuilder()
                .setKind(setting.kind().name())
                .setSubject(setting.subject())
                .setPart(setting.part());
        conditional.condition().etag().ifPresent(message.getConditionBuilder()::setEtag);
        return message.setUnknownFields(
                        CommandSpecs.asField(ConditionalOrder.OPERATION_FIELD_NUMBER, conditional.command()))
                .build();
    }

    @SuppressWarnings("unchecked") // The result type of a command is not encoded.
    private static Command.Conditional read(ConditionalOrder message) throws MalformedEntryException {
        SettingConditionValue condition = message.getCondition();
        SettingRefValue setting = condition.getSetting();
        return new Command.Conditional(
                new SettingCondition(
                        new SettingRef(
                                SettingRef.Kind.valueOf(setting.getKind()), setting.getSubject(), setting.getPart()),
                        condition.hasEtag() ? Optional.of(condition.getEtag()) : Optional.empty()),
                (Command<Command.Done>) CommandSpecs.read(message.getOperation()));
    }
}
