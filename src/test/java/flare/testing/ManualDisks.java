package flare.testing;

import flare.util.io.DiskSet;
import flare.util.io.DiskSet.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** A set of disks that fail and return only when the test says so. Each directory counts as a separate volume. */
public final class ManualDisks implements DiskSet {

    /** Runs on each thread that lists the healthy disks. */
    public volatile Runnable beforeListing = () -> {};

    private final List<Path> directories;
    private final Map<Integer, Disk> healthy = new ConcurrentSkipListMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final List<Disk> reported = new CopyOnWriteArrayList<>();
    private final Set<Disk> unmounted = ConcurrentHashMap.newKeySet();
    private final List<Path> opening = new CopyOnWriteArrayList<>();
    private final List<Disk> readOnly = new CopyOnWriteArrayList<>();
    private final AtomicLong generations = new AtomicLong();
    private volatile Duration gracePeriod = Duration.ZERO;

    /** The default is long, because a sync on a busy machine may take seconds. */
    private volatile Duration accessTimeout = Duration.ofMinutes(1);

    /** Creates empty directories below {@code root} as the disks. */
    public static ManualDisks create(Path root, int count) throws IOException {
        List<Path> directories = new ArrayList<>();
        for (int number = 1; number <= count; number++) {
            directories.add(Files.createDirectory(root.resolve("disk" + number)));
        }
        return new ManualDisks(directories);
    }

    public ManualDisks(List<Path> directories) {
        this.directories = List.copyOf(directories);
        for (int index = 0; index < directories.size(); index++) {
            restore(index);
        }
    }

    public void setGracePeriod(Duration period) {
        gracePeriod = period;
    }

    @Override
    public Duration gracePeriod() {
        return gracePeriod;
    }

    public void restoreForMetadata(int index) {
        healthy.put(
                index,
                new Disk(
                        index,
                        directories.get(index),
                        "volume-" + index,
                        "device-" + index,
                        generations.incrementAndGet(),
                        true,
                        true));
    }

    public void fail(int index) {
        healthy.remove(index);
        listeners.forEach(Runnable::run);
    }

    public void makeReadOnly(int index) {
        healthy().stream().filter(disk -> disk.index() == index).forEach(readOnly::add);
        fail(index);
    }

    /** Unmounts a disk, but leaves it in {@link #healthy}, as between two checks. */
    public void unmountUnnoticed(int index) {
        healthy().stream().filter(disk -> disk.index() == index).forEach(unmounted::add);
    }

    /** Takes a disk out of use, and reports it as being opened until it is restored. */
    public void delayOpening(int index) {
        opening.add(directories.get(index));
        fail(index);
    }

    public void restore(int index) {
        healthy.put(
                index,
                new Disk(
                        index,
                        directories.get(index),
                        "volume-" + index,
                        "volume-" + index,
                        generations.incrementAndGet(),
                        false,
                        false));
        readOnly.removeIf(disk -> disk.index() == index);
        opening.remove(directories.get(index));
        listeners.forEach(Runnable::run);
    }

    public void restoreReadOnly(int index) {
        readOnly.add(new Disk(
                index,
                directories.get(index),
                "volume-" + index,
                "volume-" + index,
                generations.incrementAndGet(),
                false,
                false));
        listeners.forEach(Runnable::run);
    }

    public List<Disk> reported() {
        return List.copyOf(reported);
    }

    @Override
    public List<Path> directories() {
        return directories;
    }

    @Override
    public List<Disk> healthy() {
        beforeListing.run();
        return List.copyOf(healthy.values());
    }

    @Override
    public List<Disk> readOnly() {
        return List.copyOf(readOnly);
    }

    @Override
    public List<Path> opening() {
        return List.copyOf(opening);
    }

    @Override
    public boolean isMounted(Disk disk) {
        return Files.isDirectory(disk.directory()) && !unmounted.contains(disk);
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public void reportError(Disk disk, Throwable cause) {
        reported.add(disk);
    }

    public void setAccessTimeout(Duration timeout) {
        accessTimeout = timeout;
    }

    @Override
    public Duration accessTimeout() {
        return accessTimeout;
    }
}
