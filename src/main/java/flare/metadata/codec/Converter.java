package flare.metadata.codec;

import flare.metadata.ChangeCommand.Progress;
import flare.metadata.ClusterSettings;
import flare.metadata.Command.CopySource;
import flare.metadata.Command.FreedCopy;
import flare.metadata.Command.NewContent.Blob;
import flare.metadata.WorkerCursor;
import flare.metadata.wire.BlobIdValue;
import flare.metadata.wire.BucketLockValue;
import flare.metadata.wire.ChunkIdValue;
import flare.metadata.wire.CodingPolicyValue;
import flare.metadata.wire.ConditionValue;
import flare.metadata.wire.CopySourceValue;
import flare.metadata.wire.CursorValue;
import flare.metadata.wire.DestinationValue;
import flare.metadata.wire.FreedCopyValue;
import flare.metadata.wire.KeyPairValue;
import flare.metadata.wire.KeySelectionValue;
import flare.metadata.wire.LifecycleValue;
import flare.metadata.wire.MasterKeyValue;
import flare.metadata.wire.NewBlobValue;
import flare.metadata.wire.ProgressValue;
import flare.metadata.wire.QuotaValue;
import flare.metadata.wire.ReplicaValue;
import flare.metadata.wire.RetentionValue;
import flare.metadata.wire.SettingsValue;
import flare.metadata.wire.SubscriptionIdValue;
import flare.metadata.wire.TagsValue;
import flare.metadata.wire.TargetValue;
import flare.metadata.wire.UploadRefValue;
import flare.metadata.wire.UserProfileValue;
import flare.metadata.wire.UuidValue;
import flare.metadata.wire.VersionIdValue;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketLock;
import flare.model.BucketName;
import flare.model.CanonicalId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.ObjectKey;
import flare.model.Quota;
import flare.model.UploadId;
import flare.model.UploadRef;
import flare.model.VersionId;
import flare.model.VersionLock.Retention;
import flare.model.WriteCondition;
import flare.model.change.Destination;
import flare.model.change.SubscriptionId;
import flare.model.encryption.MasterKey;
import flare.model.history.EncryptionRules;
import flare.model.history.KeySelection;
import flare.model.layout.CodingPolicy;
import flare.model.lifecycle.LifecycleRules;
import flare.model.replica.Replica;
import flare.model.target.Target;
import flare.model.target.TargetName;
import flare.model.user.AccessCredentials;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.SessionSecret;
import flare.model.user.UserProfile;
import java.lang.invoke.MethodType;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;

/** Converts the values of one Java type to and from the values of a Protocol Buffers field, for {@link RecordMapper}. */
record Converter(Class<?> type, Class<?> wireType, Function<Object, Object> encoder, Decoder<Object, Object> decoder) {

    interface Decoder<W, T> {
        T decode(W encoded) throws MalformedEntryException;
    }

    static <T, W> Converter of(Class<T> type, Class<W> wireType, Function<T, W> encoder, Decoder<W, T> decoder) {
        return new Converter(
                type,
                wireType,
                value -> encoder.apply(type.cast(value)),
                encoded -> decoder.decode(wireType.cast(encoded)));
    }

    /** Returns the converter between the two types, if there is one. */
    static Optional<Converter> between(Class<?> type, Class<?> wireType) {
        Class<?> boxed = MethodType.methodType(type).wrap().returnType();
        Converter converter = forType(boxed);
        return converter.type() == boxed && converter.wireType() == wireType
                ? Optional.of(converter)
                : Optional.empty();
    }

    /** Returns the class of the values that {@link Message#getField} returns for a scalar. */
    static Class<?> scalarClass(JavaType type) {
        return switch (type) {
            case INT -> Integer.class;
            case LONG -> Long.class;
            case DOUBLE -> Double.class;
            case BOOLEAN -> Boolean.class;
            case STRING -> String.class;
            case BYTE_STRING -> ByteString.class;
            case FLOAT, ENUM, MESSAGE -> throw new AssertionError("Unsupported field type " + type);
        };
    }

    Object encode(Object value) {
        return encoder.apply(value);
    }

    Object decode(Object encoded) throws MalformedEntryException {
        return decoder.decode(encoded);
    }

    /** Uses a switch instead of a map, so that a process loads only the converters that it needs. */
    private static Converter forType(Class<?> type) {
        return switch (type.getSimpleName()) {
            case "BucketId" -> of(BucketId.class, Long.class, BucketId::value, BucketId::new);
            case "UploadId" -> of(UploadId.class, Long.class, UploadId::number, UploadId::new);
            case "NodeId" -> of(NodeId.class, Integer.class, NodeId::value, NodeId::new);
            case "Instant" -> of(Instant.class, Long.class, Instant::toEpochMilli, Instant::ofEpochMilli);
            case "Duration" -> of(Duration.class, Long.class, Duration::toMillis, Duration::ofMillis);
            case "URI" -> of(URI.class, String.class, URI::toString, URI::create);
            case "BucketName" -> of(BucketName.class, String.class, BucketName::value, BucketName::new);
            case "CanonicalId" -> of(CanonicalId.class, String.class, CanonicalId::value, CanonicalId::new);
            case "GroupName" -> of(GroupName.class, String.class, GroupName::value, GroupName::new);
            case "PolicyName" -> of(PolicyName.class, String.class, PolicyName::value, PolicyName::new);
            case "TargetName" -> of(TargetName.class, String.class, TargetName::value, TargetName::new);
            case "EncryptionRules" ->
                of(EncryptionRules.class, String.class, HistoryCodec::encode, HistoryCodec::decodeRules);
            case "byte[]" -> ofBytes(byte[].class, bytes -> bytes, bytes -> bytes);
            case "ObjectKey" -> ofBytes(ObjectKey.class, ObjectKey::bytes, ObjectKey::of);
            case "Document" -> ofBytes(Document.class, Document::bytes, Document::new);
            case "SessionSecret" -> ofBytes(SessionSecret.class, SessionSecret::bytes, SessionSecret::new);
            case "UUID" -> of(UUID.class, UuidValue.class, ValueCodec::encode, ValueCodec::decode);
            case "BlobId" -> of(BlobId.class, BlobIdValue.class, ValueCodec::encode, ValueCodec::decode);
            case "ChunkId" -> of(ChunkId.class, ChunkIdValue.class, ValueCodec::encode, ValueCodec::decode);
            case "Blob" -> of(Blob.class, NewBlobValue.class, ValueCodec::encode, ValueCodec::decode);
            case "FreedCopy" -> of(FreedCopy.class, FreedCopyValue.class, ValueCodec::encode, ValueCodec::decode);
            case "ClusterSettings" ->
                of(ClusterSettings.class, SettingsValue.class, ValueCodec::encode, ValueCodec::decode);
            case "Quota" -> of(Quota.class, QuotaValue.class, ValueCodec::encode, ValueCodec::decode);
            case "VersionId" -> of(VersionId.class, VersionIdValue.class, ValueCodec::encode, ValueCodec::decode);
            case "WorkerCursor" -> of(WorkerCursor.class, CursorValue.class, ValueCodec::encode, ValueCodec::decode);
            case "CodingPolicy" ->
                of(CodingPolicy.class, CodingPolicyValue.class, CodingCodec::encode, CodingCodec::decode);
            case "BucketLock" -> of(BucketLock.class, BucketLockValue.class, LockCodec::encode, LockCodec::decode);
            case "Retention" -> of(Retention.class, RetentionValue.class, LockCodec::encode, LockCodec::decode);
            case "LifecycleRules" ->
                of(LifecycleRules.class, LifecycleValue.class, LifecycleCodec::encode, LifecycleCodec::decode);
            case "MasterKey" -> of(MasterKey.class, MasterKeyValue.class, KeyCodec::encode, KeyCodec::decode);
            case "KeySelection" ->
                of(KeySelection.class, KeySelectionValue.class, HistoryCodec::encode, HistoryCodec::decode);
            case "UserProfile" -> of(UserProfile.class, UserProfileValue.class, UserCodec::encode, UserCodec::decode);
            case "AccessCredentials" ->
                of(AccessCredentials.class, KeyPairValue.class, UserCodec::encode, UserCodec::decode);
            case "Target" -> of(Target.class, TargetValue.class, ChangeCodec::encode, ChangeCodec::decode);
            case "Destination" ->
                of(Destination.class, DestinationValue.class, ChangeCodec::encode, ChangeCodec::decode);
            case "SubscriptionId" ->
                of(SubscriptionId.class, SubscriptionIdValue.class, ChangeCodec::encode, ChangeCodec::decode);
            case "Progress" -> of(Progress.class, ProgressValue.class, ChangeCodec::encode, ChangeCodec::decode);
            case "WriteCondition" ->
                of(WriteCondition.class, ConditionValue.class, ObjectSpecs::write, ObjectSpecs::read);
            case "CopySource" -> of(CopySource.class, CopySourceValue.class, ObjectSpecs::write, ObjectSpecs::read);
            case "UploadRef" -> of(UploadRef.class, UploadRefValue.class, UploadSpecs::write, UploadSpecs::read);
            case "Replica" -> of(Replica.class, ReplicaValue.class, ReplicaSpecs::write, ReplicaSpecs::read);
            case "Map" -> ofTags();
            default -> type.isEnum() ? ofEnum(type) : new Converter(type, type, value -> value, encoded -> encoded);
        };
    }

    private static <T> Converter ofBytes(Class<T> type, Function<T, byte[]> encoder, Function<byte[], T> decoder) {
        return of(
                type,
                ByteString.class,
                value -> ByteString.copyFrom(encoder.apply(value)),
                encoded -> decoder.apply(encoded.toByteArray()));
    }

    @SuppressWarnings("unchecked") // Only tags are stored in a TagsValue.
    private static Converter ofTags() {
        return of(
                Map.class, TagsValue.class, tags -> ValueCodec.encode((Map<String, String>) tags), ValueCodec::decode);
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // The caller has checked that the type is an enum.
    private static Converter ofEnum(Class type) {
        return new Converter(
                type, String.class, value -> ((Enum) value).name(), name -> Enum.valueOf(type, (String) name));
    }
}
