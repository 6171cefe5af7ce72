package flare;

import com.typesafe.config.Config;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.MonitorableThreadFactory;
import org.apache.pekko.dispatch.ThreadPoolConfig;
import org.jspecify.annotations.Nullable;

/**
 * The executor for actors and streams: a fork-join pool that also runs externally submitted tasks regularly. In Pekko's
 * own pool, a thread only takes such tasks when its local queue is empty (apache/pekko issue 661). Busy streams could
 * therefore delay timers, new connections and disk completions for many seconds.
 *
 * <p>Pekko instantiates this class because it is configured in {@code flare-pekko.conf}. The pool size comes from the
 * dispatcher's {@code fork-join-executor} settings.
 */
public final class FairPool extends ExecutorServiceConfigurator {

    /** The average number of tasks that a thread runs between checks for external tasks. Local work has priority. */
    private static final int EXTERNAL_TASK_INTERVAL = 4;

    /**
     * A check runs one more external task for each multiple of this number that is waiting, and at most this number
     * more. Otherwise timers can expire faster than they run, and the closed connections that they refer to fill the heap.
     */
    private static final int BACKLOG_BATCH = 64;

    private final int parallelism;

    public FairPool(Config dispatcher, DispatcherPrerequisites prerequisites) {
        super(dispatcher, prerequisites);
        Config size = dispatcher.getConfig("fork-join-executor");
        this.parallelism = ThreadPoolConfig.scaledPoolSize(
                size.getInt("parallelism-min"), size.getDouble("parallelism-factor"), size.getInt("parallelism-max"));
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
        MonitorableThreadFactory pekkoThreads = (MonitorableThreadFactory) threads;
        return () -> new Pool(parallelism, pekkoThreads.withName(pekkoThreads.name() + "-" + id));
    }

    private static final class Pool extends ForkJoinPool {

        Pool(int parallelism, ForkJoinWorkerThreadFactory threads) {
            super(parallelism, threads, null, true);
        }

        @Override
        public void execute(Runnable work) {
            super.execute(new Task(work));
        }
    }

    @SuppressWarnings("serial") // Tasks are never serialized.
    private static final class Task extends ForkJoinTask<@Nullable Void> {

        private final Runnable work;

        Task(Runnable work) {
            this.work = work;
        }

        @Override
        protected boolean exec() {
            run();
            if (ThreadLocalRandom.current().nextInt(EXTERNAL_TASK_INTERVAL) == 0 && runExternalTask()) {
                int more = Math.min(BACKLOG_BATCH, getPool().getQueuedSubmissionCount() / BACKLOG_BATCH);
                while (more > 0 && runExternalTask()) {
                    more--;
                }
            }
            return true;
        }

        /** Returns false if no external task was waiting. */
        private static boolean runExternalTask() {
            ForkJoinTask<?> waiting = pollSubmission();
            if (waiting instanceof Task task) {
                task.run();
            } else if (waiting != null) {
                waiting.quietlyInvoke();
            }
            return waiting != null;
        }

        /**
         * Runs the work and passes any failure to the thread's uncaught exception handler, because nothing joins these
         * tasks. The handler terminates the actor system if the error is fatal.
         */
        private void run() {
            try {
                work.run();
            } catch (Throwable failure) {
                Thread thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
            }
        }

        @Override
        public @Nullable Void getRawResult() {
            return null;
        }

        @Override
        protected void setRawResult(@Nullable Void none) {}
    }
}
