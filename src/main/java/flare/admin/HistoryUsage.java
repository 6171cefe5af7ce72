package flare.admin;

import flare.admin.json.SpaceTotals;
import flare.admin.json.history.HistoryStatus;
import flare.admin.json.history.HistoryTotals;
import flare.metadata.HistoryQuery;
import flare.model.BucketId;
import flare.model.ByteSize;
import flare.model.history.BucketHistory;
import flare.model.text.Durations;
import flare.model.text.Omissions;
import flare.model.text.Plurals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Sums up the space that all histories use, and warns before it blocks uploads. */
public record HistoryUsage(List<BucketHistory> histories) {
    private static final int MAX_LISTED = 20;

    /** The history is reported if less than this share of the capacity is free, and a purge would help noticeably. */
    private static final double LOW_FREE_SHARE = 0.3;

    private static final double NOTICEABLE_SHARE_OF_FREE = 0.1;

    public static CompletableFuture<HistoryUsage> read(MetadataReader reader) {
        return readAfter(reader, Optional.empty(), new ArrayList<>());
    }

    private static CompletableFuture<HistoryUsage> readAfter(
            MetadataReader reader, Optional<BucketId> after, List<BucketHistory> found) {
        return reader.read(new HistoryQuery.ListHistories(after)).thenCompose(page -> {
            page.histories().stream()
                    .filter(history -> history.isEnabled() || history.records() > 0)
                    .forEach(found::add);
            return page.next().isEmpty()
                    ? CompletableFuture.completedFuture(new HistoryUsage(found))
                    : readAfter(reader, page.next(), found);
        });
    }

    public HistoryTotals totals() {
        return new HistoryTotals(
                histories.size(),
                histories.stream().mapToLong(BucketHistory::bytes).sum(),
                histories.stream().mapToLong(BucketHistory::records).sum(),
                histories.stream()
                        .mapToDouble(history -> history.maxBytes()
                                .map(max -> (double) history.bytes() / max)
                                .orElse(0.0))
                        .max()
                        .orElse(0),
                histories.stream()
                        .sorted(Comparator.comparingLong(BucketHistory::bytes).reversed())
                        .limit(MAX_LISTED)
                        .map(HistoryStatus::of)
                        .toList());
    }

    /** Explains why the space of deleted objects is still in use, with one line for each of the largest histories. */
    public List<String> pendingReasons() {
        Stream<String> largest = totals().largest().stream()
                .filter(history -> history.bytes() > 0)
                .map(history -> new ByteSize(history.bytes()).format() + " are in the history of "
                        + (history.deleted() == null ? "bucket " : "the deleted bucket ") + history.bucket()
                        + (history.keepSeconds() == 0
                                ? ", which is being removed"
                                : " for up to " + Durations.format(Duration.ofSeconds(history.keepSeconds()))
                                        + ": to free them earlier, run 'flare history purge " + history.bucket()
                                        + " --before TIME'"));
        long withData =
                histories.stream().filter(history -> history.bytes() > 0).count();
        return Stream.concat(largest, describeOthers(withData, "with data in their history").stream())
                .toList();
    }

    /** @param metadataDiskFull true if the metadata disk, which holds the records and small objects, rejects new data */
    public List<String> warnings(SpaceTotals.Capacity capacity, boolean metadataDiskFull) {
        List<String> nearLimit = histories.stream()
                .flatMap(history -> Stream.ofNullable(HistoryStatus.of(history).warning()))
                .toList();
        List<String> warnings = new ArrayList<>(nearLimit.subList(0, Math.min(MAX_LISTED, nearLimit.size())));
        describeOthers(nearLimit.size(), "near or above the limit of their history")
                .ifPresent(warnings::add);
        HistoryTotals totals = totals();
        boolean filling = capacity.freeBytes() < capacity.totalBytes() * LOW_FREE_SHARE
                && totals.bytes() > capacity.freeBytes() * NOTICEABLE_SHARE_OF_FREE;
        if (filling || (metadataDiskFull && totals.records() > 0)) {
            warnings.add("History holds " + new ByteSize(totals.bytes()).format() + " in "
                    + Plurals.count(totals.records(), "change") + ", and "
                    + (filling
                            ? "only " + new ByteSize(capacity.freeBytes()).format() + " are available"
                            : "the metadata disk is full")
                    + ". Flare never deletes history to make space. Add disks, or run 'flare history purge "
                    + totals.largest().get(0).bucket() + " --before TIME'");
        }
        return warnings;
    }

    private static Optional<String> describeOthers(long buckets, String state) {
        return Omissions.describe(MAX_LISTED, buckets, "bucket")
                .map(others -> others + " " + state + ". 'flare history status' lists all of them");
    }
}
