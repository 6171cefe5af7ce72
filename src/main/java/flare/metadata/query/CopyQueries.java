package flare.metadata.query;

import flare.metadata.Command;
import flare.metadata.CopyStatus;
import flare.metadata.HandlerTable;
import flare.metadata.Query;
import flare.metadata.codec.CodingCodec;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.CopyRecords;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.rows.StripeRows;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.ChunkRow;
import flare.metadata.wire.CopyRow;
import flare.metadata.wire.RepairRow;
import flare.metadata.wire.SessionRow;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** Runs queries about chunks and their copies on one snapshot. The cost of each is proportional to its result. */
final class CopyQueries {

    static final HandlerTable<CopyQueries> HANDLERS = new HandlerTable<CopyQueries>()
            .onQuery(Query.ListChunks.class, CopyQueries::readableChunks)
            .onQuery(Query.ScanChunks.class, CopyQueries::scan)
            .onQuery(Query.GetStripe.class, CopyQueries::stripe)
            .onQuery(Query.ListDeadBlobs.class, (queries, query) -> queries.dead(query.limit(), blob -> true))
            .onQuery(Query.FindDeadBlobs.class, CopyQueries::findDead)
            .onQuery(Query.ListFreed.class, CopyQueries::freed)
            .onQuery(Query.FindFreed.class, CopyQueries::findFreed)
            .onQuery(Query.ListPending.class, CopyQueries::pending)
            .onQuery(Query.ListRepairs.class, CopyQueries::repairs)
            .onQuery(Query.FindUnderReplicated.class, CopyQueries::underReplicated)
            .onQuery(Query.ExplainCopies.class, CopyQueries::explain);

    private final RowReader rows;

    CopyQueries(RowReader rows) {
        this.rows = rows;
    }

    static void checkLimit(int limit) {
        if (limit < 1) {
            throw new FlareException(Fault.INVALID_ARGUMENT, "Invalid limit " + limit + "; it must be at least 1");
        }
    }

    List<ChunkRecord> chunks(BlobId blob, int fromOrdinal, int limit) {
        return page(Keys.chunk(blob, fromOrdinal), Keys.prefixEnd(Keys.blob(blob)), limit, CopyQueries::readable);
    }

    private List<ChunkRecord> readableChunks(Query.ListChunks list) {
        checkLimit(list.limit());
        return chunks(list.blob(), list.fromOrdinal(), list.limit());
    }

    /**
     * Returns a chunk's record, including the FREED copies that a pinned read may still use. A read of a large object
     * fetches its chunks page by page, and the blob may be deleted in the meantime.
     */
    private static ChunkRecord readable(ChunkId id, ChunkRow row) {
        ChunkRecord chunk = StripeRows.record(id, row);
        return row.getNodesCount() == 0 ? chunk.withNodes(ValueCodec.nodes(row.getFreedNodesList())) : chunk;
    }

    private List<ChunkRecord> scan(Query.ScanChunks scan) {
        checkLimit(scan.limit());
        byte[] from = scan.after().map(Keys::chunk).map(Keys::after).orElse(Keys.FIRST);
        return page(from, Keys.LAST, scan.limit(), StripeRows::record);
    }

    /** Reads up to {@code limit} chunks, and then extends the page at both ends to whole stripes. */
    private List<ChunkRecord> page(
            byte[] from, byte[] to, int limit, BiFunction<ChunkId, ChunkRow, ChunkRecord> decode) {
        List<ChunkRecord> chunks = new ArrayList<>();
        try (RowScan scan = rows.scan(Family.CHUNK, from, to)) {
            while ((chunks.size() < limit || StripeRows.continuesAfter(chunks.getLast())) && scan.next()) {
                chunks.add(decode.apply(Keys.chunkOf(scan.key()), chunk(scan.value())));
            }
        }
        if (!chunks.isEmpty() && chunks.get(0).shard().isPresent()) {
            ChunkId first = chunks.get(0).id();
            int start = chunks.get(0).shard().orElseThrow().coding().firstOrdinal(first.ordinal());
            for (int ordinal = first.ordinal() - 1; ordinal >= start; ordinal--) {
                ChunkId id = new ChunkId(first.blob(), ordinal);
                byte[] row = rows.get(Family.CHUNK, Keys.chunk(id));
                if (row != null) {
                    chunks.add(0, decode.apply(id, chunk(row)));
                }
            }
        }
        return chunks;
    }

    private Optional<Stripe> stripe(Query.GetStripe get) {
        BlobRow blob = rows.read(Family.BLOB, Keys.blob(get.shard().blob()), BlobRow.parser());
        if (blob == null
                || !blob.hasCoding()
                || blob.getReferences() == 0
                || get.shard().ordinal() >= blob.getChunks()) {
            return Optional.empty();
        }
        return Optional.of(StripeRows.read(rows, get.shard(), CodingCodec.decode(blob.getCoding())));
    }

    private static ChunkRow chunk(byte[] row) {
        return EntryBatch.parse(Family.CHUNK, row, ChunkRow.parser());
    }

    private List<BlobId> findDead(Query.FindDeadBlobs find) {
        return dead(find.limit(), blob -> isReplaced(blob) == find.replaced());
    }

    /** Returns true for a dead blob that recoding has replaced, and that reclaim has not begun to free. */
    private boolean isReplaced(BlobId id) {
        byte[] key = Keys.blob(id);
        BlobRow blob = rows.get(Family.DEAD, key) == null ? null : rows.read(Family.BLOB, key, BlobRow.parser());
        return blob != null && blob.hasSuccessor();
    }

    private List<BlobId> dead(int limit, Predicate<BlobId> filter) {
        checkLimit(limit);
        List<BlobId> dead = new ArrayList<>();
        try (RowScan scan = rows.scan(Family.DEAD, Keys.FIRST, Keys.LAST)) {
            while (dead.size() < limit && scan.next()) {
                BlobId blob = Keys.blobOf(scan.key());
                if (filter.test(blob)) {
                    dead.add(blob);
                }
            }
        }
        return dead;
    }

    private List<Command.FreedCopy> freed(Query.ListFreed list) {
        checkLimit(list.limit());
        byte[] from = list.after()
                .map(chunk -> Keys.after(Keys.copy(list.node(), chunk)))
                .orElse(Keys.node(list.node()));
        byte[] to = Keys.prefixEnd(Keys.node(list.node()));
        return rows.list(
                Family.FREED,
                from,
                to,
                list.limit(),
                scan -> new Command.FreedCopy(
                        list.node(), Keys.chunkOfCopy(scan.key()), index(scan.value(), Family.FREED)));
    }

    private Optional<Command.FreedCopy> findFreed(Query.FindFreed find) {
        return Optional.ofNullable(rows.get(Family.FREED, Keys.copy(find.node(), find.chunk())))
                .map(row -> new Command.FreedCopy(find.node(), find.chunk(), index(row, Family.FREED)));
    }

    private static long index(byte[] row, Family family) {
        return EntryBatch.parse(family, row, CopyRow.parser()).getIndex();
    }

    private List<Query.PendingCopy> pending(Query.ListPending list) {
        checkLimit(list.limit());
        List<Query.PendingCopy> pending = new ArrayList<>();
        try (RowScan scan = rows.scan(Family.PENDING, Keys.node(list.from()), Keys.LAST)) {
            while (pending.size() < list.limit() && scan.next()) {
                NodeId node = Keys.nodeOf(scan.key());
                pending.add(
                        new Query.PendingCopy(node, Keys.chunkOfCopy(scan.key()), index(scan.value(), Family.PENDING)));
            }
        }
        return pending;
    }

    private List<Query.RepairItem> repairs(Query.ListRepairs list) {
        checkLimit(list.limit());
        byte[] from = list.after()
                .map(item -> Keys.after(Keys.repair(item.rank(), item.chunk().id())))
                .orElse(Keys.FIRST);
        List<Query.RepairItem> repairs = new ArrayList<>();
        try (RowScan scan = rows.scan(Family.REPAIR, from, Keys.LAST)) {
            while (repairs.size() < list.limit() && scan.next()) {
                byte[] key = Arrays.copyOfRange(scan.key(), 4, scan.key().length);
                ChunkId id = Keys.chunkOf(key);
                byte[] row = rows.get(Family.CHUNK, key);
                if (row != null) {
                    int wanted = isReferenced(id.blob())
                            ? EntryBatch.parse(Family.REPAIR, scan.value(), RepairRow.parser())
                                    .getWantedCopies()
                            : 0;
                    repairs.add(new Query.RepairItem(
                            StripeRows.record(id, chunk(row)), wanted, Keys.rankOfRepair(scan.key())));
                }
            }
        }
        return repairs;
    }

    private List<ChunkId> underReplicated(Query.FindUnderReplicated find) {
        return find.chunks().stream().filter(this::isUnderReplicated).toList();
    }

    private boolean isUnderReplicated(ChunkId id) {
        BlobRow blob = rows.read(Family.BLOB, Keys.blob(id.blob()), BlobRow.parser());
        if (blob == null || blob.getReferences() == 0) {
            return false;
        }
        ChunkRow chunk = rows.read(Family.CHUNK, Keys.chunk(id), ChunkRow.parser());
        return chunk != null && chunk.getNodesCount() < (chunk.hasShard() ? 1 : blob.getWantedCopies());
    }

    private boolean isReferenced(ChunkId chunk) {
        return rows.get(Family.CHUNK, Keys.chunk(chunk)) != null && isReferenced(chunk.blob());
    }

    private boolean isReferenced(BlobId blob) {
        BlobRow row = rows.read(Family.BLOB, Keys.blob(blob), BlobRow.parser());
        return row != null && row.getReferences() > 0;
    }

    private List<CopyStatus> explain(Query.ExplainCopies explain) {
        Map<Long, Optional<SessionRow>> sessions = new HashMap<>();
        List<CopyStatus> statuses = new ArrayList<>(explain.chunks().size());
        for (ChunkId chunk : explain.chunks()) {
            Optional<SessionRow> session = sessions.computeIfAbsent(chunk.blob().session(), this::session);
            CopyStatus status = CopyRecords.status(rows, session.orElse(null), explain.node(), chunk);
            if (status == CopyStatus.LOCATED && isReplaced(chunk.blob())) {
                // A backup records such copies, which are deleted right after it. Their absence is not a loss.
                status = CopyStatus.FREED;
            }
            statuses.add(status == CopyStatus.ORPHAN && isReferenced(chunk) ? CopyStatus.UNLOCATED : status);
        }
        return statuses;
    }

    private Optional<SessionRow> session(long id) {
        return Optional.ofNullable(rows.read(Family.SESSION, Keys.number(id), SessionRow.parser()));
    }
}
