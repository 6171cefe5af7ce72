package flare.util;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class BoundedExecutorTest {

    private final Queue<Runnable> borrowings = new ArrayDeque<>();
    private final BoundedExecutor lane = new BoundedExecutor(1, borrowings::add);
    private final List<String> done = new ArrayList<>();

    @Test
    void runsQueuedTasksInOrderOnOneThread() {
        lane.execute(() -> done.add("a"));
        lane.execute(() -> done.add("b"));
        assertThat(borrowings).hasSize(1);
        borrowings.remove().run();

        lane.execute(() -> done.add("c"));
        borrowings.remove().run();

        assertThat(done).containsExactly("a", "b", "c");
    }

    @Test
    void borrowsNoMoreThreadsThanItsLimit() {
        BoundedExecutor pair = new BoundedExecutor(2, borrowings::add);
        pair.execute(() -> done.add("a"));
        pair.execute(() -> done.add("b"));
        pair.execute(() -> done.add("c"));
        assertThat(pair.isFull()).as("before the threads have started").isFalse();
        assertThat(borrowings).hasSize(2);

        pair.shutdown();
        assertThatThrownBy(() -> pair.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        borrowings.remove().run();
        assertThat(done).containsExactly("a", "b", "c");
        assertThat(pair.isTerminated()).isFalse();
        borrowings.remove().run();
        assertThat(pair.isTerminated()).isTrue();
    }

    @Test
    void interruptsItsOwnTaskButNotTheNextUserOfTheThread() {
        lane.execute(() -> {
            assertThat(lane.shutdownNow()).hasSize(1);
            done.add("interrupted: " + Thread.currentThread().isInterrupted());
        });
        lane.execute(() -> done.add("dropped"));

        borrowings.remove().run();

        assertThat(Thread.interrupted()).isFalse();
        assertThat(done).containsExactly("interrupted: true");
    }

    @Test
    void needsOnlyOneThreadIfNoMoreCanStart() {
        BoundedExecutor pair = new BoundedExecutor(2, work -> {
            if (!borrowings.isEmpty()) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            borrowings.add(work);
        });
        pair.execute(() -> done.add("a"));
        pair.execute(() -> done.add("b"));

        borrowings.remove().run();

        assertThat(done).containsExactly("a", "b");
    }

    @Test
    void yieldsItsThreadPeriodically() {
        for (int i = 0; i <= BoundedExecutor.TASKS_PER_BATCH; i++) {
            lane.execute(() -> done.add("one"));
        }

        borrowings.remove().run();
        assertThat(done).hasSize(BoundedExecutor.TASKS_PER_BATCH);
        borrowings.remove().run();
        assertThat(done).hasSize(BoundedExecutor.TASKS_PER_BATCH + 1);
    }

    @Test
    void defersNestedTasksAndRunsOthersImmediately() {
        lane.execute(() -> lane.deferOrRun(() -> done.add("brought")));
        lane.execute(() -> done.add("waited"));
        lane.deferOrRun(() -> done.add("before"));

        borrowings.remove().run();
        lane.deferOrRun(() -> done.add("after"));

        assertThat(done).containsExactly("before", "waited", "brought", "after");
        assertThat(borrowings).isEmpty();
    }

    @Test
    void reportsAFailedTaskAndContinues() throws InterruptedException {
        lane.execute(() -> {
            throw new IllegalStateException("failed");
        });
        lane.execute(() -> done.add("next"));
        Thread thread = new Thread(borrowings.remove());
        thread.setUncaughtExceptionHandler((of, failure) -> done.add(String.valueOf(failure.getMessage())));

        thread.start();
        thread.join();

        assertThat(done).containsExactly("failed", "next");
    }

    @Test
    void rejectsEveryTaskOnceThePoolIsShutDown() {
        BoundedExecutor closed = new BoundedExecutor(1, work -> {
            throw new RejectedExecutionException();
        });
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> closed.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        }
    }
}
