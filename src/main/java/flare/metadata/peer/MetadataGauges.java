package flare.metadata.peer;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

/** The metrics for the metadata disk and the snapshots of the peer that serves this process. */
final class MetadataGauges {

    private MetadataGauges() {}

    static void register(MeterRegistry metrics, RaftMetadata source) {
        Gauge.builder(
                        "flare.metadata.disk.short",
                        source,
                        metadata -> metadata.shortage().isPresent() ? 1 : 0)
                .description("1 while the metadata disk has too little free space for new writes")
                .register(metrics);
        Gauge.builder(
                        "flare.metadata.files.lost",
                        source,
                        metadata -> metadata.lostFiles().isPresent() ? 1 : 0)
                .description(
                        "1 while writes are rejected because the metadata directory was deleted, moved or replaced")
                .register(metrics);
        Gauge.builder("flare.snapshot.index", source, metadata ->
                        (double) metadata.node().snapshotIndex())
                .description("Log index of the last snapshot, -1 if there is none")
                .register(metrics);
        Gauge.builder(
                        "flare.snapshot.failures",
                        source,
                        metadata -> metadata.node().snapshotFailures())
                .description("Failed snapshots since the last successful one; the Raft log grows until one succeeds")
                .register(metrics);
    }
}
