package flare.metadata.peer;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import flare.config.RaftSettings;
import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.metadata.raft.CommandLog;
import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Runs a {@link MetadataActor} on a log whose responses the test controls. */
abstract class MetadataActorFixture {

    static final long SESSION = 7;
    static final int MAX_PENDING = 20;
    static final int MAX_COMMANDS = 8;
    static final int MAX_ENTRY_BYTES = 64 << 10;

    private static ActorTestKit kit;

    final ScriptedLog log = new ScriptedLog();
    final AtomicLong session = new AtomicLong(SESSION);

    @BeforeAll
    static void startActors() {
        kit = ActorTestKit.create();
    }

    @AfterAll
    static void stopActors() {
        kit.shutdownTestKit();
    }

    ActorRef<MetadataActor.Message> actor(CommandLog commandLog) {
        return actor(commandLog, 1);
    }

    ActorRef<MetadataActor.Message> actor(CommandLog commandLog, int pipelineThreshold) {
        return kit.spawn(MetadataActor.create(settings(), pipelineThreshold, commandLog, session::get));
    }

    static CompletableFuture<Object> submit(ActorRef<MetadataActor.Message> actor, int number) {
        return tell(actor, new Command.CreateBucket(LedgerState.name(number)));
    }

    static void queue(ActorRef<MetadataActor.Message> actor, int number) {
        send(actor, new Command.CreateBucket(LedgerState.name(number)));
    }

    static void send(ActorRef<MetadataActor.Message> actor, Command<?> command) {
        var _ = tell(actor, command);
    }

    static CompletableFuture<Object> tell(ActorRef<MetadataActor.Message> actor, Command<?> command) {
        return tell(actor, command, Metadata.NO_LIMIT);
    }

    static CompletableFuture<Object> tell(ActorRef<MetadataActor.Message> actor, Command<?> command, Duration limit) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        actor.tell(MetadataActor.Submit.within(limit, command, result));
        return result;
    }

    static Fault fault(CompletableFuture<Object> result) {
        try {
            throw new AssertionError("answered " + result.get(10, SECONDS));
        } catch (ExecutionException e) {
            assertThat(e.getCause()).isInstanceOf(FlareException.class);
            return e.getCause() instanceof FlareException refusal ? refusal.fault() : Fault.INTERNAL;
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    private static RaftSettings settings() {
        return new RaftSettings(
                0,
                Optional.empty(),
                List.of(),
                false,
                false,
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                Duration.ofSeconds(5),
                Duration.ofSeconds(60),
                MAX_PENDING,
                MAX_COMMANDS,
                new ByteSize(MAX_ENTRY_BYTES),
                2,
                1000,
                ByteSize.mebibytes(1),
                ByteSize.mebibytes(1),
                0.05,
                ByteSize.mebibytes(8),
                ByteSize.mebibytes(8),
                ByteSize.mebibytes(8192));
    }
}
