package flare.admin.replication;

import flare.admin.json.ReplicationReport;
import flare.background.worker.BlockingMetadata;
import flare.metadata.ChangeQuery;
import flare.metadata.StoreFlag;
import flare.model.change.OpenItem;
import flare.model.change.Purpose;
import flare.model.change.Subscription;
import flare.model.change.SubscriptionId;
import flare.sync.replication.ReplicationHealth;
import flare.sync.replication.transfer.Selection;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Builds status reports. */
record ReplicationReports(BlockingMetadata metadata, Clock clock) {

    private static final int ITEMS_READ = 1000;
    private static final int MAX_FAILURES = 20;

    /** Builds a report from the metadata alone, so that every API process returns the same report. */
    ReplicationReport of(List<Subscription> subscriptions) {
        return of(subscriptions, (saved, entry) -> entry);
    }

    /** Builds a report from the metadata, and applies {@code amend} to each subscription and its entry. */
    ReplicationReport of(
            List<Subscription> subscriptions,
            BiFunction<Subscription, ReplicationReport.Entry, ReplicationReport.Entry> amend) {
        boolean isRehearsal = metadata.isSet(StoreFlag.REHEARSAL);
        return new ReplicationReport(subscriptions.stream()
                .map(saved -> amend.apply(saved, describe(saved, isRehearsal)))
                .sorted(Comparator.comparing(ReplicationReport.Entry::describe))
                .toList());
    }

    /** A restored store sends nothing on purpose, so its growing lag is no reason for an alarm. */
    private ReplicationReport.Entry describe(Subscription saved, boolean isRehearsal) {
        Instant now = clock.instant();
        return new ReplicationReport.Entry(
                saved.bucketName().value(),
                saved.id().bucket().value(),
                saved.bucketDeleted(),
                saved.id().target().value(),
                saved.id().remoteBucket().orElseThrow().value(),
                state(saved),
                ReplicationHealth.lag(saved, now).toSeconds(),
                saved.cursor(),
                saved.backlog().changes(),
                saved.backlog().bytes() + saved.items().bytes(),
                saved.items().pending(),
                ReplicationHealth.countFailed(saved),
                saved.losses().lost(),
                saved.scan().map(Subscription.Scan::scanned).orElse(null),
                saved.lacksReplicas(),
                saved.lastError().isEmpty() ? null : saved.lastError(),
                isRehearsal ? null : ReplicationHealth.findAlarm(saved, now).orElse(null),
                rules(saved.id()),
                saved.items().failed() == 0 ? List.of() : failures(saved.id()));
    }

    private static String state(Subscription saved) {
        if (saved.paused()) {
            return "paused";
        } else if (!saved.lastError().isEmpty()) {
            return "unavailable";
        } else if (saved.items().failed() >= OpenItem.MAX_PER_SUBSCRIPTION) {
            return "failed";
        } else if (saved.scan().isPresent()) {
            return "scanning";
        } else if (saved.backlog().changes() + saved.items().pending() > 0) {
            return "sending";
        } else if (ReplicationHealth.countFailed(saved) > 0) {
            return "failed";
        }
        return saved.lacksReplicas() ? "incomplete" : "synced";
    }

    private List<ReplicationReport.Rule> rules(SubscriptionId id) {
        return metadata
                .read(new ChangeQuery.GetRules(id.bucket(), Purpose.REPLICATION))
                .map(stored -> Selection.of(stored, id))
                .stream()
                .flatMap(selection -> selection.rules().rules().stream()
                        .filter(rule -> rule.destination().equals(selection.destination())))
                .map(rule -> new ReplicationReport.Rule(
                        rule.id(),
                        rule.enabled(),
                        rule.prefix(),
                        rule.tags(),
                        rule.deleteMarkers(),
                        rule.versionDeletes(),
                        rule.existingObjects()))
                .toList();
    }

    private List<ReplicationReport.FailedVersion> failures(SubscriptionId id) {
        return metadata.read(new ChangeQuery.ListOpenItems(id, Optional.empty(), ITEMS_READ)).items().stream()
                .filter(OpenItem::failed)
                .limit(MAX_FAILURES)
                .map(item -> new ReplicationReport.FailedVersion(
                        item.id().key().text(),
                        item.id().versionId().toString(),
                        item.reason(),
                        item.attempts(),
                        item.retryAt().toString()))
                .toList();
    }
}
