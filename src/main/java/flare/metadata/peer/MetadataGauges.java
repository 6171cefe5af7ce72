package flare.metadata.peer;

import flare.metadata.Metadata;
import flare.metadata.raft.RatisNode;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Optional;
import java.util.function.Supplier;

/** The metrics for the metadata disk and the snapshots of the peer that serves this process. */
final class MetadataGauges {

    private MetadataGauges() {}

    static void register(MeterRegistry metrics, Metadata source, Supplier<Optional<RatisNode>> node) {
        Gauge.builder(
                        "flare.metadata.disk.short",
                        source,
                        metadata -> metadata.shortage().isPresent() ? 1 : 0)
                .description("1 while the metadata disk has too little free space for new writes")
                .register(metrics);
        Gauge.builder("flare.metadata.size.bytes", source, metadata ->
                        (double) metadata.size().bytes())
                .description("Size of the metadata's tables on one peer")
                .register(metrics);
        Gauge.builder(
                        "flare.metadata.inline.stopped",
                        source,
                        metadata -> metadata.size().exceedsInlineBudget() ? 1 : 0)
                .description("1 while new small objects go to the data nodes, because the metadata is too large")
                .register(metrics);
        Gauge.builder(
                        "flare.metadata.files.lost",
                        source,
                        metadata -> metadata.lostFiles().isPresent() ? 1 : 0)
                .description(
                        "1 while writes are rejected because the metadata directory was deleted, moved or replaced")
                .register(metrics);
        Gauge.builder(
                        "flare.snapshot.index",
                        source,
                        metadata -> node.get()
                                .map(RatisNode::snapshotIndex)
                                .orElse(-1L)
                                .doubleValue())
                .description("Log index of the last snapshot, -1 if there is none")
                .register(metrics);
        Gauge.builder(
                        "flare.snapshot.failures",
                        source,
                        metadata -> node.get().map(RatisNode::snapshotFailures).orElse(0))
                .description("Failed snapshots since the last successful one; the Raft log grows until one succeeds")
                .register(metrics);
    }
}
