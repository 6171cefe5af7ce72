package flare.metadata.raft;

import flare.util.BoundedExecutor;
import flare.util.DaemonThreads;
import java.util.concurrent.Executor;

/**
 * Thread pool for metadata queries. It is separate from the blocking dispatcher, because workers that wait there for
 * queries could otherwise occupy all threads and deadlock.
 */
public final class QueryThreads {

    private static final int THREADS = 16;

    private QueryThreads() {}

    /** The threads end by themselves when no query needs them. */
    public static Executor start() {
        return BoundedExecutor.withOwnThreads(THREADS, DaemonThreads.numbered("metadata-query"));
    }
}
