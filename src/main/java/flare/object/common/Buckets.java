package flare.object.common;

import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.Query.WriteTarget;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.BucketRef;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Caches the id and default encryption of buckets by name.
 *
 * <p>A stale entry is harmless, because metadata queries and commands fail if the bucket id no longer exists or if the
 * bucket now requires encryption (see invariant I5 in invariants.md). This class then looks up the name again and
 * retries the action once. An action that consumes a request body cannot be retried, and must use {@link #current}.
 */
public final class Buckets {

    private static final int MAX_CACHED = 10_000;

    private final Metadata metadata;
    private final Map<BucketName, WriteTarget> cache = new ConcurrentHashMap<>();

    public Buckets(Metadata metadata) {
        this.metadata = metadata;
    }

    /** Runs an action with the bucket's id, and retries it once if the cached id is stale. */
    public <R> CompletionStage<R> with(BucketRef bucket, Function<BucketId, CompletionStage<R>> action) {
        return with(bucket, false, target -> action.apply(target.id()));
    }

    /**
     * Like {@link #with}, but for writes. Bypasses the cache if the cached entry has default encryption enabled. If
     * that setting were stale, the write would still succeed, so the stale entry would never be detected.
     */
    public <R> CompletionStage<R> withTarget(BucketRef bucket, Function<WriteTarget, CompletionStage<R>> action) {
        return with(bucket, true, action);
    }

    private <R> CompletionStage<R> with(
            BucketRef bucket, boolean writes, Function<WriteTarget, CompletionStage<R>> action) {
        if (bucket.authorized().isPresent()) {
            return action.apply(target(bucket.authorized().get()));
        }
        BucketName name = bucket.name();
        WriteTarget cached = cache.get(name);
        if (cached == null || (writes && cached.encryption().isPresent())) {
            return lookUp(name).thenCompose(action);
        }
        return action.apply(cached).exceptionallyCompose(failure -> {
            if (!FlareException.hasFault(failure, Fault.NO_SUCH_BUCKET)
                    && !FlareException.hasFault(failure, Fault.ENCRYPTION_WANTED)) {
                return CompletableFuture.failedFuture(failure);
            }
            cache.remove(name, cached);
            return lookUp(name).thenCompose(action);
        });
    }

    /** Returns the bucket that the request was authorized for, if any, or else looks it up without using the cache. */
    public CompletionStage<WriteTarget> current(BucketRef bucket) {
        return bucket.authorized()
                .<CompletionStage<WriteTarget>>map(authorized -> CompletableFuture.completedFuture(target(authorized)))
                .orElseGet(() -> lookUp(bucket.name()));
    }

    private static WriteTarget target(BucketInfo authorized) {
        return new WriteTarget(
                authorized.id(), Optional.ofNullable(authorized.documents().get(DocumentKind.ENCRYPTION)));
    }

    private CompletionStage<WriteTarget> lookUp(BucketName name) {
        return metadata.read(new Query.FindWriteTarget(name)).thenApply(found -> {
            WriteTarget target = found.orElseThrow(
                    () -> new FlareException(Fault.NO_SUCH_BUCKET, "Bucket '" + name + "' does not exist")
                            .with("BucketName", name));
            if (cache.size() >= MAX_CACHED) {
                cache.clear();
            }
            cache.put(name, target);
            return target;
        });
    }
}
