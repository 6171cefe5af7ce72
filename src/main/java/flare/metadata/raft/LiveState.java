package flare.metadata.raft;

import flare.metadata.Unavailable;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.files.Snapshots;
import flare.metadata.state.ReplicatedState;
import flare.metadata.state.ReplicatedState.Position;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the currently open state. When an installed snapshot replaces it, the old state is closed and deleted after its
 * last reader finishes. The state is stored outside the Ratis directory, which a snapshot installation replaces.
 *
 * <p>Each replacement creates a new numbered directory (a generation), and the highest number is current. A directory
 * gets its number only when it is complete and synced.
 */
public final class LiveState implements AutoCloseable {

    /** Opens the state in a directory, creating it if necessary. */
    public interface Opener {
        ReplicatedState open(Path directory) throws IOException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(LiveState.class);
    private static final String PREFIX = "generation-";
    private static final String REMOVED = "removed-";

    private final Path root;
    private final Opener opener;
    private volatile @Nullable Handle current;
    private volatile long nanosPerCommand;

    LiveState(Path root, Opener opener) {
        this.root = root;
        this.opener = opener;
    }

    /** Opens the state on disk. If the snapshot is newer, restores it instead, because the log may have been purged. */
    void open(Snapshots.@Nullable Snapshot snapshot) throws IOException {
        long generation = highest();
        removeAllBut(generation);
        Handle handle = generation == 0 && snapshot != null ? null : openGeneration(Math.max(generation, 1));
        if (handle != null && snapshot != null && behind(handle.state.applied(), snapshot)) {
            LOG.warn(
                    "The metadata state at {} is older than the snapshot at {}. Restoring the snapshot.",
                    handle.state.applied(),
                    snapshot.position());
            handle.retire();
            handle = null;
        }
        if (handle != null) {
            current = handle;
        } else if (snapshot != null) {
            current = restore(snapshot, generation + 1);
        }
    }

    void replaceBy(Snapshots.Snapshot snapshot) throws IOException {
        Handle old = current;
        current = restore(snapshot, highest() + 1);
        if (old != null) {
            old.retire();
        }
    }

    /** Returns the state without reference counting. This is safe only on the apply thread, which alone replaces it. */
    ReplicatedState state() {
        Handle handle = current;
        if (handle == null) {
            throw new IllegalStateException("The metadata state is not open");
        }
        return handle.state;
    }

    List<Outcome> apply(Position position, LogTime time, List<Envelope> commands) throws IOException {
        long began = System.nanoTime();
        List<Outcome> outcomes = state().apply(position, time, commands);
        nanosPerCommand = (System.nanoTime() - began) / Math.max(1, commands.size());
        return outcomes;
    }

    /** Returns the average time per command of the last applied entry. */
    long nanosPerCommand() {
        return nanosPerCommand;
    }

    /** Runs the reader on the current generation, which stays open until the reader returns. */
    public <T> T read(Function<ReplicatedState, T> reader) {
        while (true) {
            Handle handle = current;
            if (handle == null) {
                throw Unavailable.because("The metadata state is not open");
            }
            if (handle.acquire()) {
                try {
                    return reader.apply(handle.state);
                } finally {
                    handle.release();
                }
            }
        }
    }

    @Override
    public void close() {
        Handle handle = current;
        current = null;
        if (handle != null) {
            handle.release();
        }
    }

    private static boolean behind(Position applied, Snapshots.Snapshot snapshot) {
        return applied.index() < snapshot.position().index();
    }

    private Handle openGeneration(long generation) throws IOException {
        Path directory = root.resolve(PREFIX + generation);
        return new Handle(opener.open(directory), directory);
    }

    private Handle restore(Snapshots.Snapshot snapshot, long generation) throws IOException {
        Path temporary = root.resolve("restoring");
        DurableFiles.deleteTree(temporary);
        snapshot.copyTo(temporary);
        DurableFiles.syncTree(temporary);
        DurableFiles.rename(temporary, root.resolve(PREFIX + generation));
        Handle handle = openGeneration(generation);
        if (!handle.state.applied().equals(snapshot.position())) {
            handle.release();
            throw new IOException("Snapshot " + snapshot.directory() + " contains the state at "
                    + handle.state.applied() + ", expected " + snapshot.position());
        }
        return handle;
    }

    private long highest() throws IOException {
        return generations().stream().mapToLong(LiveState::number).max().orElse(0);
    }

    private void removeAllBut(long generation) throws IOException {
        for (Path directory : generations()) {
            if (number(directory) != generation) {
                remove(directory);
            }
        }
        DurableFiles.deleteTree(root.resolve("restoring"));
        for (Path removed : DurableFiles.children(root, REMOVED)) {
            DurableFiles.deleteTree(removed);
        }
    }

    /** Renames the directory first, so that an interrupted deletion cannot be mistaken for a valid state. */
    private static void remove(Path directory) throws IOException {
        Path removed = directory.resolveSibling(REMOVED + number(directory));
        DurableFiles.rename(directory, removed);
        DurableFiles.deleteTree(removed);
    }

    private List<Path> generations() throws IOException {
        return DurableFiles.children(root, PREFIX);
    }

    private static long number(Path directory) {
        return Long.parseLong(directory.getFileName().toString().substring(PREFIX.length()));
    }

    /** A reference-counted state. Each reader holds one reference, and so does {@link #current}. */
    private static final class Handle {
        private final ReplicatedState state;
        private final Path directory;
        private final AtomicInteger references = new AtomicInteger(1);
        private volatile boolean retired;

        private Handle(ReplicatedState state, Path directory) {
            this.state = state;
            this.directory = directory;
        }

        private boolean acquire() {
            return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
        }

        private void release() {
            if (references.decrementAndGet() == 0) {
                state.close();
                if (retired) {
                    try {
                        remove(directory);
                    } catch (IOException e) {
                        LOG.warn(
                                "Cannot delete the old metadata state {}. It will be deleted at the next start.",
                                directory,
                                e);
                    }
                }
            }
        }

        private void retire() {
            retired = true;
            release();
        }
    }
}
