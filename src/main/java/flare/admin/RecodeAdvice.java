package flare.admin;

import flare.metadata.ClusterSettings;
import flare.metadata.Query;
import flare.model.ByteSize;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Estimates from the stored totals whether a recode would free space or add parity. */
final class RecodeAdvice {

    private RecodeAdvice() {}

    static Optional<String> of(
            ClusterSettings cluster, Query.StripeCounts stripes, Query.Space space, Query.Counts counts) {
        if (cluster.declared().isPresent()) {
            // The totals do not tell the classes apart.
            return Optional.empty();
        }
        Optional<Coding> target = cluster.coding().scheme();
        double factor = target.map(Coding::spaceFactor).orElse((double) cluster.wantedCopies());
        int failures = target.map(Coding::parity).orElse(cluster.wantedCopies() - 1);
        long replicatedBytes = space.blobBytes();
        double freedBytes = 0;
        long weakerBytes = 0;
        for (Map.Entry<Coding, Long> stored : stripes.bytesByScheme().entrySet()) {
            replicatedBytes -= stored.getValue();
            freedBytes += stored.getValue() * (stored.getKey().spaceFactor() - factor);
            weakerBytes += stored.getKey().parity() < failures ? stored.getValue() : 0;
        }
        // The totals do not say how much of the replicated data is in small blobs, so assume the maximum.
        long largeBytes = Math.max(0, replicatedBytes - counts.blobs() * CodingPolicy.SMALL_BLOB_BYTES);
        freedBytes += largeBytes * (cluster.wantedCopies() - factor);
        List<String> gains = new ArrayList<>();
        if (freedBytes >= CodingPolicy.SMALL_BLOB_BYTES) {
            gains.add("free at least " + new ByteSize((long) freedBytes).format());
        }
        if (weakerBytes > 0) {
            gains.add("let " + new ByteSize(weakerBytes).format() + " survive more disk failures");
        }
        return gains.isEmpty()
                ? Optional.empty()
                : Optional.of("'flare recode start' would " + String.join(" and ", gains));
    }
}
