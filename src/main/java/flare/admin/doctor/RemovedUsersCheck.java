package flare.admin.doctor;

import flare.auth.policy.Policy;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.user.UserName;
import flare.util.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds bucket policies that name a removed user of an identity provider. The name of a user who was removed below
 * feature level 12 is not reserved, so another person could log in under that name.
 */
public final class RemovedUsersCheck implements Check {

    private static final int PAGE_SIZE = 100;

    private final Metadata metadata;
    private final Set<String> providers;

    public RemovedUsersCheck(Metadata metadata, Set<String> providers) {
        this.metadata = metadata;
        this.providers = Set.copyOf(providers);
    }

    @Override
    public String name() {
        return "removed users";
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        return scan("", new ArrayList<>()).thenApply(Finding::limit);
    }

    private CompletionStage<List<Finding>> scan(String after, List<Finding> found) {
        return metadata.read(new Query.ListBuckets(Set.of(), "", after, PAGE_SIZE))
                .thenCompose(page -> Stages.inParallel(page.buckets(), bucket -> check(bucket.name()))
                        .thenCompose(ofBuckets -> {
                            ofBuckets.forEach(found::addAll);
                            return page.next().isEmpty()
                                    ? CompletableFuture.completedStage(found)
                                    : scan(page.next().get(), found);
                        }));
    }

    private CompletionStage<List<Finding>> check(BucketName bucket) {
        return metadata.read(new Query.GetBucket(bucket)).thenCompose(info -> {
            List<UserName> named = info.flatMap(found -> found.document(DocumentKind.POLICY)).stream()
                    .flatMap(json -> Policy.ofBucket(json, bucket).userNames().stream())
                    .filter(user -> providers.stream().anyMatch(provider -> user.endsWith("@" + provider)))
                    .map(UserName::new)
                    .toList();
            if (named.isEmpty()) {
                return CompletableFuture.completedStage(List.of());
            }
            return metadata.read(new Query.FindUserNames(Set.copyOf(named)))
                    .thenApply(existing -> named.stream()
                            .filter(user -> !existing.contains(user))
                            .map(user -> warning(bucket, user))
                            .toList());
        });
    }

    private Finding warning(BucketName bucket, UserName user) {
        return Finding.warn(
                name(),
                "bucket " + bucket,
                "the policy names the removed user " + user + ", and would apply to a new user with that name",
                "Remove the user from the bucket policy");
    }
}
