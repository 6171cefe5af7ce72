package flare.admin.http;

import flare.admin.BucketDocuments;
import flare.admin.json.BucketSettings;
import flare.model.BucketName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Stores the documents of one bucket without validating them. */
final class FixedBuckets implements BucketDocuments {

    final Map<String, String> documents = new TreeMap<>();

    @Override
    public CompletionStage<String> readChanges(BucketName bucket, Map<String, String> parameters) {
        throw new UnsupportedOperationException("This fake has no change log");
    }

    @Override
    public CompletionStage<BucketSettings> of(BucketName bucket) {
        return CompletableFuture.completedStage(new BucketSettings(bucket.value(), documents, List.of()));
    }

    @Override
    public CompletionStage<BucketSettings> put(BucketName bucket, String setting, byte[] document) {
        documents.put(setting, new String(document, StandardCharsets.UTF_8));
        return of(bucket);
    }

    @Override
    public CompletionStage<BucketSettings> remove(BucketName bucket, String setting) {
        documents.remove(setting);
        return of(bucket);
    }
}
