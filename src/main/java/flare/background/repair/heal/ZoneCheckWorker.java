package flare.background.repair.heal;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.RepairSettings;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.ZoneSafety;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Verifies that no chunk or stripe is concentrated in one zone, so that the status can promise that a machine may fail
 * (invariant E10).
 *
 * <p>The worker saves its cursor before it scans. While the cursor exists, the state machine checks every new location,
 * and restarts this worker if a location or a zone change may concentrate data. The result of a completed scan therefore
 * stays valid until the next restart.
 */
public final class ZoneCheckWorker implements Worker {

    /** Minimum time between the starts of two scans, as a multiple of the repair interval. */
    private static final int RESTART_INTERVALS = 5;

    private static final long NOT_SCANNING = -1;

    private final BlockingMetadata metadata;
    private final RepairSettings settings;
    private final WalkBackoff<Boolean> backoff;
    private final long term;

    /** The start number that the current scan belongs to. */
    private long scanning = NOT_SCANNING;

    private Optional<ChunkId> after = Optional.empty();
    private long done;
    private String note = "";

    public ZoneCheckWorker(BlockingMetadata metadata, RepairSettings settings, LongSupplier nanoTime, long term) {
        this.metadata = metadata;
        this.settings = settings;
        this.backoff = new WalkBackoff<>(settings.interval().multipliedBy(RESTART_INTERVALS), nanoTime);
        this.term = term;
    }

    @Override
    public String name() {
        return WorkerCursor.ZONE_CHECK;
    }

    @Override
    public Step step() {
        Query.WorkerState state = metadata.read(new Query.GetWorker(name()));
        if (state.cursor().confirmsZones(state.started()) || !isUseful()) {
            note = "";
            return Step.Idle.untilChange(settings.interval());
        }
        if (scanning == state.started()) {
            return backoff.timed(this::scanPage);
        }
        if (scanning != NOT_SCANNING) {
            // New writes may restart the scan again and again, for example while a zone is down.
            scanning = NOT_SCANNING;
            backoff.begin(true);
        }
        if (backoff.isActive(true)) {
            note = "waiting to check again, because data was stored in too few zones or a zone has changed";
            return new Step.Idle(settings.interval());
        }
        metadata.submit(new Command.SaveCursor(name(), new WorkerCursor("scanning", Map.of()), term));
        scanning = state.started();
        after = Optional.empty();
        backoff.startWalk(true);
        return new Step.Busy(0);
    }

    /** With a single zone no data can pass the check, and with one node per zone the status does not need it. */
    private boolean isUseful() {
        List<String> zones = nodes().values().stream()
                .filter(node -> node.state() != NodeState.REMOVED)
                .map(NodeInfo::zone)
                .toList();
        long distinct = zones.stream().distinct().count();
        return distinct > 1 && distinct < zones.size();
    }

    private Step scanPage() {
        List<ChunkRecord> page = metadata.read(new Query.ScanChunks(after, settings.batch()));
        // Read the nodes after the page, so that they include every node that the page refers to.
        Map<NodeId, NodeInfo> nodes = nodes();
        Optional<ChunkId> concentrated = ZoneSafety.findConcentrated(
                page, node -> Objects.requireNonNull(nodes.get(node)).zone());
        if (concentrated.isPresent()) {
            // Stay on this page until the data is moved or deleted. The earlier pages remain verified.
            note = "chunk " + concentrated.get() + " would be lost with a single zone";
            return new Step.Idle(settings.interval());
        }
        note = "";
        done += page.size();
        if (page.size() < settings.batch()) {
            metadata.submit(new Command.SaveCursor(name(), WorkerCursor.zonesConfirmed(scanning), term));
        } else {
            after = Optional.of(page.getLast().id());
        }
        return new Step.Busy(0);
    }

    private Map<NodeId, NodeInfo> nodes() {
        return HealWorker.nodes(metadata.read(new Query.ListNodes()));
    }

    @Override
    public Stats stats() {
        return new Stats(done, -1, note, Optional.empty());
    }
}
