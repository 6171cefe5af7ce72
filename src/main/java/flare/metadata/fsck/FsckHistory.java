package flare.metadata.fsck;

import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.HistoryKeys;
import flare.metadata.rows.HistoryRows;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.HistoryRecordRow;
import flare.metadata.wire.HistoryRow;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.history.KeySelection;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks the records, index and totals of each history, and that every earlier state has its content (invariant U3). */
final class FsckHistory {
    private final RowReader rows;
    private final FsckFindings findings;
    private long ownedContents;
    private long knownRows;

    FsckHistory(RowReader rows, FsckFindings findings) {
        this.rows = rows;
        this.findings = findings;
    }

    /** Checks all histories, and returns the number of content rows that they own. */
    long check() {
        HistoryRows.forEach(rows, state -> {
            checkRecords(state);
            checkIndex(state);
            checkState(state);
        });
        long allRows = rows.count(Family.HISTORY);
        if (allRows != knownRows) {
            checkOrphans();
        }
        findings.compare("history rows", allRows, knownRows);
        return ownedContents;
    }

    /** Checks that the bucket records its changes exactly if its history needs them. */
    void checkBucket(BucketRow bucket) {
        HistoryRow state = HistoryRows.find(rows, bucket.getId());
        boolean needed = state != null
                && (state.getKeepMillis() > 0
                        || new HistoryRows(rows, state)
                                .runningJob()
                                .filter(job -> job.getDestination() != 0)
                                .isPresent());
        if (bucket.getRecorded() != needed) {
            findings.problem(
                    "bucket " + bucket.getName()
                            + (needed ? " does not record its history" : " records changes, but has no history"),
                    batch -> Objects.requireNonNull(batch.bucket(new BucketId(bucket.getId())))
                            .setRecorded(needed));
        }
    }

    /** The repair opens a fork whose job is lost, because it could otherwise never be read or deleted. */
    void checkFork(BucketRow bucket) {
        if (bucket.getForkingFrom().isEmpty()) {
            return;
        }
        Set<Long> destinations = new HashSet<>();
        HistoryRows.forEach(
                rows,
                state -> new HistoryRows(rows, state)
                        .runningJob()
                        .ifPresent(job -> destinations.add(job.getDestination())));
        if (!destinations.contains(bucket.getId())) {
            findings.problem(
                    "bucket " + bucket.getName() + " is an incomplete fork without a job; delete it after the repair",
                    batch -> Objects.requireNonNull(batch.bucket(new BucketId(bucket.getId())))
                            .clearForkingFrom());
        }
    }

    /** The repair deletes the rows of a lost history, because a new history of the bucket would read them as its own. */
    private void checkOrphans() {
        rows.forEach(Family.HISTORY, Keys.number(1), Keys.LAST, scan -> {
            byte[] key = scan.key();
            long bucket = ByteBuffer.wrap(key).getLong();
            if (HistoryRows.find(rows, bucket) == null) {
                findings.problem(
                        "a row belongs to the missing history of the bucket with id " + bucket,
                        batch -> batch.delete(Family.HISTORY, key));
            }
        });
    }

    private void checkState(HistoryRow state) {
        HistoryRows history = new HistoryRows(rows, state);
        knownRows += 1 + history.jobs().size();
        if (state.getJob() != 0 && history.runningJob().isEmpty()) {
            findings.problem(
                    "the running job of " + name(state) + " is missing",
                    batch -> builder(batch, state).clearJob());
        }
        if (state.hasDeleted() != (rows.get(Family.BUCKET, Keys.number(state.getBucket())) == null)) {
            findings.problem(name(state)
                    + (state.hasDeleted() ? " is marked as deleted, but its bucket exists" : " has no bucket"));
        }
    }

    private void checkRecords(HistoryRow state) {
        long bytes = 0;
        HistoryRecordRow previous = HistoryRecordRow.getDefaultInstance();
        for (long sequence = state.getFirst(); sequence < state.getNext(); sequence++) {
            findings.row();
            HistoryRecordRow record = findRecord(state, sequence);
            if (record == null) {
                reportMissing(state, sequence, previous);
                continue;
            }
            knownRows++;
            if (record.getPoint() < previous.getPoint()) {
                findings.problem(name(state, sequence) + " is out of order");
            }
            checkRecord(state, sequence, record);
            bytes += record.getOwnedBytes();
            previous = record;
        }
        long counted = bytes;
        findings.compare(
                "bytes of " + name(state),
                state.getBytes(),
                counted,
                batch -> builder(batch, state).setBytes(counted));
    }

    /** The repair stores a purged record, because a missing one would stop every peer that trims the history. */
    private void reportMissing(HistoryRow state, long sequence, HistoryRecordRow previous) {
        HistoryRecordRow empty = HistoryRecordRow.newBuilder()
                .setPoint(Math.max(previous.getPoint(), sequence < state.getFirstValid() ? 0 : state.getOldestPoint()))
                .setMillis(Math.max(previous.getMillis(), state.getOldestMillis()))
                .build();
        findings.problem(
                name(state, sequence) + " is missing",
                batch -> batch.put(Family.HISTORY, HistoryKeys.record(state.getBucket(), sequence), empty));
    }

    private void checkRecord(HistoryRow state, long sequence, HistoryRecordRow record) {
        byte[] indexKey = HistoryKeys.index(state.getBucket(), record.getKey().toByteArray(), sequence);
        if (!record.getKey().isEmpty() && rows.get(Family.HISTORY, indexKey) == null) {
            findings.problem(
                    name(state, sequence) + " is missing from the index",
                    batch -> batch.put(Family.HISTORY, indexKey, Keys.FIRST));
        }
        if (record.hasBefore() && sequence >= state.getFirstValid()) {
            String name = "the earlier state of " + record.getKey().toStringUtf8() + " in " + name(state, sequence);
            findContent(record.getBefore(), name)
                    .ifPresent(extents -> findings.compare(
                            "bytes of " + name, record.getBefore().getSize(), FsckVersions.bytes(extents)));
        }
        ObjectRow owned = ObjectRow.newBuilder()
                .setVersion(record.getOwned())
                .setSize(record.getOwnedBytes())
                .build();
        if (record.getOwned() != 0 && findContent(owned, name(state, sequence)).isPresent()) {
            ownedContents++;
        }
    }

    private Optional<ExtentsRow> findContent(ObjectRow version, String name) {
        byte[] key = Keys.number(version.getVersion());
        ExtentsRow extents = rows.read(Family.EXTENTS, key, ExtentsRow.parser());
        if (extents == null) {
            findings.missingContent(name + " has no content", batch -> {
                // Keep the placeholder of an earlier record, because the owner of renumbered content has no size.
                if (batch.get(Family.EXTENTS, key) == null) {
                    batch.put(Family.EXTENTS, key, LostContent.of(version));
                }
            });
        } else if (LostContent.isPlaceholder(extents)) {
            findings.missingContent(name + " has no content", null);
        }
        return Optional.ofNullable(extents);
    }

    private void checkIndex(HistoryRow state) {
        byte[] prefix = HistoryKeys.index(state.getBucket(), KeySelection.ALL);
        rows.forEach(Family.HISTORY, prefix, Keys.prefixEnd(prefix), scan -> {
            findings.row();
            knownRows++;
            byte[] indexKey = scan.key();
            long sequence = HistoryKeys.sequenceOf(indexKey);
            HistoryRecordRow record = findRecord(state, sequence);
            if (record == null || !Arrays.equals(record.getKey().toByteArray(), HistoryKeys.keyOfIndex(indexKey))) {
                findings.problem(
                        "an index row does not match " + name(state, sequence),
                        batch -> batch.delete(Family.HISTORY, indexKey));
            }
        });
    }

    private @Nullable HistoryRecordRow findRecord(HistoryRow state, long sequence) {
        return rows.read(Family.HISTORY, HistoryKeys.record(state.getBucket(), sequence), HistoryRecordRow.parser());
    }

    private static HistoryRow.Builder builder(EntryBatch batch, HistoryRow state) {
        return Objects.requireNonNull(batch.history(state.getBucket()));
    }

    private static String name(HistoryRow state) {
        return "the history of bucket " + state.getName();
    }

    private static String name(HistoryRow state, long sequence) {
        return "record " + sequence + " of " + name(state);
    }
}
