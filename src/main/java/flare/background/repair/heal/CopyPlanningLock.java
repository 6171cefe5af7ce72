package flare.background.repair.heal;

import flare.background.worker.ForwardingWorker;
import flare.background.worker.Worker;
import flare.config.RepairSettings;
import java.util.Optional;

/**
 * Prevents healing and rebalancing from creating copies at the same time. Healing has priority. Every step waits for
 * its own chunk transfers to finish, so healing can assume that no transfer is running for a leftover PENDING row.
 */
public final class CopyPlanningLock {

    private final RepairSettings settings;
    private boolean healing = true;

    public CopyPlanningLock(RepairSettings settings) {
        this.settings = settings;
    }

    public Worker forHealing(Worker heal) {
        return new ForwardingWorker(heal) {
            @Override
            public Step step() {
                synchronized (CopyPlanningLock.this) {
                    Step step = worker.step();
                    healing = step instanceof Step.Busy;
                    return step;
                }
            }
        };
    }

    public Worker forRebalancing(Worker rebalance) {
        return new ForwardingWorker(rebalance) {
            private boolean waits;

            @Override
            public Step step() {
                synchronized (CopyPlanningLock.this) {
                    waits = healing;
                    return waits ? new Step.Idle(settings.interval()) : worker.step();
                }
            }

            @Override
            public Stats stats() {
                Stats stats = worker.stats();
                return waits ? new Stats(stats.done(), stats.left(), "waiting for healing", Optional.empty()) : stats;
            }
        };
    }
}
