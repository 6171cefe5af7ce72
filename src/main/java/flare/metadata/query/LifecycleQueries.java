package flare.metadata.query;

import flare.metadata.HandlerTable;
import flare.metadata.ProvisionalGap;
import flare.metadata.Query;
import flare.metadata.codec.LifecycleCodec;
import flare.metadata.rows.BucketRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.LifecycleRows;
import flare.metadata.rows.MetaRows;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.LifecycleRow;
import flare.metadata.wire.LifecycleValue;
import flare.model.BucketId;
import flare.model.BucketName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs queries about lifecycle rules on one snapshot. */
final class LifecycleQueries {

    static final HandlerTable<LifecycleQueries> HANDLERS = new HandlerTable<LifecycleQueries>()
            .onQuery(Query.ListLifecycleBuckets.class, LifecycleQueries::buckets)
            .onQuery(
                    Query.ListDueVersions.class,
                    (queries, query) -> new DueVersions(queries.rows, queries, query).page());

    private final RowReader rows;
    /** The decoded rules by bucket id, cached because one query checks many uploads of the same bucket. */
    private final Map<Long, Query.NumberedRules> read = new HashMap<>();

    LifecycleQueries(RowReader rows) {
        this.rows = rows;
    }

    Optional<Query.NumberedRules> rules(BucketId id) {
        BucketRow bucket = BucketRows.find(rows, id);
        return bucket == null ? Optional.empty() : rules(bucket);
    }

    Optional<Query.NumberedRules> rules(BucketRow bucket) {
        return bucket.getRules() == 0
                ? Optional.empty()
                : Optional.of(read.computeIfAbsent(bucket.getId(), any -> read(bucket)));
    }

    private Query.NumberedRules read(BucketRow bucket) {
        byte[] document = rows.get(Family.DOCUMENT, LifecycleRows.document(new BucketId(bucket.getId())));
        if (document == null) {
            throw new IllegalStateException("The lifecycle rules of bucket " + bucket.getName() + " are missing");
        }
        return new Query.NumberedRules(
                bucket.getRules(),
                LifecycleCodec.decode(EntryBatch.parse(Family.DOCUMENT, document, LifecycleValue.parser())));
    }

    /** Returns true if the bucket has noncurrent versions or delete markers. */
    boolean hasOlderVersions(BucketId id) {
        BucketRow bucket = BucketRows.find(rows, id);
        return bucket != null && bucket.getVersions() > 0;
    }

    /** Returns the last midnight for which the bucket's rules were applied. */
    Optional<Instant> processedUntil(BucketId bucket) {
        return processedUntil(rows.readOr(Family.AGE, Keys.lifecycleState(bucket), LifecycleRow.getDefaultInstance()));
    }

    private static Optional<Instant> processedUntil(LifecycleRow row) {
        return row.getHandledMillis() == 0
                ? Optional.empty()
                : Optional.of(Instant.ofEpochMilli(row.getHandledMillis()));
    }

    Query.LifecycleBuckets buckets(Query.ListLifecycleBuckets list) {
        CopyQueries.checkLimit(list.limit());
        Instant now =
                MetaRows.provisionalGap(rows).map(ProvisionalGap::expiryTime).orElseGet(() -> MetaRows.time(rows));
        List<Query.LifecycleBucket> found = new ArrayList<>();
        byte[] from =
                list.after().map(id -> Keys.after(Keys.lifecycleState(id))).orElse(Keys.FIRST);
        try (RowScan scan = rows.scan(Family.AGE, from, Keys.number(1))) {
            while (scan.next()) {
                if (found.size() == list.limit()) {
                    return new Query.LifecycleBuckets(
                            found, now, Optional.of(found.getLast().id()));
                }
                BucketId id = Keys.bucketOfLifecycleState(scan.key());
                LifecycleRow row = EntryBatch.parse(Family.AGE, scan.value(), LifecycleRow.parser());
                BucketRow bucket = BucketRows.find(rows, id);
                if (bucket == null) {
                    throw new IllegalStateException("Bucket " + id.value() + " has an age index but no bucket row");
                }
                found.add(new Query.LifecycleBucket(
                        id,
                        new BucketName(bucket.getName()),
                        row.getRules(),
                        LifecycleRows.isComplete(row),
                        processedUntil(row)));
            }
        }
        return new Query.LifecycleBuckets(found, now, Optional.empty());
    }
}
