package flare.node;

import flare.StartFailedException;
import flare.data.store.LocalDataNode;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.node.disks.FormerStore;
import flare.node.process.ShutdownStack;
import flare.util.DaemonThreads;
import flare.util.io.DiskSet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the data nodes of a {@link FormerStore} once their disk is present. Thread-safe. */
final class FormerNodes {
    private static final Logger LOG = LoggerFactory.getLogger(FormerNodes.class);

    private final Consumer<LocalDataNode> onOpened;
    private final Set<Path> examined = ConcurrentHashMap.newKeySet();
    private final Map<UUID, Path> directories = new ConcurrentHashMap<>();

    FormerNodes(Consumer<LocalDataNode> onOpened) {
        this.onOpened = onOpened;
    }

    /** Returns the nodes on the present disks. Those on a late disk get no port, so only this process can use them. */
    List<LocalDataNode> open(DiskSet disks, ShutdownStack shutdown, Function<Path, LocalDataNode> opener) {
        List<LocalDataNode> present = new ArrayList<>();
        takeNewDisks(disks).forEach(disk -> present.addAll(openOn(disk, shutdown, opener)));
        Runnable openLate = () -> takeNewDisks(disks)
                .forEach(disk -> DaemonThreads.start("former-nodes", () -> {
                    if (!openOn(disk, shutdown, opener).isEmpty()) {
                        LOG.warn(
                                "The data nodes inside {} were opened late. In a cluster, restart this server, so that the other machines can reach them.",
                                disk);
                    }
                }));
        disks.onChange(openLate);
        openLate.run();
        return present;
    }

    boolean isEmpty() {
        return directories.isEmpty();
    }

    boolean contains(UUID node) {
        return directories.containsKey(node);
    }

    /** Keeps later starts from opening a node that has left the cluster. */
    void forgetIfRemoved(NodeInfo node) {
        Path directory = directories.get(node.uuid());
        if (directory != null && node.state() == NodeState.REMOVED) {
            FormerStore.markRemoved(directory);
        }
    }

    private List<Path> takeNewDisks(DiskSet disks) {
        return Stream.concat(disks.healthy().stream(), disks.readOnly().stream())
                .map(DiskSet.Disk::directory)
                .filter(examined::add)
                .toList();
    }

    /** A failure is only logged, because one failing disk must not prevent the start. */
    private List<LocalDataNode> openOn(Path disk, ShutdownStack shutdown, Function<Path, LocalDataNode> opener) {
        List<LocalDataNode> opened = new ArrayList<>();
        for (Path directory : list(disk)) {
            try {
                LocalDataNode node = opener.apply(directory);
                shutdown.add("data node in " + directory, node);
                directories.put(node.uuid(), directory);
                onOpened.accept(node);
                opened.add(node);
            } catch (StartFailedException e) {
                LOG.error("Cannot open the data node in {}: {}. Correct this and restart.", directory, e.getMessage());
            }
        }
        return opened;
    }

    private List<Path> list(Path disk) {
        try {
            return FormerStore.listNodes(disk);
        } catch (IOException e) {
            LOG.debug("Cannot list {}; retrying after the next change of the disks", disk, e);
            examined.remove(disk);
            return List.of();
        }
    }
}
