package flare.background.repair.recode;

import flare.metadata.ClusterSettings;
import flare.metadata.Query;
import flare.model.BlobId;
import flare.model.layout.BlobRewrite;
import flare.model.layout.Coding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The work of one step: the slices to switch, and the blobs that must be rewritten for them.
 *
 * @param rewrites one slice for each blob to rewrite
 * @param lost the successors that can no longer be read, and are rewritten from their predecessors
 * @param next the position after the batch, or empty if the batch ends the scan
 * @param target the settings of the disk class that receives all rewrites
 */
record RecodeBatch(
        List<Query.ScannedSlice> slices,
        List<Query.ScannedSlice> rewrites,
        Set<BlobId> lost,
        Optional<Query.SlicePosition> next,
        ClusterSettings target) {

    /** Takes the work from the start of a page. A blob that exceeds {@code maxBytes} forms a batch of its own. */
    static RecodeBatch of(
            Query.SlicePage page,
            RecodeJob job,
            ClusterSettings cluster,
            Set<BlobId> skipped,
            Set<BlobId> lost,
            int maxBlobs,
            long maxBytes) {
        List<Query.ScannedSlice> slices = new ArrayList<>();
        Map<BlobId, Query.ScannedSlice> rewrites = new LinkedHashMap<>();
        long bytes = 0;
        ClusterSettings target = cluster;
        for (Query.ScannedSlice slice : page.slices()) {
            boolean restores = lost.contains(slice.latest()) && !slice.latest().equals(slice.blob());
            boolean rewrite = restores || job.needsRewrite(slice, cluster);
            if (!job.covers(slice)
                    || (skipped.contains(slice.latest()) && !restores)
                    || (!rewrite && slice.latest().equals(slice.blob()))) {
                continue;
            }
            if (rewrite && !rewrites.containsKey(slice.latest())) {
                bytes += slice.size();
                if (!rewrites.isEmpty()
                        && (rewrites.size() == maxBlobs
                                || bytes > maxBytes
                                || !job.target(slice, cluster).equals(target))) {
                    return new RecodeBatch(
                            slices, List.copyOf(rewrites.values()), lost, Optional.of(slice.position()), target);
                }
                target = job.target(slice, cluster);
                rewrites.put(slice.latest(), slice);
            } else if (restores) {
                rewrites.put(slice.latest(), slice);
            }
            if (slices.isEmpty()) {
                target = job.target(slice, cluster);
            }
            slices.add(slice);
        }
        // Only a batch without work ends the scan, because clients can copy old blobs to new versions during a rewrite.
        Optional<Query.SlicePosition> next = page.next()
                .or(() -> slices.stream()
                        .map(Query.ScannedSlice::position)
                        .reduce((earlier, later) -> later)
                        .map(last -> new Query.SlicePosition(last.version(), last.slice() + 1)));
        return new RecodeBatch(slices, List.copyOf(rewrites.values()), lost, next, target);
    }

    BlobRewrite request(Query.ScannedSlice slice) {
        return new BlobRewrite(
                slice.latest(), lost.contains(slice.latest()) ? slice.blob() : slice.latest(), slice.size());
    }

    /** Returns the disk space for each byte of a blob that has the given scheme, or that is replicated. */
    static double spaceFactor(Optional<Coding> scheme, ClusterSettings cluster) {
        return scheme.map(Coding::spaceFactor).orElse((double) cluster.wantedCopies());
    }

    long bytes() {
        return rewrites.stream().mapToLong(Query.ScannedSlice::size).sum();
    }

    /** Returns true if any of the blobs will use more space in the target class after its rewrite. */
    boolean needsMoreSpace() {
        double factor = spaceFactor(target.coding().scheme(), target);
        return rewrites.stream()
                .anyMatch(slice -> target.resolve(slice.diskClass()) != target.diskClass()
                        || spaceFactor(slice.coding(), target) < factor);
    }
}
