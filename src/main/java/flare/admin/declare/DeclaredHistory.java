package flare.admin.declare;

import flare.admin.history.HistoryAdministration;
import flare.metadata.HistoryCommand;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ByteSize;
import flare.model.history.BucketHistory;
import flare.model.text.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The declared history of a bucket. A declaration never shortens history, because the console can apply one (invariant U4).
 *
 * @param keep zero for no history
 */
record DeclaredHistory(Duration keep, Optional<Long> maxBytes) {
    Optional<Plan.Change> plan(BucketName bucket, Optional<BucketHistory> current, Snapshot snapshot) {
        Duration minimum = minimumPeriod(bucket, current, snapshot);
        Duration period = Collections.max(List.of(keep, minimum));
        boolean sameLimit = maxBytes.isEmpty() || maxBytes.equals(current.flatMap(BucketHistory::maxBytes));
        if (period.equals(minimum) && sameLimit) {
            return Optional.empty();
        }
        return Optional.of(new Plan.Change(
                BucketPlanner.subject(bucket),
                "keep history for " + Durations.format(period)
                        + maxBytes.map(max -> ", up to " + new ByteSize(max).format())
                                .orElse(""),
                cluster -> cluster.extendHistory(bucket, this),
                snapshot.canPurgeHistory() ? Optional.empty() : Optional.of(HistoryAdministration.NEEDS_ADMIN_API)));
    }

    List<String> warnings(BucketName bucket, Optional<BucketHistory> current, Snapshot snapshot) {
        List<String> warnings = new ArrayList<>();
        Duration minimum = minimumPeriod(bucket, current, snapshot);
        if (minimum.compareTo(keep) > 0) {
            warnings.add("Bucket " + bucket + " keeps its history for " + Durations.format(minimum)
                    + (current.isEmpty() ? " by default" : "")
                    + ", and a declaration cannot shorten it. Run 'flare history "
                    + (keep.isZero() ? "disable " + bucket : "enable " + bucket + " --keep PERIOD --shorten") + "'");
        }
        long bytes = current.map(BucketHistory::bytes).orElse(0L);
        if (maxBytes.filter(max -> max > 0 && max < bytes).isPresent()) {
            warnings.add("The declared limit blocks uploads to bucket " + bucket
                    + ", because its history already holds " + new ByteSize(bytes).format());
        }
        return warnings;
    }

    private static Duration minimumPeriod(BucketName bucket, Optional<BucketHistory> current, Snapshot snapshot) {
        return snapshot.buckets().containsKey(bucket) ? periodOf(current) : snapshot.defaultHistory();
    }

    /** A new bucket may already have a longer period from the cluster's default. */
    HistoryCommand.SetHistory toCommand(BucketId bucket, Optional<BucketHistory> current) {
        return new HistoryCommand.SetHistory(
                bucket, Collections.max(List.of(keep, periodOf(current))), maxBytes, false);
    }

    private static Duration periodOf(Optional<BucketHistory> history) {
        return history.map(BucketHistory::keep).orElse(Duration.ZERO);
    }
}
