package flare.metadata.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.peer.LedgerState;
import flare.model.FlareException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the handling of a failed write or fsync in the Ratis log worker. */
class LogFailureTest {

    @TempDir
    Path directory;

    @Test
    void stopsThePeerWhenTheLogCanNotBeSynced() {
        List<Throwable> failures = new ArrayList<>();
        MetadataStateMachine machine = new MetadataStateMachine(
                new LiveState(directory, LedgerState::open),
                new LogClock(0, Clock.systemUTC(), System::nanoTime),
                new SnapshotPace(Long.MAX_VALUE, Long.MAX_VALUE, System::nanoTime),
                new StateMachineCallbacks() {
                    @Override
                    public boolean isStopping() {
                        return false;
                    }

                    @Override
                    public void changeLogUpdated() {}

                    @Override
                    public void changed() {}

                    @Override
                    public void configurationApplied(LogEntryProto entry) {}

                    @Override
                    public void beforeLogSync() {}

                    @Override
                    public boolean allowsSnapshot() {
                        return true;
                    }

                    @Override
                    public void logRecovered(Path current, long last) {}

                    @Override
                    public void leaderChanged(RaftPeerId leader) {}

                    @Override
                    public void storageReady() {}

                    @Override
                    public void snapshotDue() {}

                    @Override
                    public boolean isFollowerCatchingUp() {
                        return false;
                    }

                    @Override
                    public List<Long> voters() {
                        return List.of();
                    }

                    @Override
                    public CompletableFuture<Message> handleQuery(Message request) {
                        return CompletableFuture.completedFuture(Message.EMPTY);
                    }

                    @Override
                    public void closed() {}

                    @Override
                    public void failed(Throwable cause) {
                        failures.add(cause);
                    }
                });
        CompletableFuture<Void> awaited = machine.applied(7);
        IOException cause = new IOException("Input/output error");

        machine.event().notifyLogFailed(cause, null);

        assertThat(failures).containsExactly(cause);
        assertThatThrownBy(() -> awaited.get(5, SECONDS)).hasCauseInstanceOf(FlareException.class);
        assertThat(machine.applied(0)).isCompletedExceptionally();
    }
}
