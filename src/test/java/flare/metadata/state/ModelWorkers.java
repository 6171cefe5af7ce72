package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;

/** The model's worker state. */
final class ModelWorkers {

    private final ModelEntry entry;
    private final TreeMap<String, Query.WorkerState> all = new TreeMap<>();
    private final Set<String> saved = new HashSet<>();

    ModelWorkers(ModelEntry entry) {
        this.entry = entry;
    }

    Query.WorkerState find(String worker) {
        return all.getOrDefault(worker, new Query.WorkerState(WorkerCursor.NONE, 0, false));
    }

    Command.Done save(Command.SaveCursor save) {
        entry.requireTerm(save.term());
        saved.add(save.worker());
        Query.WorkerState old = find(save.worker());
        all.put(save.worker(), new Query.WorkerState(save.cursor(), old.started(), old.paused()));
        return new Command.Done();
    }

    void nodesChanged() {
        if (saved.contains(WorkerCursor.REBALANCE)) {
            all.computeIfPresent(
                    WorkerCursor.REBALANCE,
                    (name, old) -> new Query.WorkerState(old.cursor(), entry.version(), old.paused()));
        }
    }

    void copiesChanged() {
        Query.WorkerState old = find(WorkerCursor.POLICY);
        all.put(WorkerCursor.POLICY, new Query.WorkerState(old.cursor(), entry.version(), old.paused()));
    }

    void blobsReplaced() {
        Query.WorkerState old = find(WorkerCursor.RECODE_BACKUP);
        all.put(WorkerCursor.RECODE_BACKUP, new Query.WorkerState(old.cursor(), entry.version(), old.paused()));
    }

    void shardMisplaced() {
        Query.WorkerState old = find(WorkerCursor.RETURN_WATCH);
        all.put(WorkerCursor.RETURN_WATCH, new Query.WorkerState(old.cursor(), entry.version(), old.paused()));
    }

    void restartZoneCheck() {
        if (saved.remove(WorkerCursor.ZONE_CHECK)) {
            all.computeIfPresent(
                    WorkerCursor.ZONE_CHECK,
                    (name, old) -> new Query.WorkerState(WorkerCursor.NONE, entry.version(), old.paused()));
        }
    }

    void otherCopies() {
        if (all.containsKey(WorkerCursor.POLICY)) {
            copiesChanged();
        }
    }

    Command.Done control(Command.ControlWorker order) {
        Query.WorkerState old = find(order.worker());
        Query.WorkerState changed = switch (order.action()) {
            case START -> new Query.WorkerState(old.cursor(), entry.version(), false);
            case PAUSE -> new Query.WorkerState(old.cursor(), old.started(), true);
            case RESUME -> new Query.WorkerState(old.cursor(), old.started(), false);
        };
        all.put(order.worker(), changed);
        return new Command.Done();
    }
}
