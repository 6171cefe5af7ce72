package flare.node.startup;

import flare.config.MinioBehavior;
import flare.config.NodeSettings;
import flare.config.Settings;
import flare.model.BucketName;
import flare.node.disks.BucketDirectories;
import flare.node.process.Await;
import flare.node.process.ShutdownStack;
import flare.object.BucketService;
import flare.s3.LocalClient;
import flare.util.Poller;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a bucket for each empty directory at the top of the data directory or of a disk, because entry points for MinIO
 * create buckets with {@code mkdir}. Some do so after the start, so the directories are polled. They are never changed.
 */
public final class DirectoryBuckets {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryBuckets.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final boolean hasDisks;
    private final List<Path> parents;
    private final List<Path> configured;
    private final BucketService buckets;
    private final LocalClient s3;

    /** The directories of each parent that need no further work. A deleted bucket therefore returns only after a restart. */
    private final Map<Path, Set<Path>> handled = new HashMap<>();

    private DirectoryBuckets(Settings settings, BucketService buckets, LocalClient s3) {
        NodeSettings node = settings.node();
        this.hasDisks = !node.disks().isEmpty();
        this.parents = hasDisks ? node.disks() : List.of(node.dataDir());
        this.configured = Stream.of(
                        Stream.of(node.dataDir()),
                        node.metadataDirs().stream(),
                        settings.data().dirs().stream(),
                        settings.backup().dir().stream(),
                        settings.audit().file().stream(),
                        settings.encryption().keyFile().stream(),
                        settings.http().tls().certificate().stream())
                .flatMap(paths -> paths)
                .map(path -> path.toAbsolutePath().normalize())
                .toList();
        this.buckets = buckets;
        this.s3 = s3;
    }

    /** Waits for the first pass. The work has its own poller, because a disk may hang. */
    public static void start(Settings settings, BucketService buckets, LocalClient s3, ShutdownStack shutdown) {
        if (MinioBehavior.of(settings.s3()).has(MinioBehavior.Rule.DIRECTORY_BUCKETS)) {
            DirectoryBuckets directories = new DirectoryBuckets(settings, buckets, s3);
            Poller poller = new Poller();
            shutdown.add("directory buckets", poller::shutdownNow);
            CompletableFuture<Void> first = CompletableFuture.runAsync(directories::poll, poller);
            poller.repeat(POLL_INTERVAL, POLL_INTERVAL, directories::poll);
            Await.done("Creating buckets for directories", first, TIMEOUT);
        }
    }

    private void poll() {
        for (Path parent : parents) {
            try {
                Set<Path> found = new TreeSet<>(BucketDirectories.list(parent, hasDisks));
                Set<Path> done = handled.computeIfAbsent(parent, key -> new HashSet<>());
                done.retainAll(found);
                found.removeAll(done);
                for (Path directory : found) {
                    createBucket(directory);
                    done.add(directory);
                }
            } catch (IOException | RuntimeException e) {
                // Failed disks and unavailable metadata have their own warnings, and the next pass tries again.
                LOG.debug("Cannot create buckets for the directories in {}", parent, e);
            }
        }
    }

    private void createBucket(Path directory) {
        BucketName name = new BucketName(String.valueOf(directory.getFileName()));
        if (configured.stream()
                        .anyMatch(path ->
                                path.startsWith(directory.toAbsolutePath().normalize()))
                || Await.started("Reading a bucket", buckets.find(name), TIMEOUT)
                        .isPresent()) {
            return;
        }
        Optional<String> obstacle = BucketDirectories.findObstacle(directory);
        if (obstacle.isPresent()) {
            LOG.warn("The directory {} does not become a bucket, because {}.", directory, obstacle.get());
        } else {
            Await.started("Creating a bucket", s3.createBucket(name), TIMEOUT);
            LOG.info("Created the bucket {} for the directory {}", name, directory);
        }
    }
}
