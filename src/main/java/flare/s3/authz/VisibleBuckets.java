package flare.s3.authz;

import flare.auth.policy.AccessRequest;
import flare.auth.policy.Caller;
import flare.auth.policy.PolicyEvaluator;
import flare.auth.policy.PolicyEvaluator.Decision;
import flare.auth.policy.RequestContext;
import flare.metadata.Query.BucketPage;
import flare.model.BucketInfo;
import flare.model.BucketName;
import flare.object.BucketService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The buckets that ListBuckets shows to a caller. Root sees all buckets. Users see the buckets that their own policies
 * allow them to list. With {@code s3:ListAllMyBuckets}, they also see the buckets that they own. A limit
 * applies to both permissions, also for root. A session with roles sees only the buckets that each role sees too.
 *
 * <p>Bucket policies and ACLs are ignored. Evaluating them would require reading them for every bucket, and would show
 * every public bucket to every user.
 */
public final class VisibleBuckets {

    static final VisibleBuckets ALL = new VisibleBuckets(bucket -> true);

    private static final String LIST_BUCKET = "s3:ListBucket";
    private static final int SCAN_PAGE_BUCKETS = 1000;
    /** The maximum number of prefixes to try per bucket, which limits the number of policy evaluations. */
    private static final int MAX_PREFIXES = 32;

    private final Predicate<BucketInfo> visible;

    private VisibleBuckets(Predicate<BucketInfo> visible) {
        this.visible = visible;
    }

    /**
     * Returns empty if the request must be denied.
     *
     * @param listAll the access request for {@code s3:ListAllMyBuckets}
     * @param account maps the stored owner of a bucket to its canonical id
     */
    static Optional<VisibleBuckets> of(AccessRequest listAll, UnaryOperator<String> account) {
        if (!listAll.caller().roles().isEmpty()) {
            List<Optional<VisibleBuckets>> each = listAll.splitByRole().stream()
                    .map(request -> of(request, account))
                    .toList();
            return each.contains(Optional.<VisibleBuckets>empty())
                    ? Optional.empty()
                    : Optional.of(new VisibleBuckets(bucket -> each.stream()
                            .allMatch(one -> one.orElseThrow().visible.test(bucket))));
        }
        boolean allowed = PolicyEvaluator.evaluate(listAll) == Decision.ALLOWED;
        Caller user = listAll.caller();
        if (user.isRoot() && allowed) {
            return Optional.of(ALL);
        }
        if (!allowed
                && (PolicyEvaluator.isExplicitlyDenied(listAll) || !PolicyEvaluator.isEverAllowed(user, LIST_BUCKET))) {
            return Optional.empty();
        }
        return Optional.of(new VisibleBuckets(bucket -> (allowed && user.hasId(bucket.owner()))
                || mayList(user, listAll, bucket, account.apply(bucket.owner()))));
    }

    /** Like {@link #of}, with MinIO's rules. A condition on the owner still limits {@code s3:ListAllMyBuckets}. */
    static CompletionStage<Optional<VisibleBuckets>> asInMinio(
            AccessRequest listAll, UnaryOperator<String> account, BucketService buckets) {
        VisibleBuckets visible = new VisibleBuckets(bucket -> {
            AccessRequest listing = listing(listAll, bucket, account.apply(bucket.owner()));
            return isAllowed(listAll.with(listAll.action(), listAll.resource(), listing.context()))
                    || mayListPrefix(listing, "")
                    || isAllowed(listing.with("s3:GetBucketLocation", listing.resource(), listing.context()));
        });
        if (isAllowed(listAll)) {
            return CompletableFuture.completedFuture(Optional.of(visible));
        }
        return PolicyEvaluator.isExplicitlyDenied(listAll)
                ? CompletableFuture.completedFuture(Optional.empty())
                : visible.list(buckets, "", "", 1)
                        .thenApply(page -> page.buckets().isEmpty() ? Optional.empty() : Optional.of(visible));
    }

    private static boolean isAllowed(AccessRequest request) {
        return PolicyEvaluator.evaluate(request) == Decision.ALLOWED;
    }

    private static AccessRequest listing(AccessRequest listAll, BucketInfo bucket, String account) {
        RequestContext context = listAll.context().toBuilder()
                .put("s3:ResourceAccount", account)
                .put("aws:ResourceAccount", account)
                .build();
        return listAll.with(LIST_BUCKET, AccessRequest.bucketArn(bucket.name().value()), context);
    }

    public VisibleBuckets without(BucketName name) {
        return new VisibleBuckets(visible.and(bucket -> !bucket.name().equals(name)));
    }

    /** Returns up to {@code limit} visible buckets. The next-page marker never reveals a hidden bucket. */
    public CompletionStage<BucketPage> list(BucketService buckets, String prefix, String after, int limit) {
        return scan(buckets, prefix, after, limit, new ArrayList<>());
    }

    private CompletionStage<BucketPage> scan(
            BucketService buckets, String prefix, String after, int limit, List<BucketInfo> found) {
        return buckets.list(Set.of(), prefix, after, SCAN_PAGE_BUCKETS).thenCompose(page -> {
            page.buckets().stream().filter(visible).forEach(found::add);
            if (found.size() > limit) {
                String last = found.get(limit - 1).name().value();
                return CompletableFuture.completedFuture(
                        new BucketPage(List.copyOf(found.subList(0, limit)), Optional.of(last)));
            }
            return page.next().isPresent()
                    ? scan(buckets, prefix, page.next().get(), limit, found)
                    : CompletableFuture.completedFuture(new BucketPage(List.copyOf(found), Optional.empty()));
        });
    }

    /** Returns true if the user may list the bucket's top level or any prefix named in the user's policies. */
    private static boolean mayList(Caller user, AccessRequest listAll, BucketInfo bucket, String account) {
        AccessRequest listing = listing(listAll, bucket, account);
        return mayListPrefix(listing, "")
                || PolicyEvaluator.namedPrefixes(user, listing)
                        .distinct()
                        .limit(MAX_PREFIXES)
                        .anyMatch(prefix -> mayListPrefix(listing, prefix));
    }

    /** Tries both a recursive listing and a listing with a delimiter, because a policy may allow only one of them. */
    private static boolean mayListPrefix(AccessRequest listing, String prefix) {
        RequestContext recursive =
                listing.context().toBuilder().put("s3:prefix", prefix).build();
        RequestContext byFolder = recursive.toBuilder().put("s3:delimiter", "/").build();
        return PolicyEvaluator.evaluate(listing.with(LIST_BUCKET, listing.resource(), recursive)) == Decision.ALLOWED
                || PolicyEvaluator.evaluate(listing.with(LIST_BUCKET, listing.resource(), byFolder))
                        == Decision.ALLOWED;
    }
}
