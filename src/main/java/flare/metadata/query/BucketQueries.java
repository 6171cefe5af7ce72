package flare.metadata.query;

import flare.metadata.HandlerTable;
import flare.metadata.Query;
import flare.metadata.codec.LockCodec;
import flare.metadata.rows.BucketRows;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.wire.BucketRow;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Runs queries about buckets on one snapshot. */
final class BucketQueries {

    static final HandlerTable<BucketQueries> HANDLERS = new HandlerTable<BucketQueries>()
            .onQuery(Query.FindBucket.class, (queries, query) -> queries.find(query.name()))
            .onQuery(Query.FindWriteTarget.class, (queries, query) -> queries.writeTarget(query.name()))
            .onQuery(Query.GetBucket.class, (queries, query) -> queries.get(query.name()))
            .onQuery(Query.ListBuckets.class, (queries, query) -> queries.list(query, false))
            .onQuery(
                    Query.ListBucketDocuments.class,
                    (queries, query) ->
                            queries.list(new Query.ListBuckets(Set.of(), "", query.after(), query.limit()), true));

    private final RowReader rows;

    BucketQueries(RowReader rows) {
        this.rows = rows;
    }

    Optional<BucketId> find(BucketName name) {
        byte[] id = rows.get(Family.BUCKET_NAME, Keys.name(name.value()));
        return Optional.ofNullable(id)
                .map(bytes -> new BucketId(ByteBuffer.wrap(bytes).getLong()));
    }

    Optional<Query.WriteTarget> writeTarget(BucketName name) {
        return find(name)
                .map(id -> new Query.WriteTarget(
                        id,
                        Optional.ofNullable(
                                        rows.get(Family.DOCUMENT, Keys.document(id, DocumentKind.ENCRYPTION.name())))
                                .map(Document::new)));
    }

    Optional<BucketInfo> get(BucketName name) {
        return find(name).map(id -> info(BucketRows.indexed(rows, id), true));
    }

    /** Scans the name index for the prefix, and reads a bucket's row only if the bucket is part of the result. */
    Query.BucketPage list(Query.ListBuckets list, boolean withDocuments) {
        CopyQueries.checkLimit(list.limit());
        byte[] prefix = Keys.name(list.prefix());
        byte[] following = Keys.after(Keys.name(list.after()));
        byte[] from = !list.after().isEmpty() && Arrays.compareUnsigned(following, prefix) > 0 ? following : prefix;
        List<BucketInfo> found = new ArrayList<>();
        byte[] to = Keys.prefixEnd(prefix);
        if (Arrays.compareUnsigned(from, to) >= 0) {
            return new Query.BucketPage(found, Optional.empty());
        }
        try (RowScan scan = rows.scan(Family.BUCKET_NAME, from, to)) {
            while (scan.next()) {
                byte[] value = scan.value();
                String owner = new String(value, 8, value.length - 8, StandardCharsets.UTF_8);
                if (!list.owners().isEmpty() && !list.owners().contains(owner)) {
                    continue;
                }
                if (found.size() == list.limit()) {
                    String last = found.getLast().name().value();
                    return new Query.BucketPage(found, Optional.of(last));
                }
                found.add(info(
                        BucketRows.indexed(
                                rows, new BucketId(ByteBuffer.wrap(value).getLong())),
                        withDocuments));
            }
        }
        return new Query.BucketPage(found, Optional.empty());
    }

    private BucketInfo info(BucketRow row, boolean withDocuments) {
        BucketId id = new BucketId(row.getId());
        Map<DocumentKind, Document> documents = new EnumMap<>(DocumentKind.class);
        if (withDocuments) {
            for (String kind : row.getDocumentsList()) {
                byte[] document = rows.get(Family.DOCUMENT, Keys.document(id, kind));
                if (document == null) {
                    throw new IllegalStateException(
                            "The " + kind + " document of bucket " + row.getName() + " is missing");
                }
                documents.put(DocumentKind.valueOf(kind), new Document(document));
            }
        }
        return new BucketInfo(
                id,
                new BucketName(row.getName()),
                row.getOwner(),
                Instant.ofEpochMilli(row.getCreatedMillis()),
                BucketRows.versioning(row),
                documents,
                row.hasLock() ? Optional.of(LockCodec.decode(row.getLock())) : Optional.empty());
    }
}
