package flare.util;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class StagesTest {

    private final CompletableFuture<String> first = new CompletableFuture<>();
    private final CompletableFuture<String> second = new CompletableFuture<>();
    private final List<Integer> started = new ArrayList<>();

    private CompletionStage<String> start(int index) {
        started.add(index);
        return index == 0 ? first : second;
    }

    @Test
    void returnsParallelResultsInTheOrderOfTheItems() {
        CompletableFuture<List<String>> all = Stages.inParallel(List.of(0, 1), this::start);
        assertThat(started).containsExactly(0, 1);

        second.complete("b");
        first.complete("a");

        assertThat(all).isCompletedWithValue(List.of("a", "b"));
    }

    @Test
    void waitsForTheOtherParallelActionsAfterAFailure() {
        CompletableFuture<List<String>> all = Stages.inParallel(List.of(0, 1), this::start);

        first.completeExceptionally(new IllegalStateException());
        assertThat(all).isNotDone();
        second.complete("b");

        assertThat(all).isCompletedExceptionally();
    }

    @Test
    void stopsASequenceAtTheFirstFailure() {
        CompletionStage<List<String>> all = Stages.inSequence(List.of(0, 1), this::start);

        first.completeExceptionally(new IllegalStateException());

        assertThat(all).isCompletedExceptionally();
        assertThat(started).containsExactly(0);
    }
}
