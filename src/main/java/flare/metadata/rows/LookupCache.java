package flare.metadata.rows;

import flare.metadata.Query;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.user.UserInfo;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A size-limited cache of the accounts or the buckets that each request of a user looks up. It is part of the state
 * machine: it is suspended while an entry that changes one of its source families is written, and is empty afterwards.
 * A cached result is therefore always the result that the store would return.
 */
public final class LookupCache {

    static final long MAX_BYTES = 4L << 20;

    /** Estimates of the memory for a result, and for each key, trust rule, group and attached policy of an account. */
    private static final int RESULT_BYTES = 2048;

    private static final int ITEM_BYTES = 512;

    private record Generation(Map<Query<?>, Object> results, AtomicLong bytes) {
        Generation() {
            this(new ConcurrentHashMap<>(), new AtomicLong());
        }
    }

    private final Predicate<Query<?>> covers;
    private final Set<Family> sources;

    /** Null while the cache is suspended. */
    private volatile @Nullable Generation current = new Generation();

    private LookupCache(Predicate<Query<?>> covers, Set<Family> sources) {
        this.covers = covers;
        this.sources = sources;
    }

    public static LookupCache ofAccounts() {
        // The policy version is stored elsewhere, but changes only together with a row in IDENTITY.
        return new LookupCache(
                LookupCache::isAccountLookup, EnumSet.of(Family.USER, Family.ACCESS_KEY, Family.IDENTITY));
    }

    /** A bucket's row holds its totals, so each write of an object also empties this cache. */
    public static LookupCache ofBuckets() {
        return new LookupCache(
                Query.GetBucket.class::isInstance, EnumSet.of(Family.BUCKET, Family.BUCKET_NAME, Family.DOCUMENT));
    }

    /** Returns true for the lookup of an account without its shared policies, which reads only a few rows. */
    public static boolean isAccountLookup(Query<?> query) {
        return (query instanceof Query.FindAccessKey key && !key.withPolicies())
                || (query instanceof Query.GetAccount account && !account.withPolicies());
    }

    public boolean isAffectedBy(EntryBatch batch) {
        return !Collections.disjoint(sources, batch.changedFamilies());
    }

    /**
     * Returns the cached result, or runs {@code execute}, which must take a new snapshot. Unknown access keys and
     * buckets are not cached, because anyone can send them.
     */
    @SuppressWarnings("unchecked") // A result is stored only under the query that returned it.
    public <R> R get(Query<R> query, Supplier<R> execute) {
        // Read the generation before the snapshot is taken, so that an outdated result goes to a discarded one.
        Generation generation = current;
        if (generation == null || !covers.test(query)) {
            return execute.get();
        }
        Object cached = generation.results().get(query);
        if (cached != null) {
            return (R) cached;
        }
        R result = execute.get();
        if (result instanceof Optional<?> found && found.isPresent()) {
            long size = found.get() instanceof BucketInfo bucket
                    ? estimateBytes(bucket)
                    : estimateBytes((Query.Account) found.get());
            if (generation.bytes().addAndGet(size) > MAX_BYTES) {
                generation.results().clear();
                generation.bytes().set(size);
            }
            generation.results().put(query, result);
        }
        return result;
    }

    public void suspend() {
        current = null;
    }

    public void resumeEmpty() {
        current = new Generation();
    }

    private static long estimateBytes(BucketInfo bucket) {
        return RESULT_BYTES
                + bucket.documents().values().stream().mapToLong(Document::size).sum();
    }

    private static long estimateBytes(Query.Account account) {
        UserInfo user = account.user();
        int items = user.keys().size()
                + user.trustRules().size()
                + user.groups().size()
                + user.attachedPolicies().size();
        return RESULT_BYTES
                + (long) items * ITEM_BYTES
                + user.policies().values().stream().mapToLong(Document::size).sum()
                + account.keyLimit().map(Document::size).orElse(0)
                + user.trustRules().stream()
                        .mapToLong(rule -> estimateBytes(rule.claims()))
                        .sum()
                + user.origin()
                        .map(origin -> estimateBytes(origin.claims())
                                + origin.groups().stream()
                                        .mapToLong(dn -> ITEM_BYTES + dn.length())
                                        .sum())
                        .orElse(0L);
    }

    private static long estimateBytes(Map<String, String> claims) {
        return claims.entrySet().stream()
                .mapToLong(claim ->
                        2L * (claim.getKey().length() + claim.getValue().length()))
                .sum();
    }
}
