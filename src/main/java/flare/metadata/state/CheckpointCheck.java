package flare.metadata.state;

import flare.io.DurableFiles;
import flare.metadata.rows.CheckpointRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.wire.PositionRow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import org.jspecify.annotations.Nullable;

/** Opens a checkpoint before the log it replaces is purged: what can't be opened is no snapshot. */
final class CheckpointCheck {

    private CheckpointCheck() {}

    /** Opens the checkpoint as a restore would, and throws if it does not hold the state at {@code expected}. */
    static void opensAt(Path directory, Position expected) throws IOException {
        // RocksDB writes its own log wherever it opens something; the checkpoint must stay as it is.
        Path logDirectory = directory.resolveSibling(directory.getFileName() + ".notes");
        Files.createDirectories(logDirectory);
        try (CheckpointRows rows = CheckpointRows.open(directory, logDirectory, EnumSet.of(Family.META))) {
            Position found = position(rows);
            if (!found.equals(expected)) {
                throw new IOException(
                        "checkpoint " + directory + " holds the state at " + found + ", expected " + expected);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            DurableFiles.deleteTree(logDirectory);
        }
    }

    private static Position position(RowReader rows) {
        byte @Nullable [] row = rows.get(Family.META, Keys.POSITION);
        PositionRow position = row == null
                ? PositionRow.getDefaultInstance()
                : EntryBatch.parse(Family.META, row, PositionRow.parser());
        return new Position(position.getTerm(), position.getIndex());
    }
}
