package flare.metadata.peer;

import flare.metadata.ChangeSignal;
import flare.metadata.raft.RatisNode;
import flare.metadata.rows.StoreMemory;
import java.io.IOException;
import java.time.Clock;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;

/** Starts the metadata of a process that has no disks, and so has one peer in the options' directory. */
public final class OneDirectory {

    private OneDirectory() {}

    public static RaftMetadata start(
            ActorSystem<?> system, RaftMetadata.Options options, Clock clock, Consumer<Throwable> onFailure)
            throws IOException {
        return RaftMetadata.start(
                system, options, RaftMetadata.Disks.NONE, clock, new ChangeSignal(System::nanoTime), onFailure);
    }

    static RaftMetadata start(
            ActorSystem<?> system,
            RaftMetadata.Options options,
            RatisNode.Replicated replicated,
            Consumer<Throwable> onFailure)
            throws IOException {
        return RaftMetadata.start(
                system, options, RaftMetadata.Disks.NONE, replicated, new StoreMemory.SharedCache(1), onFailure);
    }
}
