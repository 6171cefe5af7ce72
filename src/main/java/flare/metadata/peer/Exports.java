package flare.metadata.peer;

import flare.metadata.backup.BackupSource;
import flare.model.Fault;
import flare.model.FlareException;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Allows one export at a time, because each holds a checkpoint that keeps obsolete RocksDB files on disk. */
final class Exports implements Closeable {

    /** An export that is not read within this time is considered abandoned. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

    private final LongSupplier nanoTime;
    private @Nullable BackupSource current;
    private long handedOut;

    Exports(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Starts an export. Throws SLOW_DOWN if another export is open, unless that one is abandoned or preemptible. */
    synchronized BackupSource begin(Supplier<BackupSource> exporter) {
        BackupSource before = current;
        if (before != null && !before.closed() && !before.isPreemptible() && !isAbandoned(before)) {
            throw new FlareException(
                    Fault.SLOW_DOWN,
                    "Another metadata export is in progress. Wait for it to finish, or stop the "
                            + "client that reads it.");
        }
        try {
            close();
        } catch (IOException e) {
            throw new FlareException(Fault.INTERNAL, "Cannot clean up the previous export: " + e.getMessage(), e);
        }
        BackupSource backup = exporter.get();
        current = backup;
        handedOut = nanoTime.getAsLong();
        return backup;
    }

    private boolean isAbandoned(BackupSource backup) {
        return !backup.begun() && nanoTime.getAsLong() - handedOut > START_TIMEOUT.toNanos();
    }

    @Override
    public synchronized void close() throws IOException {
        BackupSource before = current;
        current = null;
        if (before != null) {
            before.close();
        }
    }
}
