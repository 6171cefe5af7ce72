package flare.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import flare.admin.json.history.HistoryTotals;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of {@code GET /admin/status}: the cluster as this process sees it. If the metadata cannot be read,
 * {@code cluster}, {@code sessions}, {@code counts} and {@code space} are null and {@code problem} gives the reason.
 *
 * @param raft null in a process that runs only data nodes
 * @param survives null if the metadata cannot be read
 * @param stripes null in the same cases as {@code survives}
 * @param history null in the same cases as {@code survives}
 * @param recode null in the same cases as {@code survives}
 * @param backup null in the same cases as {@code survives}
 * @param rebuild null if there is nothing to rebuild, and no rebuild has finished in the last day
 * @param nodesWithVoters the ids of the data nodes whose directory also holds a voter of the metadata
 * @param workers the background workers, which make progress only in the coordinator's process
 * @param certificate null if the S3 endpoint does not use TLS
 * @param obstacles the reasons why this process cannot store objects: those of {@code GET /health/ready}, and a full
 *     metadata disk
 * @param warnings risks that do not yet prevent service, each with its remedy
 * @param classes the disk classes, or an empty list if the store has none
 */
public record Status(
        String version,
        @Nullable Cluster cluster,
        @Nullable Raft raft,
        List<NodeStatus> nodes,
        @Nullable Sessions sessions,
        @Nullable Counts counts,
        @Nullable SpaceTotals space,
        @Nullable HistoryTotals history,
        @Nullable Survives survives,
        @Nullable StripeStatus stripes,
        @Nullable RecodeStatus recode,
        @Nullable BackupStatus backup,
        @Nullable RebuildStatus rebuild,
        List<Integer> nodesWithVoters,
        List<WorkerStatus> workers,
        @Nullable CertificateStatus certificate,
        @Nullable String problem,
        List<String> obstacles,
        List<String> warnings,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ClassStatus> classes) {

    public Status {
        nodes = List.copyOf(nodes);
        workers = List.copyOf(workers);
        nodesWithVoters = List.copyOf(nodesWithVoters);
        obstacles = List.copyOf(obstacles);
        warnings = List.copyOf(warnings);
        classes = List.copyOf(Objects.requireNonNullElse(classes, List.of()));
    }

    public static Status withoutMetadata(
            String version,
            @Nullable Raft raft,
            List<WorkerStatus> workers,
            @Nullable CertificateStatus certificate,
            @Nullable String problem,
            List<String> obstacles) {
        return new Status(
                version,
                null,
                raft,
                List.of(),
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                List.of(),
                workers,
                certificate,
                problem,
                obstacles,
                List.of(),
                List.of());
    }

    /**
     * The cluster's identity and replicated settings.
     *
     * @param coding the setting: off, auto or a scheme such as 4+2
     * @param codingScheme the scheme for new objects, or null if they are stored as copies
     * @param failureDomain disk or zone
     * @param warning a side effect of a change; present only in the response to that change
     */
    public record Cluster(
            String id,
            int epoch,
            int featureLevel,
            int wantedCopies,
            int chunkBytes,
            String placementStrategy,
            String coding,
            @Nullable String codingScheme,
            String failureDomain,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String warning) {}

    /**
     * This process's view of the Raft group.
     *
     * @param leader the leader's peer id, or null if no leader is known
     * @param leading whether this process is the leader and is ready to serve
     * @param sessionLive whether this process has a live session, which it needs for writes
     * @param voters the number of voters, or 0 if unknown
     * @param leaderUrl the URL of the leader's admin API, which reports the cluster's background work; null if unknown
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

    /**
     * The live sessions.
     *
     * @param lowestReadMark the oldest log index that a read may depend on, or null if there are no sessions. Copies
     *     that were freed at or after this index are not deleted yet
     */
    public record Sessions(List<Session> live, @Nullable Long lowestReadMark) {}

    /** A live session. {@code url} is the address of the process's admin API, or null if it did not register one. */
    public record Session(
            long id,
            String process,
            long writeMark,
            long readMark,
            String lastRenewed,
            @Nullable String url) {}

    /**
     * Row counts of the metadata. Large counts are estimates.
     *
     * @param repairs the chunks with too few or too many copies, plus the copies on lost nodes
     */
    public record Counts(
            long objects, long blobs, long chunks, long deadBlobs, long freed, long pending, long repairs) {}
}
