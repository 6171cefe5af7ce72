package flare.metadata.recovery;

import flare.metadata.ClusterSettings;
import flare.metadata.FeatureLevel;
import flare.metadata.StoreFlag;
import flare.metadata.backup.BackupHeader;
import flare.metadata.backup.BackupSource;
import flare.metadata.fsck.PortableState;
import flare.metadata.state.RocksState;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** Turns the metadata of a whole-store backup into the first peer of a store whose object data is still to be fetched. */
public final class PortableImport implements Closeable {

    private final Path work;
    private final BackupHeader header;
    private final RocksState state;
    private final PortableState rows;

    /** @param work an empty directory for temporary files, which the caller deletes */
    public PortableImport(Path work, BackupHeader header) throws IOException {
        FeatureLevel.check("The backup", header.featureLevel());
        MetadataImport.nextLogIndex(header, Instant.now());
        this.work = work;
        this.header = header;
        this.state = RocksState.open(work.resolve("rows"), MetadataImport.MEMORY);
        this.rows = new PortableState(state, header);
    }

    public void add(byte[] segment) throws IOException {
        rows.add(segment);
    }

    /** Reads a flag of the backup. All rows are readable only after {@link #finish}. */
    public boolean isSet(StoreFlag flag) {
        return flag.isSet(state::query);
    }

    /** Returns the result as a metadata backup, which can be imported. See {@link PortableState#finish}. */
    public InputStream finish(ClusterSettings layout, List<StoreFlag> flags) throws IOException {
        rows.finish(layout, flags);
        Path checkpoint = work.resolve("checkpoint");
        state.checkpoint(checkpoint);
        return new BackupSource(header, checkpoint, () -> {}).asStream();
    }

    @Override
    public void close() {
        state.close();
    }
}
