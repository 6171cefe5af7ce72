package flare.admin.doctor;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Reports the directories in {@code flare.disks} that are out of service or are not separate disks. */
public final class ListedDisksCheck {

    private static final String NAME = "disks";

    /**
     * @param volume the id of the file system; empty if it is unknown or the disk is out of service
     * @param failure the time and the reason, if the disk is out of service
     */
    public record Disk(Path path, Optional<UUID> node, String volume, boolean rootVolume, Optional<String> failure) {}

    private ListedDisksCheck() {}

    public static Check create(Supplier<List<Disk>> disks, Supplier<CompletionStage<Set<UUID>>> removedNodes) {
        return Check.of(NAME, () -> run(disks, removedNodes));
    }

    private static CompletionStage<List<Finding>> run(
            Supplier<List<Disk>> disks, Supplier<CompletionStage<Set<UUID>>> removedNodes) {
        List<Disk> all = disks.get();
        // Failed disks may be the reason why the metadata is unavailable, so report them without it.
        return removedNodes
                .get()
                .exceptionally(unavailable -> Set.of())
                .thenApply(removed ->
                        all.stream().map(disk -> check(disk, all, removed)).toList());
    }

    private static Finding check(Disk disk, List<Disk> all, Set<UUID> removed) {
        String subject = disk.path.toString();
        if (disk.failure.isPresent()) {
            return Finding.fail(
                    NAME,
                    subject,
                    disk.failure.get(),
                    "Repair or replace the disk (docs/disks.md). Flare then uses it without a restart");
        }
        if (disk.node.filter(removed::contains).isPresent()) {
            return Finding.fail(
                    NAME,
                    subject,
                    "the disk is not used, because its data node was removed from the cluster",
                    "Empty the directory. Flare then adds it as a new node");
        }
        Optional<Disk> neighbor = all.stream()
                .filter(other -> !other.equals(disk) && !disk.volume.isEmpty() && other.volume.equals(disk.volume))
                .findFirst();
        if (neighbor.isPresent()) {
            return Finding.warn(
                    NAME,
                    subject,
                    "on the same file system as " + neighbor.get().path + ", so they count as one disk",
                    "Mount a separate disk at each listed directory");
        }
        return disk.rootVolume && !disk.volume.isEmpty() && all.size() > 1
                ? Finding.warn(
                        NAME,
                        subject,
                        "on the root file system",
                        "If you meant to mount a disk there, stop the server, empty the directory and mount the disk")
                : Finding.ok(NAME, subject, "in service");
    }
}
