package flare.node.disks;

import flare.data.store.FileChunkStore;
import flare.data.store.StoreProbe;
import flare.util.io.DiskSet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The store of a listed directory, and the directory's content at the time when the store was opened. */
record OpenStore(Path path, FileChunkStore store, StoreProbe probe, DiskContent content) {

    OpenStore(Path path, FileChunkStore store, DiskContent content) {
        this(path, store, store.probe(), content);
    }

    /** Returns the reason why the store has failed, or empty if it works. Blocks for as long as the disk hangs. */
    Optional<String> check() {
        // Check the directory again after the slow sync, because the caller may write to the path next.
        if (isAnotherDirectory() || (probe.check().isEmpty() && isAnotherDirectory())) {
            probe.fail("the directory was removed, replaced or unmounted");
        }
        return probe.failure();
    }

    boolean isReadable() {
        return !isAnotherDirectory() && probe.isReadable();
    }

    DiskState.Online describe(int index, long generation, boolean preferred) {
        Mount mount = content.mount();
        return new DiskState.Online(
                DiskSet.Disk.of(index, path, mount.volume(), generation, false, preferred), store, mount.rootVolume());
    }

    boolean isAnotherDirectory() {
        try {
            return !DiskContent.fileKey(path).equals(content.fileKey());
        } catch (IOException e) {
            return true;
        }
    }
}
