package flare.http.server;

import flare.util.Lazy;
import java.util.function.Supplier;

/** Defers the building of routes to their first request, because the routing DSL loads hundreds of classes. */
public final class LazyRoutes {

    /** The DSL's Scala objects refer to each other, so initializing them on two threads risks a deadlock. */
    private static final Object BUILD_LOCK = new Object();

    private LazyRoutes() {}

    public static <T> Lazy<T> of(Supplier<T> build) {
        return new Lazy<>(() -> {
            synchronized (BUILD_LOCK) {
                return build.get();
            }
        });
    }
}
