package flare.admin.http;

import flare.admin.json.DiskStatus;
import flare.telemetry.Metrics;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.function.ToLongFunction;

/** Gauges for the disks of this process, updated before each scrape. Unknown values are omitted. */
final class DiskMetrics {

    private final MultiGauge free;
    private final MultiGauge total;
    private final MultiGauge inodes;
    private final MultiGauge chunks;
    private final MultiGauge state;

    DiskMetrics(Metrics metrics) {
        free = rows(metrics, "flare.disk.free.bytes", "Free bytes of a disk of this process");
        total = rows(metrics, "flare.disk.total.bytes", "Size of a disk of this process");
        inodes = rows(metrics, "flare.disk.free.inodes", "Free inodes of a disk of this process");
        chunks = rows(
                metrics, "flare.disk.chunks", "Number of chunks on a disk of this process, updated every few minutes");
        state = rows(
                metrics, "flare.disk.state", "Always 1 for each local disk; the state label shows its current state");
    }

    private static MultiGauge rows(Metrics metrics, String name, String description) {
        return MultiGauge.builder(name).description(description).register(metrics.registry());
    }

    void update(List<DiskStatus> disks) {
        free.register(known(disks, DiskStatus::freeBytes), true);
        total.register(known(disks, DiskStatus::totalBytes), true);
        inodes.register(known(disks, DiskStatus::freeInodes), true);
        chunks.register(known(disks, DiskStatus::chunks), true);
        state.register(
                disks.stream()
                        .<MultiGauge.Row<?>>map(
                                disk -> MultiGauge.Row.of(tags(disk).and("state", disk.state()), 1))
                        .toList(),
                true);
    }

    /** Only disks from {@code flare.disks} have a path, so the labels of other servers stay the same. */
    private static Tags tags(DiskStatus disk) {
        Tags uuid = Tags.of("uuid", disk.uuid());
        return disk.path() == null ? uuid : uuid.and("path", disk.path());
    }

    private static List<MultiGauge.Row<?>> known(List<DiskStatus> disks, ToLongFunction<DiskStatus> value) {
        return disks.stream()
                .filter(disk -> value.applyAsLong(disk) >= 0)
                .<MultiGauge.Row<?>>map(disk -> MultiGauge.Row.of(tags(disk), value.applyAsLong(disk)))
                .toList();
    }
}
