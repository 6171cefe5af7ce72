package flare.data.pack;

import flare.data.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory that holds a data node's packs, which are named by number. Numbers are never reused, because an old
 * tombstone could otherwise delete a record in a new pack.
 */
final class PackFolder {

    private static final Logger LOG = LoggerFactory.getLogger(PackFolder.class);
    private static final int DIGITS = 16;
    private static final String SUFFIX = ".pack";
    private static final String QUARANTINE_SUFFIX = ".corrupt";

    private final Disk disk;
    private final Path directory;
    private final UUID cluster;
    private final UUID salt;
    private final AtomicLong last;

    /** @param lastUsed a number at least as high as that of any pack that was removed from the directory */
    PackFolder(Disk disk, Path directory, UUID cluster, UUID salt, long lastUsed) throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.cluster = cluster;
        this.salt = salt;
        this.last = new AtomicLong(Math.max(
                lastUsed, numbers().stream().mapToLong(number -> number).max().orElse(0)));
    }

    Path path(long number) {
        return directory.resolve(String.format("%0" + DIGITS + "x" + SUFFIX, number));
    }

    /** Renames a pack with unreadable copies so that an operator can inspect it. The caller syncs the directory. */
    void quarantine(long number) throws IOException {
        Path target = directory.resolve(path(number).getFileName() + QUARANTINE_SUFFIX);
        LOG.warn("Pack {} contains unreadable copies; quarantining it as {}", path(number), target);
        disk.rename(path(number), target);
    }

    /** Parses the pack number from a file name, or returns empty if the file is not a pack. */
    static Optional<Long> number(String name) {
        if (!name.matches("[0-7][0-9a-f]{" + (DIGITS - 1) + "}\\" + SUFFIX)) {
            return Optional.empty();
        }
        return Optional.of(Long.parseLong(name, 0, DIGITS, 16));
    }

    /** Parses the pack number at the start of a file name, such as that of a quarantined pack. */
    static Optional<Long> numberInPrefix(String name) {
        return number(name.substring(0, Math.min(name.length(), DIGITS + SUFFIX.length())));
    }

    /** Returns the numbers of all packs in ascending order. */
    List<Long> numbers() throws IOException {
        List<Long> numbers = new ArrayList<>();
        disk.list(directory, name -> number(name).ifPresent(numbers::add));
        numbers.sort(null);
        return numbers;
    }

    PackFile format(long number) {
        return new PackFile(cluster, salt, number);
    }

    long next() {
        return last.incrementAndGet();
    }

    /** Makes the creation and removal of packs durable. */
    void sync() throws IOException {
        disk.syncDirectory(directory);
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
