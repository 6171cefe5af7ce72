package flare.metadata.peer;

import flare.metadata.FsckReport;
import flare.metadata.Referent;
import flare.metadata.backup.BackupSource;
import flare.metadata.backup.StoreSnapshot;
import flare.metadata.files.MetaDirectory;
import flare.metadata.fsck.CheckpointHeader;
import flare.metadata.fsck.ChunkUsers;
import flare.metadata.fsck.Fsck;
import flare.metadata.fsck.PortableRows;
import flare.metadata.raft.LiveState;
import flare.metadata.rows.CheckpointRows;
import flare.metadata.rows.RowReader;
import flare.model.ChunkId;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Long-running operations that read the entire state. They use a checkpoint, so writes can continue. */
final class FullScans {

    private final LiveState live;
    private final MetaDirectory directory;

    FullScans(LiveState live, MetaDirectory directory) {
        this.live = live;
        this.directory = directory;
    }

    FsckReport fsck() throws IOException {
        return walk(rows -> new Fsck(rows, Fsck.BLOBS_PER_PASS).run());
    }

    /** Returns the objects and parts that have data in the chunks. */
    List<Referent> referents(Set<ChunkId> chunks, int limit) throws IOException {
        return walk(rows -> new ChunkUsers(rows, limit).of(chunks));
    }

    /** Creates a backup of the current state, which is deleted when it is closed. Only one may exist at a time. */
    BackupSource export(Instant now) throws IOException {
        Path scratch = directory.exported();
        DurableFiles.deleteTree(scratch);
        try {
            Path state = DurableFiles.ensureDirectory(scratch).resolve("state");
            Path notes = DurableFiles.ensureDirectory(scratch.resolve("notes"));
            checkpoint(state);
            return new BackupSource(
                    CheckpointHeader.read(state, notes, now), state, () -> DurableFiles.deleteTree(scratch));
        } catch (IOException | RuntimeException e) {
            DurableFiles.deleteTree(scratch);
            throw e;
        }
    }

    /** Each snapshot has its own directory, because a backup whose destination hangs may not have closed the last one. */
    StoreSnapshot snapshot(Instant now) throws IOException {
        Path scratch = Files.createTempDirectory(DurableFiles.ensureDirectory(directory.backingUp()), "");
        try {
            Path state = scratch.resolve("state");
            checkpoint(state);
            return new PortableRows(state, scratch, now);
        } catch (IOException | RuntimeException e) {
            DurableFiles.deleteTree(scratch);
            throw e;
        }
    }

    /** Walks take turns, because they share the scratch directory. */
    private synchronized <T> T walk(Function<RowReader, T> walk) throws IOException {
        Path scratch = directory.scratch();
        DurableFiles.deleteTree(scratch);
        try {
            checkpoint(scratch);
            try (CheckpointRows rows = CheckpointRows.open(scratch)) {
                return walk.apply(rows);
            }
        } finally {
            DurableFiles.deleteTree(scratch);
        }
    }

    private void checkpoint(Path target) {
        live.read(state -> {
            try {
                state.checkpoint(target);
                return true;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
