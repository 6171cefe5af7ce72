package flare.background.repair.recode;

import flare.metadata.ClusterSettings;
import flare.metadata.Query;
import flare.metadata.RecodeProgress;
import flare.metadata.WorkerCursor;
import flare.model.DiskClass;
import java.util.Optional;

/** The two reasons to rewrite blobs. Each has its own {@link RecodeWorker}. */
public enum RecodeJob {

    /** Rewrites the blobs that are not in the current scheme of their class, after an operator's request. */
    RECODE(WorkerCursor.RECODE),

    /**
     * Moves the blobs of transitioned versions to hard disks. A blob that other versions share stays, because they may need
     * the faster disks.
     */
    TRANSITION(WorkerCursor.TRANSITION);

    final String worker;

    RecodeJob(String worker) {
        this.worker = worker;
    }

    /** A request restarts a recode. Transitions arrive all the time, so their scan finishes first, and has no estimate. */
    RecodeProgress progress(Query.WorkerState state, ClusterSettings cluster) {
        if (this == RECODE) {
            return RecodeProgress.of(state, cluster.coding().scheme());
        }
        RecodeProgress saved = new RecodeProgress(state.cursor());
        return saved.run() == state.started() || saved.phase() == RecodeProgress.Phase.REWRITING
                ? saved
                : RecodeProgress.begin(state.started(), Optional.empty()).movedTo(Optional.empty());
    }

    /** Returns true if the job rewrites the slice's blob, or switches the slice to a successor that it already has. */
    boolean covers(Query.ScannedSlice slice) {
        return this == RECODE || slice.transitioned();
    }

    /** Returns the settings of the class in which the slice's blob belongs. */
    ClusterSettings target(Query.ScannedSlice slice, ClusterSettings cluster) {
        return cluster.in(this == RECODE ? slice.diskClass() : DiskClass.HDD);
    }

    boolean needsRewrite(Query.ScannedSlice slice, ClusterSettings cluster) {
        ClusterSettings target = target(slice, cluster);
        return this == RECODE
                ? !slice.coding().equals(target.coding().schemeFor(slice.size()))
                : cluster.resolve(slice.diskClass()) != target.diskClass();
    }
}
