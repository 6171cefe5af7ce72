package flare.data.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class SerialExecutorTest {

    private final Queue<Runnable> borrowings = new ArrayDeque<>();
    private final SerialExecutor lane = new SerialExecutor(borrowings::add);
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
    void yieldsItsThreadPeriodically() {
        for (int i = 0; i <= SerialExecutor.TASKS_PER_BATCH; i++) {
            lane.execute(() -> done.add("one"));
        }

        borrowings.remove().run();
        assertThat(done).hasSize(SerialExecutor.TASKS_PER_BATCH);
        borrowings.remove().run();
        assertThat(done).hasSize(SerialExecutor.TASKS_PER_BATCH + 1);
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
        SerialExecutor closed = new SerialExecutor(work -> {
            throw new RejectedExecutionException();
        });
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> closed.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        }
    }
}
