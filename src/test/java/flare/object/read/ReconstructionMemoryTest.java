package flare.object.read;

import static flare.object.ObjectFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.memory.MemoryBudget;
import flare.memory.MemoryBudget.Reservation;
import flare.model.ByteSize;
import flare.object.common.CodingMemory;
import flare.object.common.TransferAdmission;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSystem;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReconstructionMemoryTest {

    private static final long MIB = 1024 * 1024;

    private final ActorSystem system = ActorSystem.create("reconstruction-memory");
    private final CodingMemory coding =
            new TransferAdmission(new MemoryBudget(ByteSize.mebibytes(80)), ByteSize.mebibytes(32)).coding();
    private final ReconstructionMemory queue = new ReconstructionMemory(coding, system, Duration.ofMinutes(1));

    @AfterEach
    void stop() {
        system.terminate();
    }

    @Test
    void servesBegunDownloadsFirstAndSkipsCanceledRequests() {
        Reservation running = await(queue.reserve(12 * MIB, false));
        CompletableFuture<Reservation> fresh = queue.reserve(12 * MIB, false);
        queue.reserve(12 * MIB, true).cancel(false);
        CompletableFuture<Reservation> begun = queue.reserve(12 * MIB, true);

        running.close();
        Reservation second = await(begun);
        assertThat(fresh).isNotDone();
        second.close();
        await(fresh).close();
    }

    @Test
    void onlyNewDownloadsTimeOut() {
        ReconstructionMemory memory = new ReconstructionMemory(coding, system, Duration.ofMillis(30));
        Reservation running = await(memory.reserve(12 * MIB, true));
        CompletableFuture<Reservation> begun = memory.reserve(12 * MIB, true);

        assertThatThrownBy(() -> await(memory.reserve(MIB, false))).hasMessageContaining("did not become available");
        assertThat(begun).isNotDone();
        running.close();
        await(begun).close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void uploadsGetNoMemoryUntilTheWaitingReconstructionStartsOrIsCanceled(boolean canceled) {
        Reservation running = queue.reserve(12 * MIB, false).join();
        assertThat(coding.tryReserveParity(MIB)).isPresent();

        CompletableFuture<Reservation> waiting = queue.reserve(12 * MIB, false);
        assertThat(waiting).isNotDone();
        assertThat(coding.tryReserveParity(MIB)).isEmpty();

        if (canceled) {
            waiting.cancel(false);
        } else {
            running.close();
            waiting.join();
        }
        Awaitility.await().until(() -> coding.tryReserveParity(MIB).isPresent());
    }
}
