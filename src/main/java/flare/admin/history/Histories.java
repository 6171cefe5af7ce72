package flare.admin.history;

import flare.admin.MetadataReader;
import flare.admin.json.history.JobStatus;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.FeatureLevel;
import flare.metadata.HistoryQuery;
import flare.metadata.Query;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.history.BucketHistory;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the history and the point that a request means. Its methods block. */
final class Histories {
    /** The time by which a client's clock may be ahead when it asks for the present. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(5);

    record Located(BucketHistory history, long point) {}

    private final MetadataReader reader;
    private final InstantSource clock;

    Histories(MetadataReader reader, InstantSource clock) {
        this.reader = reader;
        this.clock = clock;
    }

    <R> R read(Query<R> query) {
        return reader.read(query).join();
    }

    <R> R submit(Command<R> command) {
        return CommitLimit.submitAdmin(reader.metadata(), command)
                .toCompletableFuture()
                .join();
    }

    /** Returns the log time, or the clock's time if the log has been idle. */
    Instant now() {
        return Collections.max(List.of(clock.instant(), read(new Query.GetTime())));
    }

    /** Rejects a request for an author's changes while the cluster does not record authors. */
    void requireLevel(HistoryRequest request) {
        if (request.author().isPresent()
                && read(new Query.GetCluster()).orElseThrow().featureLevel() < FeatureLevel.HISTORY_AUTHORS) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "History records users and access keys only from feature level " + FeatureLevel.HISTORY_AUTHORS
                            + ". " + FeatureLevel.HOW_TO_RAISE);
        }
    }

    /** Returns the histories that have the request's name and id, newest first. */
    List<BucketHistory> matching(HistoryRequest request) {
        return request.id()
                .map(id -> read(new HistoryQuery.GetHistory(id)).stream())
                .orElseGet(() -> HistoryQuery.streamAll(this::read))
                .filter(history -> history.name().equals(request.bucket()))
                .sorted(Comparator.comparingLong(history -> -history.id().value()))
                .toList();
    }

    /** Works like {@link #matching} for enabled histories, and fails if there is none. */
    List<BucketHistory> enabled(HistoryRequest request) {
        List<BucketHistory> found =
                matching(request).stream().filter(BucketHistory::isEnabled).toList();
        if (!found.isEmpty()) {
            return found;
        }
        BucketName name = request.bucket();
        throw new FlareException(
                Fault.NO_SUCH_CONFIGURATION,
                request.id()
                        .map(id -> "Bucket " + name + " has no history with the id " + id.value()
                                + ". See 'flare history status'")
                        .orElseGet(() -> read(new Query.FindBucket(name)).isPresent()
                                ? "Bucket " + name
                                        + " has no history. To record its changes from now on, run 'flare history enable "
                                        + name + " --keep 7d'"
                                : "Bucket " + name
                                        + " does not exist, and no deleted bucket with this name has a history"));
    }

    /** Returns the history that covers the request's moment. Buckets with the same name never exist at the same time. */
    Located locate(HistoryRequest request) {
        if (!request.hasMoment()) {
            throw new FlareException(Fault.INVALID_ARGUMENT, "Missing parameter 'at' or 'point'");
        }
        List<BucketHistory> candidates = enabled(request);
        Instant now = now();
        boolean future = request.time()
                .filter(time -> time.isAfter(now.plus(CLOCK_TOLERANCE)))
                .isPresent();
        BucketHistory history = candidates.stream()
                .filter(each -> !future
                        && !request.isBefore(each.oldest())
                        && each.deleted().map(request::isBefore).orElse(true))
                .findFirst()
                .orElseThrow(() -> new FlareException(
                        Fault.INVALID_ARGUMENT,
                        request.time()
                                        .map(Instant::toString)
                                        .orElseGet(
                                                () -> "Point " + request.point().orElseThrow())
                                + (future
                                        ? " is in the future, because the server's time is "
                                                + now.truncatedTo(ChronoUnit.SECONDS)
                                        : " is outside the history")
                                + ". The history of bucket " + request.bucket() + " reaches "
                                + candidates.stream()
                                        .map(BucketHistory::describeRange)
                                        .collect(Collectors.joining(", and "))));
        return new Located(history, pointIn(history, request));
    }

    long pointIn(BucketHistory history, HistoryRequest request) {
        return request.point()
                .orElseGet(() -> read(
                        new HistoryQuery.FindPoint(history.id(), request.time().orElseThrow())));
    }

    JobStatus job(BucketId bucket, long id) {
        return read(new HistoryQuery.GetHistory(bucket)).stream()
                .flatMap(this::jobs)
                .filter(job -> job.id() == id)
                .findFirst()
                .orElseThrow(() -> new FlareException(
                        Fault.NO_SUCH_CONFIGURATION, "The result of job " + id + " is no longer available"));
    }

    Stream<JobStatus> jobs(BucketHistory history) {
        return read(new HistoryQuery.ListJobs(history.id())).stream().map(job -> JobStatus.of(history, job));
    }
}
