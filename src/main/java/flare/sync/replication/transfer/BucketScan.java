package flare.sync.replication.transfer;

import flare.metadata.Query;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * An immutable position in a pass over all versions of a bucket. The pass returns the versions of each key oldest first,
 * because a destination accepts only a limited number of versions out of order.
 *
 * @param after all keys up to and including this one have been returned
 * @param partial a key that is returned in several batches
 */
public record BucketScan(Optional<ObjectKey> after, Optional<PartialKey> partial) {

    static final int BATCH_SIZE = 500;

    /** All versions of the key up to and including this number have been returned. */
    record PartialKey(ObjectKey key, long number) {}

    /** @param next empty at the end of the bucket */
    public record Batch(List<ObjectInfo> versions, Optional<BucketScan> next) {}

    public BucketScan(Optional<ObjectKey> after) {
        this(after, Optional.empty());
    }

    /** Returns the position of the key's oldest version. */
    public static BucketScan startingAt(ObjectKey key) {
        return new BucketScan(Optional.empty(), Optional.of(new PartialKey(key, 0)));
    }

    public Batch read(LocalBucket bucket) {
        if (partial.isPresent()) {
            return readPartial(bucket, partial.get());
        }
        byte[] marker = after.map(ObjectKey::bytes).orElse(new byte[0]);
        Query.VersionPage page =
                bucket.list(new byte[0], new Query.VersionsMarker(marker, Optional.empty()), BATCH_SIZE);
        List<ObjectInfo> versions = new ArrayList<>(page.versions());
        versions.sort(Comparator.comparing(ObjectInfo::key).thenComparingLong(ObjectInfo::version));
        if (page.next().isEmpty()) {
            return new Batch(versions, Optional.empty());
        }
        ObjectKey incomplete = versions.getLast().key();
        versions.removeIf(version -> version.key().equals(incomplete));
        return versions.isEmpty()
                ? readPartial(bucket, new PartialKey(incomplete, 0))
                : new Batch(
                        versions,
                        Optional.of(
                                new BucketScan(Optional.of(versions.getLast().key()))));
    }

    /**
     * Returns the oldest versions that are left. A late replica only raises the numbers of other versions, so a version
     * that moves during this read appears in a later batch. The key is therefore done only when nothing is left.
     */
    private Batch readPartial(LocalBucket bucket, PartialKey done) {
        Deque<ObjectInfo> oldest = new ArrayDeque<>();
        bucket.findNewest(done.key(), version -> {
            if (version.version() <= done.number()) {
                return true;
            }
            oldest.addFirst(version);
            if (oldest.size() > BATCH_SIZE) {
                oldest.removeLast();
            }
            return false;
        });
        BucketScan next = oldest.isEmpty()
                ? new BucketScan(Optional.of(done.key()))
                : new BucketScan(
                        after,
                        Optional.of(new PartialKey(done.key(), oldest.getLast().version())));
        return new Batch(List.copyOf(oldest), Optional.of(next));
    }
}
