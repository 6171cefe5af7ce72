package flare.background.repair.heal;

import flare.background.worker.BlockingMetadata;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeInfo;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the shards that cannot be reconstructed because too few other shards passed verification. The records of such
 * a stripe look repairable, so only a failed attempt reveals the damage.
 */
final class UnrecoverableShards {

    private static final int MAX_TRACKED = 5_000;

    /** Limits the metadata reads of one step. */
    private static final int MAX_CHECKS = 100;

    private final BlockingMetadata metadata;
    private final Map<ChunkId, String> reasons = new LinkedHashMap<>();
    private Optional<String> alarm = Optional.empty();

    UnrecoverableShards(BlockingMetadata metadata) {
        this.metadata = metadata;
    }

    void update(Copier.Result result) {
        if (result.succeeded()) {
            reasons.remove(result.chunk().id());
        } else if (result.unrecoverable() && result.chunk().shard().isPresent() && reasons.size() < MAX_TRACKED) {
            reasons.put(result.chunk().id(), result.reason());
        }
        updateAlarm();
    }

    /** Forgets the oldest shards while they are deleted or have a location again, so that the alarm can end. */
    void refresh(Map<NodeId, NodeInfo> nodes) {
        Iterator<ChunkId> oldest = reasons.keySet().iterator();
        for (int checks = 0; checks < MAX_CHECKS && oldest.hasNext() && !needsRepair(oldest.next(), nodes); checks++) {
            oldest.remove();
        }
        updateAlarm();
    }

    boolean contains(ChunkId shard) {
        return reasons.containsKey(shard);
    }

    Optional<String> alarm() {
        return alarm;
    }

    private void updateAlarm() {
        alarm = reasons.values().stream()
                .findFirst()
                .map(reason -> "some data cannot be rebuilt, because too few good shards are left."
                        + " Run 'flare fsck --disks' to list the damaged objects. Example: "
                        + reason);
    }

    private boolean needsRepair(ChunkId shard, Map<NodeId, NodeInfo> nodes) {
        return metadata.read(new Query.GetStripe(shard))
                .map(stripe -> stripe.shards().get(stripe.positionOf(shard)))
                .filter(record -> record.nodes().stream().allMatch(node -> Evacuation.isLeaving(nodes.get(node))))
                .isPresent();
    }
}
