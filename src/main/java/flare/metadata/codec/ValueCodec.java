package flare.metadata.codec;

import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.WorkerCursor;
import flare.metadata.wire.AttributesValue;
import flare.metadata.wire.BlobIdValue;
import flare.metadata.wire.ChecksumValue;
import flare.metadata.wire.ChunkIdValue;
import flare.metadata.wire.ChunkValue;
import flare.metadata.wire.ClusterValue;
import flare.metadata.wire.CursorValue;
import flare.metadata.wire.DeletionValue;
import flare.metadata.wire.ExtrasValue;
import flare.metadata.wire.FreedCopyValue;
import flare.metadata.wire.HeaderValue;
import flare.metadata.wire.NewBlobValue;
import flare.metadata.wire.NumberValue;
import flare.metadata.wire.ObjectRow;
import flare.metadata.wire.PartInfoValue;
import flare.metadata.wire.PrefixRuleValue;
import flare.metadata.wire.ProvenanceValue;
import flare.metadata.wire.QuotaValue;
import flare.metadata.wire.SettingsValue;
import flare.metadata.wire.TagsValue;
import flare.metadata.wire.UuidValue;
import flare.metadata.wire.VersionIdValue;
import flare.model.BlobId;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.ChunkId;
import flare.model.Deletion;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.PartInfo;
import flare.model.Provenance;
import flare.model.Quota;
import flare.model.VersionId;
import flare.model.VersionLock;
import flare.model.VersionMark;
import flare.model.VersionTracking;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.prefix.PrefixRule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Converts model values to and from Protocol Buffers. Decoding throws if a model constructor rejects a value. */
public final class ValueCodec {

    private ValueCodec() {}

    static UuidValue encode(UUID uuid) {
        return UuidValue.newBuilder()
                .setHigh(uuid.getMostSignificantBits())
                .setLow(uuid.getLeastSignificantBits())
                .build();
    }

    static UUID decode(UuidValue uuid) {
        return new UUID(uuid.getHigh(), uuid.getLow());
    }

    public static BlobIdValue encode(BlobId id) {
        return BlobIdValue.newBuilder()
                .setSession(id.session())
                .setCounter(id.counter())
                .build();
    }

    public static BlobId decode(BlobIdValue id) {
        return new BlobId(id.getSession(), id.getCounter());
    }

    static ChunkIdValue encode(ChunkId id) {
        return ChunkIdValue.newBuilder()
                .setBlob(encode(id.blob()))
                .setOrdinal(id.ordinal())
                .build();
    }

    static ChunkId decode(ChunkIdValue id) {
        return new ChunkId(decode(id.getBlob()), id.getOrdinal());
    }

    static NewBlobValue encode(Command.NewContent.Blob blob) {
        NewBlobValue.Builder encoded =
                NewBlobValue.newBuilder().setId(encode(blob.id())).setWantedCopies(blob.wantedCopies());
        for (ChunkRecord chunk : blob.chunks()) {
            ChunkValue.Builder value = encoded.addChunksBuilder()
                    .setOrdinal(chunk.id().ordinal())
                    .setLength(chunk.length())
                    .setCrc32C(chunk.crc32c());
            chunk.nodes().forEach(node -> value.addNodes(node.value()));
            chunk.shard().ifPresent(shard -> value.setShard(CodingCodec.encode(shard)));
        }
        return encoded.build();
    }

    static Command.NewContent.Blob decode(NewBlobValue blob) {
        BlobId id = decode(blob.getId());
        List<ChunkRecord> chunks = new ArrayList<>(blob.getChunksCount());
        for (ChunkValue chunk : blob.getChunksList()) {
            chunks.add(new ChunkRecord(
                    new ChunkId(id, chunk.getOrdinal()),
                    chunk.getLength(),
                    chunk.getCrc32C(),
                    nodes(chunk.getNodesList()),
                    chunk.hasShard() ? Optional.of(CodingCodec.decode(chunk.getShard())) : Optional.empty()));
        }
        return new Command.NewContent.Blob(id, blob.getWantedCopies(), chunks);
    }

    public static List<NodeId> nodes(List<Integer> ids) {
        List<NodeId> nodes = new ArrayList<>(ids.size());
        ids.forEach(id -> nodes.add(new NodeId(id)));
        return nodes;
    }

    public static AttributesValue encode(ObjectAttributes attributes) {
        AttributesValue.Builder encoded = AttributesValue.newBuilder();
        attributes.contentType().ifPresent(encoded::setContentType);
        attributes.headers().forEach((name, value) -> encoded.addHeaders(header(name, value)));
        attributes.userMetadata().forEach((name, value) -> encoded.addUserMetadata(header(name, value)));
        return encoded.build();
    }

    private static HeaderValue header(String name, String value) {
        return HeaderValue.newBuilder().setName(name).setValue(value).build();
    }

    public static ObjectAttributes decode(AttributesValue attributes) {
        Optional<String> contentType =
                attributes.hasContentType() ? Optional.of(attributes.getContentType()) : Optional.empty();
        if (attributes.getHeadersCount() == 0 && attributes.getUserMetadataCount() == 0 && contentType.isEmpty()) {
            return ObjectAttributes.NONE;
        }
        return new ObjectAttributes(
                contentType, map(attributes.getHeadersList()), map(attributes.getUserMetadataList()));
    }

    static Map<String, String> map(List<HeaderValue> headers) {
        Map<String, String> map = new TreeMap<>();
        headers.forEach(header -> map.put(header.getName(), header.getValue()));
        return map;
    }

    static SettingsValue encode(ClusterSettings settings) {
        SettingsValue.Builder encoded = SettingsValue.newBuilder()
                .setWantedCopies(settings.wantedCopies())
                .setChunkBytes(settings.chunkBytes())
                .setPlacementStrategy(settings.placementStrategy());
        if (!settings.coding().equals(CodingPolicy.OFF)) {
            encoded.setCoding(CodingCodec.encode(settings.coding()));
        }
        return encoded.build();
    }

    static ClusterSettings decode(SettingsValue settings) {
        return new ClusterSettings(
                settings.getWantedCopies(),
                settings.getChunkBytes(),
                settings.getPlacementStrategy(),
                settings.hasCoding() ? CodingCodec.decode(settings.getCoding()) : CodingPolicy.OFF);
    }

    public static ClusterValue encode(ClusterState cluster) {
        ClusterValue.Builder encoded = ClusterValue.newBuilder()
                .setClusterId(encode(cluster.clusterId()))
                .setFeatureLevel(cluster.featureLevel())
                .setEpoch(cluster.epoch())
                .setSettings(encode(cluster.settings()));
        cluster.settings().declared().ifPresent(declared -> {
            encoded.setDeclaredClass(declared.kind().name());
            declared.scheme().map(CodingCodec::encode).ifPresent(encoded::setDeclaredClassScheme);
        });
        return encoded.build();
    }

    public static ClusterState decode(ClusterValue cluster) {
        Optional<Coding> scheme = cluster.hasDeclaredClassScheme()
                ? Optional.of(CodingCodec.decode(cluster.getDeclaredClassScheme()))
                : Optional.empty();
        Optional<ClusterSettings.DeclaredClass> declared = DiskClass.ofField(cluster.getDeclaredClass())
                .ifDeclared()
                .map(kind -> new ClusterSettings.DeclaredClass(kind, scheme));
        return new ClusterState(
                decode(cluster.getClusterId()),
                cluster.getFeatureLevel(),
                cluster.getEpoch(),
                decode(cluster.getSettings()).withDeclared(declared));
    }

    static FreedCopyValue encode(Command.FreedCopy copy) {
        return FreedCopyValue.newBuilder()
                .setNode(copy.node().value())
                .setChunk(encode(copy.chunk()))
                .setIndex(copy.index())
                .build();
    }

    static Command.FreedCopy decode(FreedCopyValue copy) {
        return new Command.FreedCopy(new NodeId(copy.getNode()), decode(copy.getChunk()), copy.getIndex());
    }

    public static ObjectRow encode(ObjectInfo info) {
        ObjectRow.Builder row = ObjectRow.newBuilder()
                .setVersion(info.version())
                .setSize(info.size())
                .setEtag(info.etag())
                .setModifiedMillis(info.lastModified().toEpochMilli())
                .setAttributes(encode(info.attributes()))
                .setNamed(!info.versionId().isNull())
                .setParts(info.parts());
        if (!info.extras().isNone()) {
            row.setExtras(encode(info.extras()));
        }
        if (info.mark().deleteMarker()) {
            row.setDeleteMarker(true);
            if (!info.attributes().userMetadata().containsKey(ObjectAttributes.SOURCE_STAMP)) {
                row.clearAttributes();
            }
        }
        VersionId id = info.versionId();
        if (!id.isNull() && (id.number() != info.version() || !id.text().isEmpty())) {
            row.setId(id.toString());
        }
        if (info.provenance().isPresent()) {
            row.setProvenance(encode(info.provenance().get(), info.lastModified()));
        }
        if (!info.tracking().equals(VersionTracking.NONE)) {
            row.setTracking(ReplicaSpecs.write(info.tracking()));
        }
        return row.build();
    }

    /** Decodes a version. {@code latest} is a parameter because the row does not record whether it is the newest. */
    public static ObjectInfo decode(ObjectKey key, ObjectRow row, boolean latest) {
        boolean only = latest && !row.getNamed() && !row.getDeleteMarker();
        return new ObjectInfo(
                key,
                row.getVersion(),
                row.getSize(),
                row.getEtag(),
                Instant.ofEpochMilli(row.getModifiedMillis()),
                decode(row.getAttributes()),
                row.hasExtras() ? decode(row.getExtras()) : ObjectExtras.NONE,
                only ? VersionMark.ONLY : new VersionMark(id(row), latest, row.getDeleteMarker()),
                row.getParts(),
                row.hasProvenance()
                        ? Optional.of(decode(row.getProvenance(), row.getModifiedMillis()))
                        : Optional.empty(),
                row.hasTracking() ? ReplicaSpecs.read(row.getTracking()) : VersionTracking.NONE);
    }

    /** Returns the version id that S3 clients see. */
    public static VersionId id(ObjectRow row) {
        if (!row.getNamed()) {
            return VersionId.NULL;
        }
        return row.getId().isEmpty() ? new VersionId(row.getVersion()) : VersionId.parse(row.getId());
    }

    static ProvenanceValue encode(Provenance provenance, Instant modified) {
        return ProvenanceValue.newBuilder()
                .setKind(provenance.kind().name())
                .setOrderOffsetMillis(provenance.orderMillis() - modified.toEpochMilli())
                .build();
    }

    static Provenance decode(ProvenanceValue provenance, long modifiedMillis) {
        return new Provenance(
                Provenance.Kind.valueOf(provenance.getKind()), modifiedMillis + provenance.getOrderOffsetMillis());
    }

    public static ExtrasValue encode(ObjectExtras extras) {
        ExtrasValue.Builder encoded = ExtrasValue.newBuilder();
        extras.tags().forEach((name, value) -> encoded.addTags(header(name, value)));
        extras.checksum().ifPresent(checksum -> encoded.setChecksum(encode(checksum)));
        extras.owner().ifPresent(encoded::setOwner);
        extras.acl().ifPresent(encoded::setAcl);
        if (!extras.lock().isNone()) {
            encoded.setLock(LockCodec.encode(extras.lock()));
        }
        extras.encryption().ifPresent(key -> encoded.setEncryption(KeyCodec.encode(key)));
        return encoded.build();
    }

    public static ObjectExtras decode(ExtrasValue extras) {
        return new ObjectExtras(
                map(extras.getTagsList()),
                extras.hasChecksum() ? Optional.of(decode(extras.getChecksum())) : Optional.empty(),
                extras.hasOwner() ? Optional.of(extras.getOwner()) : Optional.empty(),
                extras.hasAcl() ? Optional.of(extras.getAcl()) : Optional.empty(),
                extras.hasLock() ? LockCodec.decode(extras.getLock()) : VersionLock.NONE,
                extras.hasEncryption() ? Optional.of(KeyCodec.decode(extras.getEncryption())) : Optional.empty());
    }

    public static PrefixRuleValue encode(PrefixRule rule) {
        return PrefixRuleValue.newBuilder()
                .setPattern(rule.pattern())
                .setQuota(encode(rule.quota()))
                .build();
    }

    public static PrefixRule decode(PrefixRuleValue rule) {
        return new PrefixRule(rule.getPattern(), decode(rule.getQuota()));
    }

    public static QuotaValue encode(Quota quota) {
        return QuotaValue.newBuilder()
                .setMaxBytes(quota.maxBytes().orElse(0L))
                .setMaxObjects(quota.maxObjects().orElse(0L))
                .build();
    }

    public static Quota decode(QuotaValue quota) {
        return new Quota(limit(quota.getMaxBytes()), limit(quota.getMaxObjects()));
    }

    private static Optional<Long> limit(long value) {
        return value == 0 ? Optional.empty() : Optional.of(value);
    }

    static TagsValue encode(Map<String, String> tags) {
        TagsValue.Builder encoded = TagsValue.newBuilder();
        tags.forEach((name, value) -> encoded.addTags(header(name, value)));
        return encoded.build();
    }

    static Map<String, String> decode(TagsValue tags) {
        return map(tags.getTagsList());
    }

    static ChecksumValue encode(Checksum checksum) {
        return ChecksumValue.newBuilder()
                .setAlgorithm(checksum.algorithm().name())
                .setValue(checksum.value())
                .setComposite(checksum.type() == Checksum.Type.COMPOSITE)
                .build();
    }

    public static Checksum decode(ChecksumValue checksum) {
        return new Checksum(
                ChecksumAlgorithm.valueOf(checksum.getAlgorithm()), checksum.getValue(), type(checksum.getComposite()));
    }

    public static Optional<ChecksumAlgorithm> algorithm(String name) {
        return name.isEmpty() ? Optional.empty() : Optional.of(ChecksumAlgorithm.valueOf(name));
    }

    public static Checksum.Type type(boolean composite) {
        return composite ? Checksum.Type.COMPOSITE : Checksum.Type.FULL_OBJECT;
    }

    public static PartInfoValue encode(PartInfo part) {
        PartInfoValue.Builder encoded = PartInfoValue.newBuilder()
                .setNumber(part.number())
                .setVersion(part.version())
                .setSize(part.size())
                .setEtag(part.etag())
                .setModifiedMillis(part.lastModified().toEpochMilli());
        part.checksum().ifPresent(checksum -> encoded.setChecksum(encode(checksum)));
        return encoded.build();
    }

    public static PartInfo decode(PartInfoValue part) {
        return new PartInfo(
                part.getNumber(),
                part.getVersion(),
                part.getSize(),
                part.getEtag(),
                Instant.ofEpochMilli(part.getModifiedMillis()),
                part.hasChecksum() ? Optional.of(decode(part.getChecksum())) : Optional.empty());
    }

    static VersionIdValue encode(VersionId id) {
        return id.text().isEmpty()
                ? VersionIdValue.newBuilder().setNumber(id.number()).build()
                : VersionIdValue.newBuilder().setText(id.text()).build();
    }

    static VersionId decode(VersionIdValue id) {
        return id.getText().isEmpty() ? new VersionId(id.getNumber()) : VersionId.parse(id.getText());
    }

    static DeletionValue encode(Deletion deletion) {
        DeletionValue.Builder encoded =
                DeletionValue.newBuilder().setRemoved(deletion.removed()).setDeleteMarker(deletion.deleteMarker());
        deletion.versionId().ifPresent(id -> encoded.setVersion(encode(id)));
        return encoded.build();
    }

    static Deletion decode(DeletionValue deletion) {
        return new Deletion(
                deletion.getRemoved(),
                deletion.hasVersion() ? Optional.of(decode(deletion.getVersion())) : Optional.empty(),
                deletion.getDeleteMarker());
    }

    public static CursorValue encode(WorkerCursor cursor) {
        CursorValue.Builder encoded = CursorValue.newBuilder().setPosition(cursor.position());
        cursor.numbers()
                .forEach((name, value) -> encoded.addNumbers(
                        NumberValue.newBuilder().setName(name).setValue(value)));
        return encoded.build();
    }

    public static WorkerCursor decode(CursorValue cursor) {
        Map<String, Long> numbers = new HashMap<>();
        cursor.getNumbersList().forEach(number -> numbers.put(number.getName(), number.getValue()));
        return new WorkerCursor(cursor.getPosition(), numbers);
    }

    public static ByteString bytes(ObjectKey key) {
        return ByteString.copyFrom(key.bytes());
    }
}
