package flare.util;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Runs an asynchronous action for each item of a collection. The results have the order of the items. */
public final class Stages {

    private Stages() {}

    /** Waits for all stages, even if one of them fails. */
    public static <R> CompletableFuture<List<R>> all(Collection<? extends CompletionStage<R>> stages) {
        List<CompletableFuture<R>> futures =
                stages.stream().map(CompletionStage::toCompletableFuture).toList();
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** Starts the action for all items at once, and waits for all of them. */
    public static <T, R> CompletableFuture<List<R>> inParallel(
            Collection<T> items, Function<T, CompletionStage<R>> action) {
        return all(items.stream().map(action).toList());
    }

    /** Runs the action for one item after another, and stops at the first failure. */
    public static <T, R> CompletionStage<List<R>> inSequence(
            Collection<T> items, Function<T, CompletionStage<R>> action) {
        CompletionStage<List<R>> results = CompletableFuture.completedFuture(new ArrayList<>());
        for (T item : items) {
            results = results.thenCompose(list -> action.apply(item).thenApply(result -> {
                list.add(result);
                return list;
            }));
        }
        return results;
    }
}
