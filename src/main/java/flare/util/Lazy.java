package flare.util;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A value that is created when it is first needed. Thread-safe. If the creation throws, the next call tries again. */
public final class Lazy<T> implements Supplier<T> {

    private final Supplier<T> factory;
    private volatile @Nullable T value;

    public Lazy(Supplier<T> factory) {
        this.factory = factory;
    }

    @Override
    public T get() {
        T known = value;
        return known != null ? known : create();
    }

    /** Like {@link #get}, but uses the executor if the value does not exist yet. */
    public CompletableFuture<T> getAsync(Executor executor) {
        T known = value;
        return known != null ? CompletableFuture.completedFuture(known) : CompletableFuture.supplyAsync(this, executor);
    }

    private synchronized T create() {
        T known = value;
        if (known == null) {
            known = factory.get();
            value = known;
        }
        return known;
    }
}
