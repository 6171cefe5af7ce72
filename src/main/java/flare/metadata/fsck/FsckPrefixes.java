package flare.metadata.fsck;

import flare.metadata.rows.BucketPrefixes;
import flare.metadata.rows.DeclaredPrefix;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.RowReader;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.PrefixCounterRow;
import flare.model.BucketId;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.TextFormat;

/** Checks the counters of declared prefixes. A repair deletes a bucket's counters, and the server counts them again. */
final class FsckPrefixes {

    private final RowReader rows;
    private final FsckFindings findings;
    private long expectedRows;

    FsckPrefixes(RowReader rows, FsckFindings findings) {
        this.rows = rows;
        this.findings = findings;
    }

    void checkBucket(BucketRow bucket) {
        BucketId id = new BucketId(bucket.getId());
        BucketPrefixes prefixes = new BucketPrefixes(rows, id);
        AtomicBoolean repaired = new AtomicBoolean();
        Consumer<EntryBatch> remedy = batch -> {
            if (!repaired.getAndSet(true)) {
                batch.prefixes(id).recount(batch);
            }
        };
        boolean queued = prefixes.isQueued();
        findings.compare(
                "pending prefix counts of bucket " + bucket.getName(),
                queued ? 1 : 0,
                prefixes.isCounted() ? 0 : 1,
                remedy);
        expectedRows += (queued ? 1 : 0) + (prefixes.all().isEmpty() ? 0 : 1);
        for (DeclaredPrefix prefix : prefixes.all()) {
            check(prefix, "prefix " + prefix.rule().pattern() + " of bucket " + bucket.getName(), remedy);
        }
    }

    /** Call it after all buckets, to find the rows that belong to none of them. */
    void checkRowCount() {
        findings.compare("prefix rows", rows.count(Family.PREFIX), expectedRows);
    }

    private void check(DeclaredPrefix prefix, String name, Consumer<EntryBatch> remedy) {
        Map<ByteString, PrefixCounterRow> stored = prefix.storedCounters(Integer.MAX_VALUE);
        expectedRows += stored.size();
        int folders = stored.size() - (stored.containsKey(DeclaredPrefix.SHARED) ? 1 : 0);
        findings.compare("folders of " + name, prefix.folders(), folders, remedy);
        Map<ByteString, PrefixCounterRow.Builder> computed = prefix.computeCounters(stored.keySet());
        stored.putIfAbsent(DeclaredPrefix.SHARED, PrefixCounterRow.getDefaultInstance());
        stored.forEach((folder, recorded) -> {
            PrefixCounterRow counted =
                    computed.getOrDefault(folder, PrefixCounterRow.newBuilder()).build();
            if (!recorded.equals(counted)) {
                findings.problem(
                        "usage of " + (folder.isEmpty() ? "the other folders" : folder.toStringUtf8()) + " in " + name
                                + ": recorded " + describe(recorded) + ", counted " + describe(counted),
                        remedy);
            }
        });
    }

    private static String describe(PrefixCounterRow counter) {
        return "{" + TextFormat.printer().shortDebugString(counter) + "}";
    }
}
