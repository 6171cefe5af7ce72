package flare.admin;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.RaftStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ServingCheckTest {

    private final List<String> startupReasons = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private OptionalLong leadingTerm = OptionalLong.empty();
    private long appliedIndex = 7;
    private long nanos;

    @Test
    void waitsForTheStartupAndForCatchingUpOnlyOnce() {
        ServingCheck check = check(Duration.ofSeconds(30));
        assertThat(reasons(check)).containsExactly("this process is starting");

        startupReasons.add("the metadata is still being replicated");
        check.finishStartup();
        assertThat(reasons(check)).contains("the metadata is still being replicated");

        startupReasons.clear();
        assertThat(reasons(check)).isEmpty();

        startupReasons.add("the metadata is still being replicated");
        assertThat(reasons(check)).isEmpty();
    }

    @Test
    void stopsServing30SecondsAfterTheLastEntryEvenIfItRemembersALeader() {
        ServingCheck check = started(Duration.ofSeconds(3));
        pass(20);
        appliedIndex++;
        check.sample();

        pass(30);
        assertThat(reasons(check)).isEmpty();
        pass(1);
        assertThat(reasons(check)).singleElement().asString().contains("no contact with a Raft leader");

        appliedIndex++;
        assertThat(reasons(check)).isEmpty();
    }

    @Test
    void waitsLongerIfSessionsAreRenewedRarely() {
        ServingCheck check = started(Duration.ofMinutes(5));

        pass(300);
        assertThat(reasons(check)).isEmpty();
        pass(1);
        assertThat(reasons(check)).isNotEmpty();
    }

    @Test
    void aLeaderServesWithoutNewEntries() {
        ServingCheck check = started(Duration.ofSeconds(30));
        leadingTerm = OptionalLong.of(1);

        pass(3600);

        assertThat(reasons(check)).isEmpty();
    }

    @Test
    void doesNotServeWhileItsOwnDiskHasFailed() {
        ServingCheck check = started(Duration.ofSeconds(30));

        faults.add("the disk failed");
        assertThat(reasons(check)).containsExactly("the disk failed");

        faults.clear();
        assertThat(reasons(check)).isEmpty();
    }

    private ServingCheck started(Duration sessionTimeout) {
        ServingCheck check = check(sessionTimeout);
        check.finishStartup();
        check.sample();
        return check;
    }

    private ServingCheck check(Duration sessionTimeout) {
        return new ServingCheck(
                () -> new RaftStatus(
                        "a", Optional.of("b"), 1, leadingTerm, appliedIndex, appliedIndex, true, Set.of(), -1),
                () -> startupReasons,
                () -> CompletableFuture.completedStage(faults),
                sessionTimeout,
                () -> nanos);
    }

    private void pass(int seconds) {
        nanos += Duration.ofSeconds(seconds).toNanos();
    }

    private static List<String> reasons(ServingCheck check) {
        return check.notServingReasons().toCompletableFuture().join();
    }
}
