package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.HandlerTable;
import flare.metadata.rows.BucketPrefixes;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowScan;
import flare.metadata.rows.SpaceTally;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.ObjectRow;
import flare.metadata.wire.PartRow;
import flare.metadata.wire.UploadIdRow;
import flare.model.BucketId;
import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** Adds the rows that are older than space accounting, or than a declared prefix, to the {@link SpaceTally} totals. */
final class SpaceCommands {

    static final HandlerTable<SpaceCommands> HANDLERS =
            new HandlerTable<SpaceCommands>().on(Command.CountSpace.class, SpaceCommands::count);

    private final ApplyContext entry;
    private final EntryBatch batch;
    private final References references;

    SpaceCommands(ApplyContext entry, References references) {
        this.entry = entry;
        this.batch = entry.batch();
        this.references = references;
    }

    boolean count(Command.CountSpace count) {
        entry.requireTerm(count.term());
        int remaining = count.limit();
        while (remaining > 0 && !SpaceTally.isComplete(batch.counters())) {
            remaining -= countPage(remaining);
        }
        if (!SpaceTally.isComplete(batch.counters())) {
            return true;
        }
        int limit = remaining;
        BucketPrefixes.firstUncounted(batch)
                .ifPresent(bucket -> batch.prefixes(bucket).count(batch, limit));
        return BucketPrefixes.firstUncounted(batch).isPresent();
    }

    /** Counts up to {@code limit} rows of the current column family, and returns the number of rows counted. */
    private int countPage(int limit) {
        CountersRow.Builder counters = batch.counters();
        int phase = Math.max(1, counters.getSpacePhase());
        Family family = SpaceTally.SCAN_ORDER.get(phase - 1);
        byte[] position = counters.getSpacePosition().toByteArray();
        int rows = 0;
        try (RowScan scan = batch.scan(family, position.length == 0 ? Keys.FIRST : Keys.after(position), Keys.LAST)) {
            while (rows < limit && scan.next()) {
                position = scan.key();
                add(family, position, scan.value());
                rows++;
            }
        }
        boolean more = rows == limit;
        counters.setSpacePhase(more ? phase : phase + 1)
                .setSpacePosition(more ? ByteString.copyFrom(position) : ByteString.EMPTY);
        return rows;
    }

    private void add(Family family, byte[] key, byte[] row) {
        SpaceTally space = batch.space();
        switch (family) {
            case EXTENTS -> references.recount(EntryBatch.parse(family, row, ExtentsRow.parser()), true);
            case PART -> {
                PartRow part = EntryBatch.parse(family, row, PartRow.parser());
                references.recount(part.getExtents(), true);
                space.addPart(bucketOfUpload(key), part.getInfo().getSize());
            }
            case BLOB -> space.add(EntryBatch.parse(family, row, BlobRow.parser()), 1);
            case OBJECT ->
                space.addObject(
                        bucket(key),
                        EntryBatch.parse(family, row, ObjectRow.parser()).getSize());
            case VERSION ->
                space.addOlder(
                        bucket(key),
                        EntryBatch.parse(family, row, ObjectRow.parser()).getSize());
            default -> throw new AssertionError(family);
        }
    }

    private BucketRow.Builder bucket(byte[] key) {
        long id = ByteBuffer.wrap(key).getLong();
        BucketRow.Builder bucket = batch.bucket(new BucketId(id));
        if (bucket == null) {
            throw new IllegalStateException("A version belongs to bucket " + id + ", which has no row");
        }
        return bucket;
    }

    private BucketRow.@Nullable Builder bucketOfUpload(byte[] key) {
        byte[] upload =
                batch.get(Family.UPLOAD_ID, Keys.number(ByteBuffer.wrap(key).getLong()));
        return upload == null
                ? null
                : batch.bucket(new BucketId(EntryBatch.parse(Family.UPLOAD_ID, upload, UploadIdRow.parser())
                        .getBucket()));
    }
}
