package flare.metadata.state;

import flare.metadata.ChangeCommand;
import flare.metadata.Command;
import flare.metadata.HandlerTable;
import flare.metadata.codec.ChangeCodec;
import flare.metadata.rows.ChangeRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ChangeLogRow;
import flare.metadata.wire.DiscardedRow;
import flare.metadata.wire.OpenItemValue;
import flare.metadata.wire.ScanRow;
import flare.metadata.wire.SubscriptionRow;
import flare.metadata.wire.SubscriptionRowOrBuilder;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.change.OpenItem;
import flare.model.change.Purpose;
import flare.model.change.SubscriptionId;
import java.util.List;
import java.util.Optional;

/**
 * Maintains subscriptions, their rules and their open items. A cursor passes a change only if the worker has acknowledged
 * the change, or if the change is counted as lost or skipped (invariant EV4).
 */
final class SubscriptionCommands {
    static final HandlerTable<SubscriptionCommands> HANDLERS = new HandlerTable<SubscriptionCommands>()
            .on(ChangeCommand.PauseSubscription.class, SubscriptionCommands::pause)
            .on(ChangeCommand.SkipChanges.class, SubscriptionCommands::skip)
            .on(ChangeCommand.AcknowledgeLoss.class, SubscriptionCommands::acknowledgeLoss)
            .on(ChangeCommand.RequestScan.class, SubscriptionCommands::requestScan)
            .on(ChangeCommand.AdvanceSubscriptions.class, SubscriptionCommands::advance);

    private final ApplyContext entry;
    private final EntryBatch batch;
    private final ChangeRows rows;

    SubscriptionCommands(ApplyContext entry) {
        this.entry = entry;
        this.batch = entry.batch();
        this.rows = new ChangeRows(batch);
    }

    List<SubscriptionId> list(BucketId bucket, Purpose purpose) {
        return rows.subscriptions(bucket).stream()
                .map(SubscriptionCommands::id)
                .filter(id -> id.purpose() == purpose)
                .toList();
    }

    /** Stores or removes the rules of a bucket that has a log, and updates their revision. */
    void storeRules(BucketId id, Purpose purpose, Optional<Document> document) {
        byte[] key = ChangeRows.rulesKey(id, purpose);
        document.ifPresentOrElse(
                rules -> batch.put(Family.CHANGE, key, rules.bytes()), () -> batch.delete(Family.CHANGE, key));
        long revision = document.isPresent() ? entry.version() : 0;
        ChangeLogRow.Builder log = rows.existingLog(id).toBuilder();
        if (purpose == Purpose.NOTIFICATION) {
            log.setNotificationRevision(revision);
        } else {
            log.setReplicationRevision(revision);
            BucketRow.Builder bucket = batch.bucket(id);
            if (bucket != null) {
                bucket.setReplicationRules(revision);
            }
        }
        batch.put(Family.CHANGE, ChangeRows.logKey(id), log.build());
    }

    /** Creates the subscription with its cursor at {@code next}, or adapts the existing one to new rules. */
    void subscribe(SubscriptionId id, long next, boolean scanExisting) {
        SubscriptionRow.Builder row = rows.subscription(id)
                .map(SubscriptionRow::toBuilder)
                .orElseGet(() -> SubscriptionRow.newBuilder()
                        .setId(ChangeCodec.encode(id))
                        .setCreated(entry.version())
                        .setCursor(next));
        if (scanExisting) {
            restartScan(row).setExisting(true);
        } else if (row.hasScan()) {
            restartScan(row);
        }
        save(row);
    }

    /**
     * Starts a scan after the target has moved to another store. The new store may lack the versions that the old one
     * has confirmed (invariant RP4).
     */
    void onStoreChanged(SubscriptionId id) {
        if (!rows.existingLog(id.bucket()).getBucketDeleted()) {
            SubscriptionRow.Builder row = get(id);
            restartScan(row);
            save(row);
        }
    }

    void remove(SubscriptionId id) {
        byte[] items = ChangeRows.itemPrefix(id);
        batch.deleteAll(Family.CHANGE, items, Keys.prefixEnd(items));
        batch.delete(Family.CHANGE, ChangeRows.subscriptionKey(id));
    }

    /** Adds the backlog of a notification subscription to the total of discarded changes. */
    void countDiscarded(SubscriptionId id) {
        long backlog = rows.existingLog(id.bucket()).getNext() - get(id).getCursor();
        if (backlog > 0 && id.purpose() == Purpose.NOTIFICATION) {
            DiscardedRow total = DiscardedRow.newBuilder()
                    .setChanges(rows.discardedChanges() + backlog)
                    .build();
            batch.put(Family.CHANGE, ChangeRows.DISCARDED, total);
        }
    }

    /** Moves each cursor that points to a trimmed change to the log's first change, and counts the lost changes. */
    void countLosses(BucketId bucket, long first) {
        for (SubscriptionRow row : rows.subscriptions(bucket)) {
            if (row.getCursor() < first) {
                long lost = first - row.getCursor();
                passUnsent(
                        row.toBuilder().setLost(row.getLost() + lost).setUnresolvedLossMillis(entry.nowMillis()),
                        first);
            }
        }
        removeFinished(bucket);
    }

    /** If the bucket is deleted, ends its scans and removes the subscriptions and rules that have nothing left to do. */
    void removeFinished(BucketId bucket) {
        ChangeLogRow log = rows.existingLog(bucket);
        if (!log.getBucketDeleted()) {
            return;
        }
        for (SubscriptionRow row : rows.subscriptions(bucket)) {
            boolean hasLossAlarm = id(row).purpose() == Purpose.NOTIFICATION && row.hasUnresolvedLossMillis();
            if (!hasLossAlarm
                    && row.getCursor() == log.getNext()
                    && row.getPendingItems() + row.getFailedItems() == 0) {
                remove(id(row));
            } else if (row.hasScan()) {
                save(row.toBuilder().clearScan());
            }
        }
        for (Purpose purpose : Purpose.values()) {
            if (ChangeRows.revision(log, purpose) != 0 && list(bucket, purpose).isEmpty()) {
                storeRules(bucket, purpose, Optional.empty());
            }
        }
    }

    private Command.Done pause(ChangeCommand.PauseSubscription pause) {
        save(get(pause.id()).setPaused(pause.paused()));
        return new Command.Done();
    }

    private Command.Done acknowledgeLoss(ChangeCommand.AcknowledgeLoss acknowledge) {
        save(get(acknowledge.id()).clearUnresolvedLossMillis());
        removeFinished(acknowledge.id().bucket());
        return new Command.Done();
    }

    private Long skip(ChangeCommand.SkipChanges skip) {
        SubscriptionRow.Builder row = get(skip.id());
        long cursor = clamp(skip.before(), row, rows.existingLog(skip.id().bucket()));
        long skipped = cursor - row.getCursor();
        if (skipped > 0) {
            passUnsent(row.setSkipped(row.getSkipped() + skipped), cursor);
            removeFinished(skip.id().bucket());
        }
        return skipped;
    }

    private Command.Done requestScan(ChangeCommand.RequestScan request) {
        SubscriptionRow.Builder row = get(request.id());
        ChangeLogRow log = rows.existingLog(request.id().bucket());
        ApplyContext.require(
                !log.getBucketDeleted(),
                Fault.NO_SUCH_BUCKET,
                () -> "Cannot scan bucket " + log.getBucketName() + " because it has been deleted");
        // A replay needs a current sequencer, even if no change has been logged since an import or an earlier replay.
        ChangeRecorder.issueSequencer(entry);
        restartScan(row).setExisting(true).setOptions(request.options());
        // Only a requested scan covers all versions, so only that scan is certain to find the failures again.
        save(row.clearUnlistedFailures());
        return new Command.Done();
    }

    private Command.Done advance(ChangeCommand.AdvanceSubscriptions advance) {
        entry.requireTerm(advance.term());
        for (ChangeCommand.Progress progress : advance.progress()) {
            rows.subscription(progress.id()).ifPresent(row -> saveProgress(row.toBuilder(), progress));
        }
        return new Command.Done();
    }

    private void saveProgress(SubscriptionRow.Builder row, ChangeCommand.Progress progress) {
        SubscriptionId id = progress.id();
        ChangeLogRow log = rows.existingLog(id.bucket());
        if (progress.rulesRevision() != ChangeRows.revision(log, id.purpose())) {
            return;
        }
        progress.removeItems().forEach(item -> removeItem(row, id, item));
        for (OpenItem item : progress.putItems()) {
            removeItem(row, id, item.id());
            OpenItemValue stored = ChangeCodec.encode(item);
            batch.put(Family.CHANGE, ChangeRows.itemKey(id, item.id()), stored);
            ChangeRows.countItem(row, stored, 1);
        }
        row.setUnlistedFailures(row.getUnlistedFailures() || progress.unlistedFailures());
        // Record the identity first, so that a finishing scan of the previous bucket restarts with its options.
        recordDestination(row, progress.destinationId());
        progress.scan().ifPresent(scan -> advanceScan(row, scan));
        save(row.setCursor(clamp(progress.cursor(), row, log)).setLastError(progress.lastError()));
        removeFinished(id.bucket());
    }

    /** Stores the destination's identity. Starts a scan if it has changed, because a new bucket lacks the confirmed versions. */
    private void recordDestination(SubscriptionRow.Builder row, String destinationId) {
        if (destinationId.isEmpty() || destinationId.equals(row.getDestinationId())) {
            return;
        }
        if (!row.getDestinationId().isEmpty()) {
            restartScan(row);
        }
        row.setDestinationId(destinationId);
    }

    private void removeItem(SubscriptionRow.Builder row, SubscriptionId id, OpenItem.Id item) {
        rows.item(id, item).ifPresent(stored -> {
            batch.delete(Family.CHANGE, ChangeRows.itemKey(id, item));
            ChangeRows.countItem(row, stored, -1);
        });
    }

    private static void advanceScan(SubscriptionRow.Builder row, ChangeCommand.ScanProgress scan) {
        if (!row.hasScan() || row.getScan().getRequest() != scan.request()) {
            return;
        }
        row.setLacksReplicas(row.getLacksReplicas() || scan.lacksReplicas());
        if (!scan.finished()) {
            row.getScanBuilder()
                    .setAfter(ChangeCodec.encodePosition(scan.after()))
                    .setScanned(scan.scanned());
            return;
        }
        row.setExistingScanned(row.getExistingScanned() || row.getScan().getExisting())
                .clearScan();
        if (id(row).purpose() == Purpose.REPLICATION) {
            row.clearUnresolvedLossMillis();
        }
    }

    /**
     * Moves the cursor past unsent changes. For replication, it also starts a scan, because the versions of those
     * changes would otherwise count as replicated.
     */
    private void passUnsent(SubscriptionRow.Builder row, long cursor) {
        if (id(row).purpose() == Purpose.REPLICATION) {
            restartScan(row);
        }
        save(row.setCursor(cursor));
    }

    /** Starts a scan at the first key. It inherits the scope and options of a running scan. */
    private ScanRow.Builder restartScan(SubscriptionRow.Builder row) {
        row.clearLacksReplicas();
        return row.getScanBuilder().setRequest(entry.version()).clearAfter().clearScanned();
    }

    private static long clamp(long cursor, SubscriptionRowOrBuilder row, ChangeLogRow log) {
        return Math.max(row.getCursor(), Math.min(cursor, log.getNext()));
    }

    private SubscriptionRow.Builder get(SubscriptionId id) {
        return rows.subscription(id)
                .map(SubscriptionRow::toBuilder)
                .orElseThrow(() -> new FlareException(
                        Fault.NO_SUCH_CONFIGURATION,
                        "The bucket has no " + id.purpose().label() + " rule for target " + id.target()));
    }

    private void save(SubscriptionRow.Builder row) {
        batch.put(Family.CHANGE, ChangeRows.subscriptionKey(id(row)), row.build());
    }

    private static SubscriptionId id(SubscriptionRowOrBuilder row) {
        return ChangeCodec.decode(row.getId());
    }
}
