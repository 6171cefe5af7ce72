package flare.cli.backup;

import flare.cli.common.CommandFailedException;
import flare.sync.backup.Meter;
import flare.sync.backup.files.BackupKey;
import flare.sync.backup.files.Manifest;
import flare.sync.backup.files.Repository;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Restores a backup onto empty disks. The server command implements it, because a restore runs a server. */
public interface StoreRestorer {

    /**
     * @param number the backup to restore, or empty for the newest
     * @param directories as for {@code flare server}, like {@code peers} and {@code advertise}
     * @param skipsDamaged true to finish even if the backup lacks the data of some objects
     */
    record Request(
            Repository repository,
            BackupKey key,
            Optional<Long> number,
            List<String> directories,
            List<String> peers,
            @Nullable String advertise,
            boolean skipsDamaged) {}

    /** Returns the backup that was restored. Throws {@link CommandFailedException} if the server cannot start. */
    Manifest restore(Request request, Meter meter, PrintWriter out) throws IOException;
}
