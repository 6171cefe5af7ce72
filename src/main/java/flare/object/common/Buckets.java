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
 * Bucket names to internal ids and what a write must know, remembered. A remembered id is only ever used in queries and commands, which refuse it
 * with NO_SUCH_BUCKET when the bucket is gone (I5); then the name is looked up again, once, and everything done with the
 * old id is done anew; so it is where the bucket's objects are to be encrypted by now. What can't be done anew, since a body is gone by then, begins with {@link #current}.
 */
public final class Buckets {

    private static final int MAX_REMEMBERED = 10_000;

    private final Metadata metadata;
    private final Map<BucketName, WriteTarget> known = new ConcurrentHashMap<>();

    public Buckets(Metadata metadata) {
        this.metadata = metadata;
    }

    /** Runs {@code act} with the bucket's id; a second time if the id turns out to be an old one. */
    public <R> CompletionStage<R> with(BucketRef bucket, Function<BucketId, CompletionStage<R>> act) {
        return with(bucket, false, target -> act.apply(target.id()));
    }

    /** The same for a write. A bucket that encrypted is looked up again: no refusal would tell that it no longer does. */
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
        return act.apply(remembered)
                .handle((result, failure) -> {
                    if (!Failures.is(Fault.NO_SUCH_BUCKET, failure) && !Failures.is(Fault.ENCRYPTION_WANTED, failure)) {
                        return failure == null
                                ? CompletableFuture.completedFuture(result)
                                : CompletableFuture.<R>failedFuture(failure);
                    }
                    known.remove(name, remembered);
                    return lookUp(name).thenCompose(act).toCompletableFuture();
                })
                .thenCompose(Function.identity());
    }

    /** The bucket that was authorised, or else the one that has the name now. */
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
                    () -> new FlareException(Fault.NO_SUCH_BUCKET, "there is no bucket '" + name + "'")
                            .with("BucketName", name));
            if (known.size() >= MAX_REMEMBERED) {
                known.clear();
            }
            known.put(name, target);
            return target;
        });
    }
}
