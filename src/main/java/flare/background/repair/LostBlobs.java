package flare.background.repair;

import flare.background.repair.check.DiskFsck;
import flare.metadata.HistoryQuery;
import flare.metadata.Query;
import flare.model.BlobId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Finds the blobs that the disks cannot supply. It verifies only the versions that a {@link DiskFsck} has found damaged. */
public final class LostBlobs {

    private final ReadabilityCheck readability;
    private final long[] damagedVersions;

    /** Runs the check to its end. */
    LostBlobs(DiskFsck check, ReadabilityCheck readability) {
        this.readability = readability;
        LongStream.Builder versions = LongStream.builder();
        for (boolean hasMore = true; hasMore; ) {
            hasMore = check.step();
            check.damaged().forEach(object -> versions.add(object.content().version()));
        }
        this.damagedVersions = versions.build().sorted().toArray();
    }

    /** Returns those blobs of the slices, and of their latest successors, that cannot be read now. */
    public Set<BlobId> find(List<Query.ScannedSlice> slices) {
        Map<BlobId, Long> sizes = new HashMap<>();
        for (Query.ScannedSlice slice : slices) {
            if (Arrays.binarySearch(damagedVersions, slice.position().version()) >= 0) {
                sizes.put(slice.blob(), slice.size());
                sizes.put(slice.latest(), slice.size());
            }
        }
        List<HistoryQuery.EarlierData> blobs = new ArrayList<>();
        sizes.forEach((blob, size) -> blobs.add(
                new HistoryQuery.EarlierData("", blobs.size(), List.of(new HistoryQuery.BlobRange(blob, 0, size)))));
        return readability.check(blobs).unreadableVersions().stream()
                .map(position ->
                        blobs.get(Math.toIntExact(position)).ranges().getFirst().blob())
                .collect(Collectors.toSet());
    }
}
