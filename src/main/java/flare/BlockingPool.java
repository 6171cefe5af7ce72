package flare;

import com.typesafe.config.Config;
import flare.util.BoundedExecutor;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.MonitorableThreadFactory;

/**
 * The executor of the dispatcher for blocking calls. Unlike Pekko's own, it has only the threads that it needs.
 *
 * <p>Pekko instantiates this class because it is configured in {@code flare-pekko.conf}.
 */
public final class BlockingPool extends ExecutorServiceConfigurator {

    private final int limit;

    public BlockingPool(Config dispatcher, DispatcherPrerequisites prerequisites) {
        super(dispatcher, prerequisites);
        this.limit = dispatcher.getInt("thread-pool-executor.fixed-pool-size");
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
        MonitorableThreadFactory pekkoThreads = (MonitorableThreadFactory) threads;
        return () -> BoundedExecutor.withOwnThreads(limit, pekkoThreads.withName(pekkoThreads.name() + "-" + id));
    }
}
