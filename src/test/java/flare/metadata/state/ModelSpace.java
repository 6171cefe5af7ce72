package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.rows.Keys;
import flare.model.BlobId;
import flare.model.NodeId;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.prefix.PrefixUsage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Computes the model's byte totals by brute force. It only stores the progress of the counting scan. */
final class ModelSpace {

    private static final int FAMILIES = 5;

    private final ModelEntry entry;
    private final ModelBuckets buckets;
    private final ModelUploads uploads;
    private final ModelBlobs blobs;
    private final ModelCopies copies;
    private int phase;
    private byte[] position = {};

    ModelSpace(ModelEntry entry, ModelBuckets buckets, ModelUploads uploads, ModelBlobs blobs, ModelCopies copies) {
        this.entry = entry;
        this.buckets = buckets;
        this.uploads = uploads;
        this.blobs = blobs;
        this.copies = copies;
    }

    boolean isCounted() {
        return phase > FAMILIES;
    }

    boolean count(Command.CountSpace count) {
        entry.requireTerm(count.term());
        int left = count.limit();
        while (left > 0 && !isCounted()) {
            phase = Math.max(1, phase);
            copies.sized = true;
            List<byte[]> page = places().filter(place -> Arrays.compareUnsigned(place, position) > 0)
                    .sorted(Arrays::compareUnsigned)
                    .limit(left)
                    .toList();
            boolean more = page.size() == left;
            left -= page.size();
            position = more ? page.getLast() : new byte[0];
            phase += more ? 0 : 1;
        }
        return !isCounted();
    }

    private Stream<byte[]> places() {
        return switch (phase) {
            case 1 ->
                buckets.all.values().stream()
                        .flatMap(bucket -> bucket.all().stream())
                        .filter(version -> !version.info().mark().deleteMarker())
                        .map(version -> Keys.number(version.info().version()));
            case 2 ->
                uploads.all.values().stream()
                        .flatMap(upload ->
                                upload.parts.keySet().stream().map(number -> Keys.part(upload.info.id(), number)));
            case 3 -> blobs.all.keySet().stream().map(Keys::blob);
            case 4 ->
                buckets.all.values().stream()
                        .flatMap(bucket -> bucket.objects().stream()
                                .map(version ->
                                        Keys.object(bucket.id, version.info().key())));
            default ->
                buckets.all.values().stream()
                        .flatMap(bucket -> older(bucket).stream()
                                .map(version -> Keys.version(
                                        bucket.id,
                                        version.info().key().bytes(),
                                        version.info().version())));
        };
    }

    private static List<ModelBucket.Version> older(ModelBucket bucket) {
        List<ModelBucket.Version> older = new ArrayList<>(bucket.all());
        older.removeAll(bucket.objects());
        return older;
    }

    Query.Space totals() {
        Map<NodeId, Query.FreedSpace> nodes = new TreeMap<>();
        copies.freed.forEach((copy, freed) -> nodes.merge(
                copy.node(),
                new Query.FreedSpace(copy.node(), 1, freed.bytes()),
                (one, other) ->
                        new Query.FreedSpace(one.node(), one.copies() + other.copies(), one.bytes() + other.bytes())));
        List<Query.FreedSpace> toDelete = List.copyOf(nodes.values());
        if (!isCounted()) {
            return new Query.Space(false, 0, 0, 0, 0, 0, 0, toDelete);
        }
        List<Query.BucketSpace> spaces =
                buckets(new Query.ListBucketSpace("", Integer.MAX_VALUE)).buckets();
        return new Query.Space(
                true,
                spaces.stream().mapToLong(Query.BucketSpace::bytes).sum(),
                spaces.stream().mapToLong(Query.BucketSpace::olderBytes).sum(),
                uploads.all.values().stream().mapToLong(ModelSpace::bytes).sum(),
                blobs.all.values().stream()
                        .filter(blob -> blob.count > 0)
                        .mapToLong(blob -> blob.size)
                        .sum(),
                blobs.all.values().stream()
                        .filter(blob -> blob.count == 0)
                        .mapToLong(blob -> blob.size)
                        .sum(),
                held(),
                toDelete);
    }

    private static long bytes(ModelUploads.Upload upload) {
        return upload.parts.values().stream()
                .mapToLong(part -> part.info().size())
                .sum();
    }

    private long held() {
        Map<BlobId, Long> referred = new HashMap<>();
        Stream.concat(
                        buckets.all.values().stream()
                                .flatMap(bucket -> bucket.all().stream())
                                .map(ModelBucket.Version::content),
                        uploads.all.values().stream()
                                .flatMap(upload -> upload.parts.values().stream())
                                .map(ModelUploads.Part::content))
                .flatMap(content -> content.extents().stream())
                .forEach(extent -> ModelKeys.slice(extent)
                        .ifPresent(slice -> referred.merge(slice.blob(), slice.length(), Long::sum)));
        return blobs.all.entrySet().stream()
                .filter(blob -> blob.getValue().count > 0)
                .mapToLong(blob -> Math.max(0, blob.getValue().size - referred.getOrDefault(blob.getKey(), 0L)))
                .sum();
    }

    Query.BucketSpacePage buckets(Query.ListBucketSpace list) {
        List<Query.BucketSpace> following = buckets.all.values().stream()
                .filter(bucket -> bucket.name.value().compareTo(list.after()) > 0)
                .map(this::space)
                .sorted(Comparator.comparing(bucket -> bucket.name().value()))
                .toList();
        List<Query.BucketSpace> page = following.stream().limit(list.limit()).toList();
        return new Query.BucketSpacePage(
                isCounted(),
                page,
                following.size() > page.size()
                        ? Optional.of(page.getLast().name().value())
                        : Optional.empty());
    }

    /** The model's buckets are so small that the command that declares a prefix also finishes its count. */
    List<PrefixUsage> prefixes(ModelBucket bucket) {
        List<ObjectInfo> versions =
                bucket.all().stream().map(ModelBucket.Version::info).toList();
        Map<ObjectKey, Long> parts = uploads.all.values().stream()
                .filter(upload -> upload.ref.bucket().equals(bucket.id))
                .collect(Collectors.toMap(upload -> upload.ref.key(), ModelSpace::bytes, Long::sum));
        return bucket.prefixes.stream()
                .map(rule -> new PrefixUsage(bucket.name, rule, true, ListedPrefixes.count(rule, versions, parts), 0))
                .toList();
    }

    Query.BucketSpace space(ModelBucket bucket) {
        long parts = uploads.all.values().stream()
                .filter(upload -> upload.ref.bucket().equals(bucket.id))
                .mapToLong(ModelSpace::bytes)
                .sum();
        return new Query.BucketSpace(
                bucket.name,
                bucket.owner,
                bucket.objects().size(),
                isCounted() ? bytes(bucket.objects()) : 0,
                older(bucket).size(),
                isCounted() ? bytes(older(bucket)) : 0,
                bucket.uploads,
                isCounted() ? parts : 0,
                bucket.quota);
    }

    private static long bytes(List<ModelBucket.Version> versions) {
        return versions.stream().mapToLong(version -> version.info().size()).sum();
    }
}
