package flare.metadata.state;

import flare.metadata.Extent;
import flare.metadata.Query;
import flare.metadata.StoredContent;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectPart;
import flare.model.VersionLock;
import flare.model.history.KeySelection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Everything that a client can read from a bucket: its versions, and the current objects with their content. */
record BucketView(List<ObjectInfo> versions, Map<String, Stored> objects) {

    static final BucketView EMPTY = new BucketView(List.of(), Map.of());

    record Stored(ObjectInfo info, List<ObjectPart> parts, List<?> content, Set<BlobId> blobs) {

        /** Returns the properties that a restore must bring back. */
        List<?> restorable() {
            return with(info.extras().withLock(VersionLock.NONE));
        }

        /** Returns the properties that this object must have in a fork of a bucket with the given owner. */
        List<?> expectedInFork(String owner) {
            ObjectExtras old = info.extras();
            return List.of(
                    info.lastModified(),
                    with(new ObjectExtras(
                            old.tags(),
                            old.checksum(),
                            Optional.of(owner).filter(id -> !id.isEmpty()),
                            Optional.empty(),
                            VersionLock.NONE,
                            old.encryption())));
        }

        List<?> foundInFork() {
            return List.of(info.lastModified(), with(info.extras()));
        }

        private List<?> with(ObjectExtras extras) {
            return List.of(info.size(), info.etag(), info.attributes(), extras, parts, content);
        }
    }

    /** @param original maps a recoded blob to the blob that first had its bytes */
    static BucketView read(SteppedState state, BucketId bucket, UnaryOperator<BlobId> original) {
        List<ObjectInfo> versions = state.versions(bucket);
        Map<String, Stored> objects = new TreeMap<>();
        for (ObjectInfo info : versions) {
            if (info.mark().latest() && !info.mark().deleteMarker()) {
                Query.OpenedObject opened = state.query(
                        new Query.OpenObject(bucket, info.key(), Optional.empty(), Optional.empty(), state.session));
                List<ObjectPart> parts = info.parts() == 0
                        ? List.of()
                        : state.query(new Query.ListObjectParts(bucket, info.key(), Optional.empty(), 0, 100))
                                .parts();
                Set<BlobId> blobs = new HashSet<>();
                List<?> content = describe(opened.content(), blob -> {
                    BlobId first = original.apply(blob);
                    blobs.add(first);
                    return first;
                });
                objects.put(info.key().text(), new Stored(opened.info(), parts, content, blobs));
            }
        }
        return new BucketView(versions, objects);
    }

    Optional<List<?>> restorable(String key) {
        return Optional.ofNullable(objects.get(key)).map(Stored::restorable);
    }

    List<Optional<List<?>>> restorable() {
        return RandomWrites.KEYS.stream().map(this::restorable).toList();
    }

    List<ObjectInfo> versionsOf(String key) {
        return versions.stream()
                .filter(version -> version.key().text().equals(key))
                .toList();
    }

    /** Returns a view in which the selected keys have the current objects of {@code other}. */
    BucketView replace(KeySelection keys, BucketView other) {
        Map<String, Stored> merged = new TreeMap<>(objects);
        RandomWrites.KEYS.stream()
                .filter(keys::contains)
                .forEach(key -> merged.compute(key, (same, old) -> other.objects.get(key)));
        return new BucketView(versions, merged);
    }

    private static List<?> describe(StoredContent content, UnaryOperator<BlobId> original) {
        return content instanceof StoredContent.Extents stored
                ? stored.extents().stream()
                        .map(extent -> describe(extent, original))
                        .toList()
                : List.of(HexFormat.of().formatHex(((StoredContent.Inline) content).bytes()));
    }

    private static Object describe(Extent extent, UnaryOperator<BlobId> original) {
        if (extent instanceof Extent.EncryptedSlice slice) {
            return List.of(
                    describe(slice.stored(), original),
                    slice.key(),
                    slice.salt(),
                    slice.size(),
                    slice.offset(),
                    slice.length());
        }
        return extent instanceof Extent.Slice slice
                ? new Extent.Slice(original.apply(slice.blob()), slice.offset(), slice.length())
                : HexFormat.of().formatHex(((Extent.InlineBytes) extent).bytes());
    }
}
