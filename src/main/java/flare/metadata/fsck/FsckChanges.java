package flare.metadata.fsck;

import flare.metadata.codec.ChangeCodec;
import flare.metadata.rows.ChangeRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ChangeLogRow;
import flare.metadata.wire.ChangeRow;
import flare.metadata.wire.OpenItemValue;
import flare.metadata.wire.SubscriptionRow;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.change.ChangeKind;
import flare.model.change.Purpose;
import flare.model.change.SubscriptionId;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Checks the change logs and their subscriptions. Totals and the buckets' flags can be repaired, but missing rows cannot. */
final class FsckChanges {
    private final RowReader reader;
    private final ChangeRows rows;
    private final FsckFindings findings;
    private long changes;
    private long rules;
    private long items;

    FsckChanges(RowReader reader, FsckFindings findings) {
        this.reader = reader;
        this.rows = new ChangeRows(reader);
        this.findings = findings;
    }

    void check() {
        reader.forEach(
                Family.BUCKET, scan -> checkBucket(EntryBatch.parse(Family.BUCKET, scan.value(), BucketRow.parser())));
        rows.forEach(ChangeRows.LOGS, ChangeLogRow.parser(), this::checkLog);
        rows.forEach(ChangeRows.SUBSCRIPTIONS, SubscriptionRow.parser(), this::checkSubscription);
        new FsckPairOwners(reader, findings).check();
        findings.compare("Changes in all change logs", changes, count(ChangeRows.CHANGES));
        findings.compare("Notification and replication configurations", rules, count(ChangeRows.RULES));
        findings.compare("Open items of all subscriptions", items, count(ChangeRows.ITEMS));
    }

    private void checkBucket(BucketRow bucket) {
        BucketId id = new BucketId(bucket.getId());
        Optional<ChangeLogRow> log = rows.log(id);
        long revision = log.map(ChangeLogRow::getReplicationRevision).orElse(0L);
        if (bucket.getLogged() != log.isPresent() || bucket.getReplicationRules() != revision) {
            findings.problem(
                    "The row of bucket " + bucket.getName() + " does not match its change log",
                    batch -> Objects.requireNonNull(batch.bucket(id))
                            .setLogged(log.isPresent())
                            .setReplicationRules(revision));
        }
    }

    private void checkLog(ChangeLogRow log) {
        findings.row();
        BucketId bucket = new BucketId(log.getBucket());
        String name = "the change log of bucket " + log.getBucketName();
        if (log.getBucketDeleted() != (reader.get(Family.BUCKET, Keys.bucket(bucket)) == null)) {
            findings.problem("The deletion flag is wrong in " + name);
        }
        for (Purpose purpose : Purpose.values()) {
            rules += ChangeRows.revision(log, purpose) == 0 ? 0 : 1;
        }
        long count = 0;
        long bytes = 0;
        long objectBytes = log.getObjectBytes();
        try (RowScan scan = rows.scanChanges(log, log.getFirst())) {
            while (scan.next()) {
                ChangeRow change = EntryBatch.parse(Family.CHANGE, scan.value(), ChangeRow.parser());
                if (count++ == 0) {
                    objectBytes = change.getObjectBytesBefore();
                }
                objectBytes += ChangeKind.valueOf(change.getKind()).createsObject() ? change.getSize() : 0;
                bytes += ChangeRows.storedBytes(change);
            }
        }
        changes += count;
        ChangeLogRow counted =
                log.toBuilder().setBytes(bytes).setObjectBytes(objectBytes).build();
        Consumer<EntryBatch> repair = batch -> batch.put(Family.CHANGE, ChangeRows.logKey(bucket), counted);
        findings.compare("Changes in " + name, log.getNext() - log.getFirst(), count);
        findings.compare("Size of " + name, log.getBytes(), bytes, repair);
        findings.compare("Object bytes in " + name, log.getObjectBytes(), objectBytes, repair);
    }

    private void checkSubscription(SubscriptionRow row) {
        findings.row();
        SubscriptionId id = ChangeCodec.decode(row.getId());
        String name = "The subscription of target " + id.target() + " to bucket "
                + id.bucket().value();
        ChangeLogRow log = rows.log(id.bucket()).orElse(null);
        if (log == null) {
            findings.problem(name + " has no change log");
        } else if (row.getCursor() < log.getFirst() || row.getCursor() > log.getNext()) {
            findings.problem(name + " has cursor " + row.getCursor() + ", which is outside the change log");
        } else if (rows.rules(id.bucket(), id.purpose()).isEmpty()) {
            findings.problem(name + " has no rules");
        } else if (rows.target(id.target())
                .filter(target ->
                        target.allows(new BucketName(log.getBucketName()), log.getBucketOwner(), id.remoteBucket()))
                .isEmpty()) {
            findings.problem(name + " is not allowed by any target");
        }
        SubscriptionRow.Builder counted =
                row.toBuilder().clearPendingItems().clearFailedItems().clearItemBytes();
        rows.forEach(ChangeRows.itemPrefix(id), OpenItemValue.parser(), item -> ChangeRows.countItem(counted, item, 1));
        items += counted.getPendingItems() + counted.getFailedItems();
        if (!counted.build().equals(row)) {
            findings.problem(
                    name + " has wrong totals of open items",
                    batch -> batch.put(Family.CHANGE, ChangeRows.subscriptionKey(id), counted.build()));
        }
    }

    private long count(byte[] prefix) {
        long count = 0;
        try (RowScan scan = reader.scan(Family.CHANGE, prefix, Keys.prefixEnd(prefix))) {
            while (scan.next()) {
                findings.row();
                count++;
            }
        }
        return count;
    }
}
