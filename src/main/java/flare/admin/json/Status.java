package flare.admin.json;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of {@code GET /admin/status}: the cluster as this process sees it.
 *
 * @param cluster null when it could not be read, as are sessions and counts; {@code problem} then says why
 * @param raft null in a process that keeps chunks only
 * @param space null where counts are
 * @param workers background work; only where the coordinator runs does it move
 * @param certificate null where the object port speaks no TLS
 * @param problem one sentence, or null
 * @param obstacles why this process can't serve now, a sentence each, as {@code GET /health/ready} has them
 * @param warnings what works and is at risk, a sentence each with the way out
 */
public record Status(
        String version,
        @Nullable Cluster cluster,
        @Nullable Raft raft,
        List<NodeStatus> nodes,
        @Nullable Sessions sessions,
        @Nullable Counts counts,
        @Nullable SpaceTotals space,
        List<WorkerStatus> workers,
        @Nullable CertificateStatus certificate,
        @Nullable String problem,
        @Nullable List<String> obstacles,
        @Nullable List<String> warnings) {

    public Status {
        nodes = List.copyOf(nodes);
        workers = List.copyOf(workers);
        // An older server tells none of either.
        obstacles = obstacles == null ? List.of() : List.copyOf(obstacles);
        warnings = warnings == null ? List.of() : List.copyOf(warnings);
    }

    /** Returns the status of a process that has no metadata or cannot read it. */
    public static Status withoutMetadata(
            String version,
            @Nullable Raft raft,
            List<WorkerStatus> workers,
            @Nullable CertificateStatus certificate,
            @Nullable String problem,
            List<String> obstacles) {
        return new Status(
                version, null, raft, List.of(), null, null, null, workers, certificate, problem, obstacles, List.of());
    }

    /** Identity and replicated choices. */
    public record Cluster(
            String id, int epoch, int featureLevel, int wantedCopies, int chunkBytes, String placementStrategy) {}

    /**
     * This process's view of the metadata log.
     *
     * @param leader peer id, or null when none is known
     * @param leading whether this process leads and is ready to
     * @param sessionLive whether it is registered: only then does it write
     * @param voters members whose majority decides, 0 where that is not known
     * @param leaderUrl the leader's admin port, where the cluster's background work is told of; null where it is not known
     */
    public record Raft(
            String peer,
            @Nullable String leader,
            long term,
            boolean leading,
            long appliedIndex,
            long committedIndex,
            boolean sessionLive,
            int voters,
            @Nullable String leaderUrl) {}

    /** @param lowestReadMark copies freed at or after this index wait for a read under way; null without a session */
    public record Sessions(List<Session> live, @Nullable Long lowestReadMark) {}

    /** @param url of the process's admin port; null where it told none */
    public record Session(
            long id,
            String process,
            long writeMark,
            long readMark,
            String lastRenewed,
            @Nullable String url) {}

    /**
     * Rows of the metadata; large ones are estimates.
     *
     * @param repairs chunks with fewer copies than wanted, or more, and copies that count as lost with their node
     */
    public record Counts(
            long objects, long blobs, long chunks, long deadBlobs, long freed, long pending, long repairs) {}
}
