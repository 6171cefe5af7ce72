package flare.node.disks;

import flare.StartFailedException;
import flare.data.store.StoppedStore;
import flare.data.store.StoreIdentity;
import flare.metadata.peer.PeerSummary;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import flare.util.io.LockFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store that {@code flare server DIR} has created in a directory that is now listed as a disk. Its metadata and its key
 * files are already where a disk has them. Its data nodes are in subdirectories, and stay in use until they are drained
 * and removed (decision 0085).
 */
public final class FormerStore {
    private static final Logger LOG = LoggerFactory.getLogger(FormerStore.class);

    private FormerStore() {}

    /** Returns the directories of the former data nodes that may still hold data. */
    public static List<Path> listNodes(Path disk) throws IOException {
        try (Stream<Path> entries = Files.list(disk)) {
            return entries.filter(entry -> String.valueOf(entry.getFileName()).matches("data-[0-9]+"))
                    .filter(node ->
                            Files.exists(StoreIdentity.file(node)) && !Files.exists(StoppedStore.removalMarker(node)))
                    .sorted()
                    .toList();
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }

    /** Keeps later starts from opening a node that has left the cluster. */
    public static void markRemoved(Path node) {
        try {
            DurableFiles.replace(StoppedStore.removalMarker(node), new byte[0]);
        } catch (IOException e) {
            LOG.warn("Cannot record that the data node in {} was removed: {}", node, IoReason.of(e));
        }
    }

    /** Returns the cluster if the directory holds a whole standalone store. */
    static Optional<UUID> findCluster(Path directory) throws IOException {
        List<Path> nodes = listNodes(directory);
        return nodes.isEmpty() || !PeerSummary.isStandalone(directory.resolve("meta"))
                ? Optional.empty()
                : DiskContent.readIdentity(nodes.get(0)).flatMap(StoreIdentity::cluster);
    }

    /** Throws {@link StartFailedException} if the store's server is still running. */
    static void requireStopped(Path directory) {
        try {
            LockFile.tryAcquire(directory.resolve("meta/lock"))
                    .orElseThrow(() -> new StartFailedException(
                            directory + " is in use by another Flare process. Stop that process first."))
                    .close();
        } catch (IOException e) {
            throw new StartFailedException("Cannot use " + directory + " as a disk: " + IoReason.of(e), e);
        }
    }
}
