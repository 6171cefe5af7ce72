package flare.metadata.peer;

import flare.metadata.Command;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.files.StoppedPeer;
import flare.metadata.recovery.OfflineExport;
import flare.metadata.rows.Store;
import flare.metadata.rows.StoreMemory;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.state.RocksState;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import flare.util.io.ScratchSpace;
import flare.util.rocksdb.RocksLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state of a stopped peer at an index of its log, opened without writing to the peer's disk. The table files are
 * linked into a temporary directory, which needs space only for the entries that the peer had not flushed.
 *
 * @param session a session that exists only in this copy, because reads of objects need one
 */
record StoppedState(StoppedPeer peer, RocksState state, long session) {

    private static final StoreMemory MEMORY = new StoreMemory(32L << 20, 32L << 20);

    static StoppedState open(StoppedPeer peer, long index) throws IOException {
        RocksLibrary.preload(ScratchSpace.parents());
        List<String> problems = new ArrayList<>();
        for (Path source : peer.stateDirectories()) {
            for (Path parent : ScratchSpace.parents()) {
                try {
                    return open(peer, index, source, Files.createTempDirectory(parent, "flare-read-only-"));
                } catch (IOException e) {
                    problems.add(IoReason.of(e));
                }
            }
        }
        throw new IOException("cannot open a state of " + peer.root() + ": " + String.join("; ", problems));
    }

    private static StoppedState open(StoppedPeer peer, long index, Path source, Path copy) throws IOException {
        try {
            link(source, copy);
            Store store = Store.openWithoutCompaction(copy, MEMORY);
            RocksState state = RocksState.open(store);
            try {
                StoppedState opened = new StoppedState(peer, state, replay(peer, index, state));
                store.awaitFlush();
                return opened;
            } catch (IOException | RuntimeException e) {
                state.close();
                throw e;
            }
        } finally {
            // RocksDB keeps all table files open, so even a killed process leaves nothing behind.
            DurableFiles.deleteTree(copy);
        }
    }

    private static void link(Path source, Path copy) throws IOException {
        for (Path file : DurableFiles.files(source)) {
            String name = source.relativize(file).toString();
            if (name.endsWith(".sst")) {
                Files.createSymbolicLink(copy.resolve(name), file.toAbsolutePath());
            } else if (!name.startsWith("LOG")) {
                Files.copy(file, copy.resolve(name));
            }
        }
    }

    /** Applies the log up to the index, opens the session, and returns its id. */
    private static long replay(StoppedPeer peer, long index, RocksState state) throws IOException {
        OfflineExport.applyLog(peer, state, index);
        Position last = state.applied();
        if (last.index() < index) {
            throw new IOException("The log reaches " + peer.last() + ", but could be applied only up to " + last);
        }
        Command<Long> open = new Command.OpenSession(
                Command.OpenSession.processOf(peer.identity().peer()), Optional.empty());
        Outcome outcome = state.apply(
                        new Position(last.term(), last.index() + 1),
                        LogTime.of(state.stampMillis()),
                        List.of(new Envelope(0, 0, 0, open)))
                .get(0);
        if (outcome instanceof Outcome.Accepted accepted) {
            return (Long) accepted.value();
        }
        throw new IOException("Cannot open a session: " + outcome);
    }
}
