package flare.data.store;

import flare.data.DataNodeException;
import flare.data.disk.Disk;
import flare.data.disk.FailStopDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that the directory of an open store still belongs to its node and accepts synced writes. */
public final class StoreProbe {

    private static final Logger LOG = LoggerFactory.getLogger(StoreProbe.class);

    private final FailStopDisk disk;
    private final StoreLayout layout;
    private final UUID node;

    StoreProbe(FailStopDisk disk, StoreLayout layout, UUID node) {
        this.disk = disk;
        this.layout = layout;
        this.node = node;
    }

    /** Returns the reason why the disk has failed, or empty if it works. Blocks for as long as the disk hangs. */
    public Optional<String> check() {
        try {
            if (disk.failure().isEmpty()) {
                checkIdentity();
                write();
            }
        } catch (DataNodeException | IOException e) {
            // FailStopDisk has classified the error. A full disk or a lack of file descriptors is not a disk failure.
            LOG.debug("The check of {} did not complete: {}", layout.root(), e.getMessage());
        }
        return disk.failure();
    }

    /** Returns true if the directory can be read and still belongs to the node, even if the disk has failed. */
    public boolean isReadable() {
        try {
            return disk.exists(layout.chunks())
                    && StoreIdentity.read(disk, layout).node().equals(node);
        } catch (DataNodeException | IOException e) {
            return false;
        }
    }

    private void checkIdentity() throws IOException {
        if (!disk.exists(layout.identity()) || !disk.exists(layout.chunks())) {
            disk.fail("the data node's files are missing");
            return;
        }
        try {
            if (!StoreIdentity.read(disk, layout).node().equals(node)) {
                disk.fail("the directory now holds another data node");
            }
        } catch (DataNodeException e) {
            disk.fail("the identity file is damaged");
        }
    }

    /** Overwrites one byte, which needs neither free space nor a journal entry for a new file. */
    private void write() throws IOException {
        Path path = layout.temporary().resolve("check");
        try (Disk.DiskFile file = disk.exists(path) ? disk.reopen(path) : disk.create(path)) {
            ByteBuffer content = ByteBuffer.allocate(1);
            if (file.size() == 0) {
                file.writeFully(content);
            } else {
                file.overwrite(content, 0);
            }
            file.sync();
        }
    }

    public Optional<String> failure() {
        return disk.failure();
    }

    public long completedSyncs() {
        return disk.completedSyncs();
    }

    /** Makes the store reject all further changes. */
    public void fail(String reason) {
        disk.fail(reason);
    }
}
