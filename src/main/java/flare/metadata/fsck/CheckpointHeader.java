package flare.metadata.fsck;

import flare.backup.BackupHeader;
import flare.metadata.ClusterState;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.CheckpointRows;
import flare.metadata.rows.DamagedStateException;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.TableCheck;
import flare.metadata.wire.ClusterValue;
import flare.metadata.wire.PositionRow;
import flare.telemetry.BuildInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** What a checkpoint is a backup of, once it is seen that every byte of it can be read. */
public final class CheckpointHeader {

    private CheckpointHeader() {}

    /**
     * Throws {@link DamagedStateException} where a table can't be read: that is no backup.
     *
     * @param logDirectory an empty directory elsewhere
     */
    public static BackupHeader read(Path checkpoint, Path logDirectory, Instant now) throws IOException {
        TableCheck.readAll(checkpoint);
        try (CheckpointRows rows = CheckpointRows.open(checkpoint, logDirectory)) {
            byte[] cluster = rows.get(Family.META, Keys.CLUSTER);
            byte[] position = rows.get(Family.META, Keys.POSITION);
            if (cluster == null || position == null) {
                throw new IOException("there is no cluster yet whose metadata could be exported");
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
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
