package flare.metadata.query;

import flare.metadata.HandlerTable;
import flare.metadata.Query;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.BucketPrefixes;
import flare.metadata.rows.BucketRows;
import flare.metadata.rows.DeclaredPrefix;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.MetaRows;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.rows.SpaceTally;
import flare.metadata.rows.StripeTally;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.PrefixCounterRow;
import flare.metadata.wire.StripeCountsRow;
import flare.metadata.wire.UsageRow;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.prefix.PrefixRule;
import flare.model.prefix.PrefixUsage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Runs queries about space usage on one snapshot. */
final class SpaceQueries {

    static final HandlerTable<SpaceQueries> HANDLERS = new HandlerTable<SpaceQueries>()
            .onQuery(Query.GetSpace.class, (queries, query) -> queries.space())
            .onQuery(Query.GetStripeCounts.class, (queries, query) -> queries.stripes())
            .onQuery(Query.ListPrefixUsage.class, SpaceQueries::prefixes)
            .onQuery(
                    Query.HasUncountedPrefixes.class,
                    (queries, query) ->
                            BucketPrefixes.firstUncounted(queries.rows).isPresent())
            .onQuery(Query.ListBucketSpace.class, SpaceQueries::buckets);

    private final RowReader rows;
    private final CountersRow counters;
    private final boolean counted;

    SpaceQueries(RowReader rows) {
        this.rows = rows;
        this.counters = MetaRows.counters(rows);
        this.counted = SpaceTally.isComplete(counters);
    }

    Query.Space space() {
        return new Query.Space(
                counted,
                ifCounted(counters.getBytes()),
                ifCounted(counters.getOlderBytes()),
                ifCounted(counters.getUploadBytes()),
                ifCounted(counters.getBlobBytes()),
                ifCounted(counters.getDeadBytes()),
                ifCounted(counters.getHeldBytes()),
                freed());
    }

    private Query.StripeCounts stripes() {
        StripeCountsRow row = counters.getStripes();
        StripeTally tally = StripeTally.of(row);
        return new Query.StripeCounts(
                tally.bytesByScheme(), row.getParityBytes(), row.getMissingShards(), tally.stripesByTolerance());
    }

    /** Returns 0 until counting is complete, because a partial total would be mistaken for the real one. */
    private long ifCounted(long bytes) {
        return counted ? bytes : 0;
    }

    private List<Query.FreedSpace> freed() {
        List<Query.FreedSpace> freed = new ArrayList<>();
        rows.forEach(Family.USAGE, scan -> {
            UsageRow usage = EntryBatch.parse(Family.USAGE, scan.value(), UsageRow.parser());
            if (usage.getFreed() > 0) {
                freed.add(new Query.FreedSpace(Keys.nodeOf(scan.key()), usage.getFreed(), usage.getFreedBytes()));
            }
        });
        return freed;
    }

    Query.BucketSpacePage buckets(Query.ListBucketSpace list) {
        CopyQueries.checkLimit(list.limit());
        List<Query.BucketSpace> found = new ArrayList<>();
        byte[] from = list.after().isEmpty() ? Keys.FIRST : Keys.after(Keys.name(list.after()));
        try (RowScan scan = rows.scan(Family.BUCKET_NAME, from, Keys.LAST)) {
            while (scan.next()) {
                if (found.size() == list.limit()) {
                    return new Query.BucketSpacePage(
                            counted, found, Optional.of(found.getLast().name().value()));
                }
                found.add(bucket(new BucketId(ByteBuffer.wrap(scan.value()).getLong())));
            }
        }
        return new Query.BucketSpacePage(counted, found, Optional.empty());
    }

    private List<PrefixUsage> prefixes(Query.ListPrefixUsage list) {
        record Found(BucketName bucket, DeclaredPrefix prefix) {}
        List<Found> found = new ArrayList<>();
        for (BucketName name : list.buckets()) {
            byte[] id = rows.get(Family.BUCKET_NAME, Keys.name(name.value()));
            if (id != null) {
                new BucketPrefixes(rows, new BucketId(ByteBuffer.wrap(id).getLong()))
                        .all()
                        .forEach(prefix -> found.add(new Found(name, prefix)));
            }
        }
        int share = fairShare(
                found.stream()
                        .map(Found::prefix)
                        .filter(prefix -> prefix.rule().hasWildcard())
                        .mapToInt(DeclaredPrefix::folders)
                        .sorted()
                        .toArray(),
                list.folders());
        return found.stream().map(one -> usage(one.bucket, one.prefix, share)).toList();
    }

    /** Returns the highest limit per pattern with which the ascending numbers of folders add up to at most the total. */
    private static int fairShare(int[] folders, int total) {
        int remaining = total;
        for (int i = 0; i < folders.length; i++) {
            int share = remaining / (folders.length - i);
            if (folders[i] > share) {
                return share;
            }
            remaining -= folders[i];
        }
        return PrefixRule.MAX_FOLDERS;
    }

    /** The shared counter, and that of a prefix without an asterisk, are always included. */
    private static PrefixUsage usage(BucketName bucket, DeclaredPrefix prefix, int limit) {
        PrefixRule rule = prefix.rule();
        SequencedMap<ByteString, PrefixCounterRow> stored = prefix.storedCounters(limit + 1);
        int omitted = rule.hasWildcard() ? Math.max(0, prefix.folders() - limit) : 0;
        if (!rule.hasWildcard()) {
            stored.putIfAbsent(ByteString.copyFromUtf8(rule.pattern()), PrefixCounterRow.getDefaultInstance());
        } else if (omitted > 0 && !stored.containsKey(DeclaredPrefix.SHARED)) {
            stored.pollLastEntry();
        }
        List<PrefixUsage.Counter> counters = new ArrayList<>();
        stored.forEach((name, row) -> counters.add(new PrefixUsage.Counter(
                name.toStringUtf8(),
                row.getObjects(),
                row.getBytes(),
                row.getVersions(),
                row.getOlderBytes(),
                row.getUploadBytes())));
        return new PrefixUsage(bucket, rule, prefix.isCounted(), counters, omitted);
    }

    private Query.BucketSpace bucket(BucketId id) {
        BucketRow bucket = BucketRows.indexed(rows, id);
        return new Query.BucketSpace(
                new BucketName(bucket.getName()),
                bucket.getOwner(),
                bucket.getObjects(),
                ifCounted(bucket.getBytes()),
                bucket.getVersions(),
                ifCounted(bucket.getOlderBytes()),
                bucket.getUploads(),
                ifCounted(bucket.getUploadBytes()),
                ValueCodec.decode(bucket.getQuota()));
    }
}
