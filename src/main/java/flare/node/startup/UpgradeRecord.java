package flare.node.startup;

import flare.auth.iam.UserService;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.StartupWrites;
import flare.metadata.StoreFlag;
import flare.metadata.WorkerCursor;
import java.util.concurrent.CompletionStage;

/**
 * Records the time of the upgrade to {@link FeatureLevel#REVOCATIONS}. Older versions revoked tokens without storing a time,
 * so the upgrade counts as the time of their revocations.
 */
public final class UpgradeRecord {

    /** The previous release keeps this worker's cursor set until it has recorded the stop of the last older process. */
    private static final String WORKER = "upgrade-time";

    private UpgradeRecord() {}

    /** Submits the time if an older version may have run since it was last recorded. Blocks until it can read the metadata. */
    public static void submitIfNeeded(
            ClusterInitializer.Result initial, Metadata metadata, UserService users, StartupWrites writes) {
        boolean hasCursor = !StartupRequests.READS
                .retry(() -> metadata.read(new Query.GetWorker(WORKER)))
                .cursor()
                .equals(WorkerCursor.NONE);
        // Lower levels have no logins. The machines of a new cluster also find such a level at their first start.
        if (!(initial.isUpgrading() || hasCursor) || initial.state().featureLevel() < FeatureLevel.IDENTITY) {
            return;
        }
        users.recordUpgrade(writes);
        // The markers are cleared last, so that the next start repeats an interrupted attempt.
        CompletionStage<Void> recorded = writes.whenCommitted();
        if (hasCursor) {
            writes.submit(
                    "finish the upgrade",
                    () -> recorded.thenCompose(done -> metadata.submit(new Command.SaveCursor(
                            WORKER, WorkerCursor.NONE, metadata.status().term()))));
        }
        if (initial.upgradedByRestore()) {
            writes.submit(
                    "finish the upgrade of the restored metadata",
                    () -> recorded.thenCompose(done -> metadata.submit(StoreFlag.RESTORED_UPGRADE.clear())));
        }
    }
}
