package flare.metadata.rows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.metadata.codec.ValueCodec;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.DeletedBucketRow;
import flare.metadata.wire.InheritedDocumentRow;
import flare.model.BucketId;
import flare.model.BucketInfo.DocumentKind;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Carries a deleted bucket's settings over to the bucket that is recovered from its history. Grants are left out: an intruder
 * may have added them before the deletion, and the users that they name may have been replaced since.
 */
public record BucketRecovery(EntryBatch batch) {

    private static final List<DocumentKind> KINDS = List.of(
            DocumentKind.POLICY,
            DocumentKind.TAGGING,
            DocumentKind.CORS,
            DocumentKind.WEBSITE,
            DocumentKind.REQUEST_PAYMENT);

    public void save(BucketRow.Builder bucket, DeletedBucketRow.Builder deleted) {
        deleted.setVersioning(bucket.getVersioning());
        if (bucket.hasLock()) {
            deleted.setLock(bucket.getLock());
        }
        if (bucket.hasQuota()) {
            deleted.setQuota(bucket.getQuota());
        }
        batch.prefixes(new BucketId(bucket.getId()))
                .rules()
                .forEach(rule -> deleted.addPrefixes(ValueCodec.encode(rule)));
        for (DocumentKind kind : KINDS) {
            Optional.ofNullable(batch.get(Family.DOCUMENT, Keys.document(new BucketId(bucket.getId()), kind.name())))
                    .flatMap(stored -> kind == DocumentKind.POLICY ? keepDenials(stored) : Optional.of(stored))
                    .ifPresent(document -> deleted.addRecoveredDocumentsBuilder()
                            .setKind(kind.name())
                            .setDocument(ByteString.copyFrom(document)));
        }
    }

    /** Call it after the objects are recovered, so that neither the quota nor the default retention applies to them. */
    public void restore(DeletedBucketRow deleted, BucketRow.Builder bucket) {
        bucket.setVersioning(deleted.getVersioning());
        if (deleted.hasLock()) {
            bucket.setLock(deleted.getLock());
        }
        if (deleted.hasQuota()) {
            bucket.setQuota(deleted.getQuota());
        }
        batch.prefixes(new BucketId(bucket.getId()))
                .declare(
                        batch,
                        deleted.getPrefixesList().stream()
                                .map(ValueCodec::decode)
                                .toList());
        Set<String> kinds = new TreeSet<>(bucket.getDocumentsList());
        for (InheritedDocumentRow each : deleted.getRecoveredDocumentsList()) {
            kinds.add(each.getKind());
            batch.put(
                    Family.DOCUMENT,
                    Keys.document(new BucketId(bucket.getId()), each.getKind()),
                    each.getDocument().toByteArray());
        }
        bucket.clearDocuments().addAllDocuments(kinds);
    }

    /** Returns the policy without the statements that allow something, or empty if it has no others. */
    private static Optional<byte[]> keepDenials(byte[] policy) {
        ObjectMapper json = new ObjectMapper();
        try {
            JsonNode document = json.readTree(policy);
            JsonNode all = document.path("Statement");
            List<JsonNode> denials = (all.isArray() ? all.valueStream().toList() : List.of(all))
                    .stream()
                            .filter(statement ->
                                    statement.path("Effect").asText().equals("Deny"))
                            .toList();
            if (denials.isEmpty()) {
                return Optional.empty();
            }
            ((ObjectNode) document).putArray("Statement").addAll(denials);
            return Optional.of(json.writeValueAsBytes(document));
        } catch (IOException invalid) {
            // Such a policy has no statement that could be applied.
            return Optional.empty();
        }
    }
}
