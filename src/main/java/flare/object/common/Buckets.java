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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Caches the id and default encryption of buckets by name. A cached id is used only in queries and commands, which
 * reject it with NO_SUCH_BUCKET if the bucket is gone (I5). The name is then looked up again and the action is retried
 * once. The same happens if the bucket now requires encryption. An action that cannot be retried, because it consumes a
 * request body, must use {@link #current} instead.
 */
public final class Buckets {

    private static final int MAX_REMEMBERED = 10_000;

    private final Metadata metadata;
    private final Map<BucketName, WriteTarget> known = new ConcurrentHashMap<>();

    public Buckets(Metadata metadata) {
        this.metadata = metadata;
    }

    /** Runs an action with the bucket's id, and retries it once if the cached id is stale. */
    public <R> CompletionStage<R> with(BucketRef bucket, Function<BucketId, CompletionStage<R>> act) {
        return with(bucket, false, target -> act.apply(target.id()));
    }

    /** Like {@link #with}, for writes. Skips the cache for an encrypting bucket, as no error signals a change there. */
    public <R> CompletionStage<R> withTarget(BucketRef bucket, Function<WriteTarget, CompletionStage<R>> act) {
        return with(bucket, true, act);
    }

    private <R> CompletionStage<R> with(
            BucketRef bucket, boolean writes, Function<WriteTarget, CompletionStage<R>> act) {
        if (bucket.authorized().isPresent()) {
            return act.apply(target(bucket.authorized().get()));
        }
        BucketName name = bucket.name();
        WriteTarget remembered = known.get(name);
        if (remembered == null || (writes && remembered.encrypts())) {
            return lookUp(name).thenCompose(act);
        }
        return act.apply(remembered).exceptionallyCompose(failure -> {
            if (!Failures.is(Fault.NO_SUCH_BUCKET, failure) && !Failures.is(Fault.ENCRYPTION_WANTED, failure)) {
                return CompletableFuture.failedFuture(failure);
            }
            known.remove(name, remembered);
            return lookUp(name).thenCompose(act);
        });
    }

    /** Returns the bucket that was authorized, or else looks up the name without the cache. */
    public CompletionStage<WriteTarget> current(BucketRef bucket) {
        return bucket.authorized()
                .<CompletionStage<WriteTarget>>map(authorised -> CompletableFuture.completedFuture(target(authorised)))
                .orElseGet(() -> lookUp(bucket.name()));
    }

    private static WriteTarget target(BucketInfo authorised) {
        return new WriteTarget(authorised.id(), authorised.documents().containsKey(DocumentKind.ENCRYPTION));
    }

    private CompletionStage<WriteTarget> lookUp(BucketName name) {
        return metadata.read(new Query.FindWriteTarget(name)).thenApply(found -> {
            WriteTarget target = found.orElseThrow(
                    () -> new FlareException(Fault.NO_SUCH_BUCKET, "Bucket '" + name + "' does not exist")
                            .with("BucketName", name));
            if (known.size() >= MAX_REMEMBERED) {
                known.clear();
            }
            known.put(name, target);
            return target;
        });
    }
}
