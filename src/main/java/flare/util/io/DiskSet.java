package flare.util.io;

import flare.model.layout.VolumeIds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The disks of this process, as listed in {@code flare.disks}. Any of them may fail, hang or be replaced while the
 * process runs. Only {@link #isMounted} accesses a disk; the other methods never block.
 */
public interface DiskSet {

    /**
     * A disk that is in use. A directory that fails and is later used again gets a new {@code generation}, because
     * its content may have changed in between.
     *
     * @param index the position of the directory in {@code flare.disks}, starting at 0
     * @param directory the absolute path
     * @param volume the file system, as returned by {@link Volume#of}
     * @param device an id that is equal for the file systems on one physical disk
     * @param metadataOnly true for a directory in {@code flare.metadata-dirs}
     * @param preferred true if Raft peers should use this disk before the others, because it is faster
     */
    record Disk(
            int index,
            Path directory,
            String volume,
            String device,
            long generation,
            boolean metadataOnly,
            boolean preferred) {
        /** Describes a mounted directory, and accesses its disk. */
        public static Disk of(
                int index, Path directory, String volume, long generation, boolean metadataOnly, boolean preferred) {
            String device = VolumeIds.diskOf(Volume.withDevice(directory));
            return new Disk(index, directory, volume, device, generation, metadataOnly, preferred);
        }
    }

    /** The empty set, for a process without {@code flare.disks}. */
    DiskSet NONE = new DiskSet() {
        @Override
        public List<Path> directories() {
            return List.of();
        }

        @Override
        public List<Disk> healthy() {
            return List.of();
        }

        @Override
        public void onChange(Runnable listener) {}

        @Override
        public void reportError(Disk disk, Throwable cause) {}
    };

    /** Returns all configured directories, including those that are not in use. */
    List<Path> directories();

    /** Returns the disks that are in use, ordered by index. Nothing may be written to any other directory. */
    List<Disk> healthy();

    /** Returns the disks that are out of service, but can still be read. */
    default List<Disk> readOnly() {
        return List.of();
    }

    /** Returns the directories that are present and are being put into use, which can take minutes after a crash. */
    default List<Path> opening() {
        return List.of();
    }

    /** Returns the time after the start in which a missing disk may just be mounted late. */
    default Duration gracePeriod() {
        return Duration.ZERO;
    }

    /** Returns the time limit for one access to a small file, after which the disk is reported as hanging. */
    default Duration accessTimeout() {
        return Duration.ofSeconds(5);
    }

    /** Returns true if the directory exists and is still on the same volume. The result is not cached. */
    default boolean isMounted(Disk disk) {
        return Files.isDirectory(disk.directory())
                && Volume.of(disk.directory()).equals(disk.volume());
    }

    /** Registers a listener that runs after each change of {@link #healthy}. The listener must not block. */
    void onChange(Runnable listener);

    /** Requests an immediate check of a disk, because an operation on it has failed. */
    void reportError(Disk disk, Throwable cause);
}
