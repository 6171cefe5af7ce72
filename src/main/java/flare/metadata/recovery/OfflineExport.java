package flare.metadata.recovery;

import flare.metadata.backup.BackupSource;
import flare.metadata.codec.EntryCodec;
import flare.metadata.files.Snapshots;
import flare.metadata.files.StoppedPeer;
import flare.metadata.fsck.CheckpointHeader;
import flare.metadata.rows.StoreMemory;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.state.RocksState;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import flare.util.io.LockFile;
import flare.util.rocksdb.RocksLibrary;
import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Creates a backup from the directory of a stopped peer, without changing that directory. The backup includes the
 * whole log, even entries that the peer did not know to be committed, because they may have been acknowledged.
 */
public final class OfflineExport {

    private static final StoreMemory MEMORY = new StoreMemory(64L << 20, 32L << 20);

    /** @param warnings the reasons why the backup may lack entries that the peer had received */
    record Result(BackupSource backup, List<String> warnings) {
        Result {
            warnings = List.copyOf(warnings);
        }

        Position position() {
            return new Position(backup.header().term(), backup.header().index());
        }
    }

    /** A running server has locked the directory. */
    static final class InUseException extends IOException {
        private static final long serialVersionUID = 1L;

        InUseException(Path directory) {
            super(directory + " is in use by a running server. Stop the server first.");
        }
    }

    private OfflineExport() {}

    /**
     * Returns the backup's bytes. Closing the stream deletes the temporary files.
     *
     * @param directory a peer's metadata directory, or the directory that contains it as {@code meta}
     * @param temporary a directory with space for a copy of the state
     */
    @SuppressWarnings("try") // the lock is only held
    public static InputStream open(Path directory, Path temporary, Instant now, Consumer<String> onWarning)
            throws IOException {
        Path root = Files.isDirectory(directory.resolve("meta")) ? directory.resolve("meta") : directory;
        if (!Files.isDirectory(root.resolve("raft"))) {
            throw new IOException(
                    directory + " is not a metadata directory. Pass the meta/ directory of a stopped peer.");
        }
        Path work = Files.createTempDirectory(temporary, "flare-export-");
        try (Closeable _ = lock(root)) {
            StoppedPeer peer = StoppedPeer.read(root)
                    .orElseThrow(() -> new IOException(root + " has no identity file. Use another peer's directory."));
            RocksLibrary.load(work);
            Result result = of(peer, work, now);
            result.warnings().forEach(onWarning);
            return new FilterInputStream(result.backup().asStream()) {
                @Override
                public void close() throws IOException {
                    super.close();
                    DurableFiles.deleteTree(work);
                }
            };
        } catch (IOException | RuntimeException e) {
            DurableFiles.deleteTree(work);
            throw e;
        }
    }

    /** Keeps a server from starting on a peer's or a data node's directory, and throws if one is running. */
    static Closeable lock(Path directory) throws IOException {
        Path file = directory.resolve("lock");
        // A server cannot be using a directory on a read-only file system.
        if (!Files.exists(file) || Files.getFileStore(file).isReadOnly()) {
            return () -> {};
        }
        return LockFile.tryAcquire(file).orElseThrow(() -> new InUseException(directory));
    }

    /** Starts from the live state. Falls back to the snapshots if that is damaged or does not connect to the log. */
    static Result of(StoppedPeer peer, Path work, Instant now) throws IOException {
        List<String> warnings = new ArrayList<>();
        peer.damage().ifPresent(damage -> warnings.add("The log in " + peer.root() + " is damaged: " + damage));
        Optional<Result> best = Optional.empty();
        for (Path source : peer.stateDirectories()) {
            Path attempt = Files.createTempDirectory(work, "state-");
            try {
                Result result = new Result(replay(peer, source, attempt, now), List.of());
                best = Optional.of(furthest(best, result));
                if (result.position().index() >= peer.last().index()) {
                    break;
                }
            } catch (IOException e) {
                warnings.add("Cannot read the state in " + source + ": " + IoReason.of(e));
                DurableFiles.deleteTree(attempt);
            }
        }
        if (best.isEmpty()) {
            throw new IOException(
                    peer.root() + " contains no readable state or snapshot. " + String.join(". ", warnings));
        }
        if (best.get().position().index() < peer.last().index()) {
            warnings.add("The log in " + peer.root() + " reaches " + peer.last() + ", but could be applied only up to "
                    + best.get().position());
        }
        return new Result(best.get().backup(), warnings);
    }

    /** Returns the result with the later position, and closes the other one. */
    static Result furthest(Optional<Result> before, Result next) throws IOException {
        if (before.isEmpty()) {
            return next;
        }
        boolean later =
                StoppedPeer.LOG_ORDER.compare(next.position(), before.get().position()) > 0;
        (later ? before.get() : next).backup().close();
        return later ? next : before.get();
    }

    private static BackupSource replay(StoppedPeer peer, Path source, Path work, Instant now) throws IOException {
        Path copy = work.resolve("copy");
        Path checkpoint = work.resolve("checkpoint");
        copyState(source, copy);
        try (RocksState state = RocksState.open(copy, MEMORY)) {
            applyLog(peer, state, Long.MAX_VALUE);
            state.checkpoint(checkpoint);
        }
        DurableFiles.deleteTree(copy);
        Path notes = Files.createDirectory(work.resolve("notes"));
        return new BackupSource(
                CheckpointHeader.read(checkpoint, notes, now), checkpoint, () -> DurableFiles.deleteTree(work));
    }

    public static void applyLog(StoppedPeer peer, RocksState state, long lastIndex) throws IOException {
        peer.replay(state.applied(), (position, data) -> {
            if (position.index() > lastIndex) {
                return;
            }
            if (data.isPresent()) {
                EntryCodec.Entry entry = EntryCodec.decode(data.get());
                state.apply(position, entry.time(), entry.commands());
            } else {
                state.skip(position);
            }
        });
    }

    private static void copyState(Path source, Path target) throws IOException {
        Files.createDirectory(target);
        for (Path file : DurableFiles.files(source)) {
            Snapshots.linkOrCopy(file, target.resolve(source.relativize(file)));
        }
    }
}
