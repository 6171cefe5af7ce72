package flare.admin.history;

import flare.admin.MetadataReader;
import flare.admin.json.history.HistoryList;
import flare.admin.json.history.HistoryStatus;
import flare.admin.json.history.JobList;
import flare.admin.json.history.JobStatus;
import flare.admin.json.history.Timeline;
import flare.metadata.HistoryCommand;
import flare.metadata.HistoryQuery;
import flare.metadata.Query;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.history.BucketHistory;
import flare.model.history.KeySelection;
import flare.model.text.Durations;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configures, lists and purges bucket history. Its methods block. */
public final class HistoryAdministration {
    /** The reason why a server whose admin API is closed refuses to enable history. */
    public static final String NEEDS_ADMIN_API =
            "Cannot enable history, because nobody could purge it when the disks fill up: the admin API is closed on this server. Set FLARE_ADMIN_TOKEN (flare.admin.token) and restart the server";

    private static final int MAX_PERIOD_DIGITS = 9;
    private static final Logger LOG = LoggerFactory.getLogger(HistoryAdministration.class);

    private final Histories histories;
    private final BooleanSupplier canPurge;

    /** @param canPurge returns true if the operator can use the admin API */
    public HistoryAdministration(MetadataReader reader, InstantSource clock, BooleanSupplier canPurge) {
        this.histories = new Histories(reader, clock);
        this.canPurge = canPurge;
    }

    /** Parses a period such as {@code 7d}. The unit is required, because a guess could expire history far too early. */
    public static Duration parsePeriod(String text) {
        return Durations.parse(text, MAX_PERIOD_DIGITS)
                .filter(period -> !period.isZero() && period.compareTo(BucketHistory.MAX_KEEP) <= 0)
                .orElseThrow(() -> new FlareException(
                        Fault.INVALID_ARGUMENT,
                        "Invalid history period '" + text
                                + "'; expected a number and a unit, such as 12h, 7d or 4w, from 1s to "
                                + BucketHistory.MAX_KEEP.toDays() + "d"));
    }

    public HistoryList list(Optional<BucketName> bucket) {
        return new HistoryList(
                histories.now().truncatedTo(ChronoUnit.MILLIS).toString(),
                histories.read(new HistoryQuery.GetDefaultHistory()).toSeconds(),
                HistoryQuery.streamAll(histories::read)
                        .filter(history -> bucket.map(history.name()::equals).orElse(true))
                        .map(HistoryStatus::of)
                        .sorted(Comparator.comparing(HistoryStatus::bucket).thenComparingLong(status -> -status.id()))
                        .toList());
    }

    /**
     * Enables history, or changes its settings. An empty value keeps the current one.
     *
     * @param mayShorten true only for a request with the admin token (invariant U4)
     */
    public HistoryStatus enable(
            HistoryRequest request, Optional<Duration> keep, Optional<Long> maxBytes, boolean mayShorten) {
        requireWayToPurge();
        BucketId id = configuredBucket(request);
        Duration period = keep.or(() -> histories
                        .read(new HistoryQuery.GetHistory(id))
                        .filter(BucketHistory::isEnabled)
                        .map(BucketHistory::keep))
                .orElseThrow(() -> new FlareException(
                        Fault.INVALID_ARGUMENT, "Specify how long to keep the history, such as --keep 7d"));
        histories.submit(new HistoryCommand.SetHistory(id, period, maxBytes, mayShorten));
        LOG.info("Bucket {} keeps its history for {}", request.bucket(), Durations.format(period));
        return HistoryStatus.of(histories.read(new HistoryQuery.GetHistory(id)).orElseThrow());
    }

    /** Disables history, and discards it in the background. */
    public HistoryList disable(HistoryRequest request) {
        histories.submit(
                new HistoryCommand.SetHistory(configuredBucket(request), Duration.ZERO, Optional.empty(), true));
        LOG.info("The history of bucket {} was disabled", request.bucket());
        return list(Optional.of(request.bucket()));
    }

    /** Sets the period for new buckets. Zero means no history. */
    public HistoryList setDefault(Duration keep) {
        histories.submit(new HistoryCommand.SetDefaultHistory(keep));
        return list(Optional.empty());
    }

    /**
     * Purges the request's keys, or everything up to its moment. This includes deleted buckets with the same name, because an
     * erasure must reach them too. Returns one job per history.
     */
    public JobList purge(HistoryRequest request) {
        if (request.hasMoment() != request.keys().equals(KeySelection.ALL)) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT, "Specify exactly one of a key, a prefix that is not empty, and a time");
        }
        List<BucketHistory> affected = histories.enabled(request).stream()
                .filter(history -> !request.isBefore(history.oldest()))
                .toList();
        if (request.time().filter(histories.now()::isBefore).isPresent()) {
            // This fails with the valid range, unless the client's clock is only slightly ahead.
            histories.locate(request);
        }
        List<JobStatus> jobs = new ArrayList<>();
        for (BucketHistory history : affected) {
            long job = histories.submit(
                    request.hasMoment()
                            ? new HistoryCommand.PurgeBefore(history.id(), histories.pointIn(history, request))
                            : new HistoryCommand.PurgeKeys(history.id(), request.keys()));
            LOG.info(
                    "Started to purge {} from the history of bucket {}",
                    request.hasMoment() ? "old changes" : "keys",
                    history.name());
            jobs.add(histories.job(history.id(), job));
        }
        return new JobList(jobs);
    }

    /** Lists the changes up to the request's moment, or all changes. */
    public Timeline timeline(HistoryRequest request, TimelineReader.Options options) {
        histories.requireLevel(request);
        Histories.Located end = request.hasMoment()
                ? histories.locate(request)
                : new Histories.Located(histories.enabled(request).get(0), Long.MAX_VALUE);
        return new TimelineReader(end.history(), options)
                .read(below -> histories.read(new HistoryQuery.ListRecords(
                        end.history().id(), request.keys(), end.point(), below, request.author())));
    }

    private BucketId configuredBucket(HistoryRequest request) {
        return histories
                .read(new Query.FindBucket(request.bucket()))
                .filter(id -> request.id().map(id::equals).orElse(true))
                .orElseGet(() -> histories.enabled(request).get(0).id());
    }

    private void requireWayToPurge() {
        if (!canPurge.getAsBoolean()) {
            throw new FlareException(Fault.CONFLICT, NEEDS_ADMIN_API);
        }
    }
}
