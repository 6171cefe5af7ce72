package flare.metadata.fsck;

import flare.metadata.ClusterState;
import flare.metadata.backup.BackupHeader;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.CheckpointRows;
import flare.metadata.rows.DamagedStateException;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.TableCheck;
import flare.metadata.wire.ClusterValue;
import flare.metadata.wire.PositionRow;
import flare.telemetry.BuildInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Verifies a checkpoint and creates the header for a backup of it. */
public final class CheckpointHeader {

    private CheckpointHeader() {}

    /**
     * Returns the backup header. Throws {@link DamagedStateException} if a table file is corrupt.
     *
     * @param logDirectory an empty directory outside the checkpoint, for RocksDB's log file
     */
    public static BackupHeader read(Path checkpoint, Path logDirectory, Instant now) throws IOException {
        TableCheck.readAll(checkpoint);
        try (CheckpointRows rows = CheckpointRows.open(checkpoint, logDirectory)) {
            return of(rows, now);
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    static BackupHeader of(RowReader rows, Instant now) throws IOException {
        byte[] cluster = rows.get(Family.META, Keys.CLUSTER);
        byte[] position = rows.get(Family.META, Keys.POSITION);
        if (cluster == null || position == null) {
            throw new IOException("Cannot export the metadata because the cluster is not initialized yet");
        }
        ClusterState state = ValueCodec.decode(EntryBatch.parse(Family.META, cluster, ClusterValue.parser()));
        PositionRow at = EntryBatch.parse(Family.META, position, PositionRow.parser());
        return new BackupHeader(
                state.clusterId(),
                state.epoch(),
                state.featureLevel(),
                at.getTerm(),
                at.getIndex(),
                now.truncatedTo(ChronoUnit.SECONDS),
                BuildInfo.version());
    }
}
