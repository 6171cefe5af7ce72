package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketInfo.Versioning;
import flare.model.BucketName;
import flare.model.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests bucket documents, owners and paged listing. */
final class BucketRulesTest extends VersionRulesFixture {

    @Test
    void documentsAreStoredLimitedInSizeAndDeletedWithTheBucket() throws Exception {
        Document policy = new Document(bytes("{}"));
        accept(new Command.SetDocument(BUCKET, DocumentKind.POLICY, Optional.of(policy)));
        accept(new Command.SetDocument(BUCKET, DocumentKind.CORS, Optional.of(policy)));
        accept(new Command.SetDocument(BUCKET, DocumentKind.CORS, Optional.empty()));
        BucketInfo bucket =
                state.query(new Query.GetBucket(new BucketName("object"))).orElseThrow();
        assertThat(bucket.documents()).containsExactly(Map.entry(DocumentKind.POLICY, policy));
        assertThat(bucket.versioning()).isEqualTo(Versioning.UNVERSIONED);
        Document huge = new Document(new byte[DocumentKind.POLICY.maxBytes() + 1]);
        reject(Fault.INVALID_ARGUMENT, new Command.SetDocument(BUCKET, DocumentKind.POLICY, Optional.of(huge)));
        accept(new Command.DeleteBucket(BUCKET));
        accept(new Command.CreateBucket(new BucketName("object"), "me"));
        assertThat(state.query(new Query.GetBucket(new BucketName("object")))
                        .orElseThrow()
                        .documents())
                .isEmpty();
    }

    @Test
    void bucketIsCreatedWithItsDocuments() throws Exception {
        Map<DocumentKind, Document> documents = Map.of(
                DocumentKind.OWNERSHIP_CONTROLS, new Document(new byte[] {1}),
                DocumentKind.ACL, new Document(new byte[] {2}));
        Command.CreateBucket create = new Command.CreateBucket(new BucketName("made"), "me", documents);
        BucketId id = accept(create);
        reject(Fault.BUCKET_ALREADY_OWNED, new Command.CreateBucket(create.name(), "me"));
        assertThat(state.query(new Query.GetBucket(create.name())).orElseThrow().documents())
                .isEqualTo(documents);
        Document huge = new Document(new byte[DocumentKind.ACL.maxBytes() + 1]);
        reject(
                Fault.INVALID_ARGUMENT,
                new Command.CreateBucket(new BucketName("huge"), "me", Map.of(DocumentKind.ACL, huge)));
        accept(new Command.DeleteBucket(id));
        accept(new Command.CreateBucket(create.name(), "me"));
        assertThat(state.query(new Query.GetBucket(create.name())).orElseThrow().documents())
                .isEmpty();
    }

    @Test
    void bucketsAreListedByOwnerInPages() throws Exception {
        for (int i = 0; i < 6; i++) {
            accept(new Command.CreateBucket(new BucketName("bucket-" + i), i % 2 == 0 ? "even" : "odd"));
        }
        reject(Fault.BUCKET_ALREADY_OWNED, new Command.CreateBucket(new BucketName("bucket-1"), "odd"));
        reject(Fault.BUCKET_ALREADY_EXISTS, new Command.CreateBucket(new BucketName("bucket-1"), "even"));
        assertThat(names(Set.of("odd"), "", "", 2)).containsExactly("bucket-1", "bucket-3", "bucket-3");
        assertThat(names(Set.of("odd"), "", "bucket-3", 2)).containsExactly("bucket-5", "-");
        assertThat(names(Set.of("odd", ""), "", "", 9)).contains("object").hasSize(5);
        assertThat(names(Set.of(), "bucket-", "object", 9)).containsExactly("-");
        assertThat(names(Set.of(), "bucket-4", "", 9)).containsExactly("bucket-4", "-");
    }

    private List<String> names(Set<String> owners, String prefix, String after, int limit) {
        Query.BucketPage page = state.query(new Query.ListBuckets(owners, prefix, after, limit));
        List<String> names = new ArrayList<>();
        page.buckets().forEach(bucket -> names.add(bucket.name().value()));
        names.add(page.next().orElse("-"));
        return names;
    }
}
