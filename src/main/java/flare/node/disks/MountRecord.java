package flare.node.disks;

import flare.StartFailedException;
import flare.config.Settings;
import flare.data.store.StoreIdentity;
import flare.util.Json;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The mount points of the directories in {@code flare.data.dirs}, stored in {@code flare.data-dir}. Without this record,
 * the mount point of an absent disk would look like a new, empty disk.
 */
public record MountRecord(Map<String, String> mountPoints) {

    static final String FILE = "disks.mounts";

    private static final Logger LOG = LoggerFactory.getLogger(MountRecord.class);

    /** Fails the start if the disk of a directory is no longer mounted. Otherwise records the current mounts. */
    public static void requireMounted(Settings settings) {
        requireMounted(settings, Mount::of);
    }

    static void requireMounted(Settings settings, Mount.Finder mounts) {
        if (settings.data().dirs().isEmpty()) {
            return;
        }
        Path dataDir = settings.node().dataDir().toAbsolutePath();
        Path file = dataDir.resolve(FILE);
        try {
            Map<String, String> recorded =
                    Files.exists(file) ? Json.read(Files.readAllBytes(file), MountRecord.class).mountPoints : Map.of();
            Map<String, String> current = new TreeMap<>();
            for (Path listed : settings.data().dirs()) {
                Path directory = listed.toAbsolutePath().normalize();
                Path point = mounts.find(directory).point();
                String before = recorded.get(directory.toString());
                if (before != null
                        && !point.startsWith(before)
                        && !Files.exists(StoreIdentity.file(directory))
                        && settings.data().requireMounts()) {
                    // This is not a misconfiguration, so that a supervisor retries until the disk is mounted.
                    throw new StartFailedException("No disk is mounted at " + before + ", which held " + directory
                            + ". Mount the disk or its replacement, or remove the directory from flare.data.dirs. To"
                            + " create a new data node in the empty mount point, set FLARE_REQUIRE_MOUNTS=false.");
                }
                if (!dataDir.startsWith(point)) {
                    current.put(directory.toString(), point.toString());
                }
            }
            if (!current.equals(recorded)) {
                DurableFiles.replace(file, Json.bytes(new MountRecord(current)));
            }
        } catch (IOException e) {
            // A full data directory must not prevent the start.
            LOG.warn("Cannot compare the mounts of flare.data.dirs with {}: {}", file, IoReason.of(e));
        }
    }
}
