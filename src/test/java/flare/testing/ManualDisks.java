package flare.testing;

import flare.io.DiskSet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** A set of disks that fail and return only when the test says so. Each directory counts as a separate volume. */
public final class ManualDisks implements DiskSet {

    private final List<Path> directories;
    private final Map<Integer, Disk> healthy = new ConcurrentSkipListMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final List<Disk> reported = new CopyOnWriteArrayList<>();
    private final AtomicLong generations = new AtomicLong();

    public ManualDisks(List<Path> directories) {
        this.directories = List.copyOf(directories);
        for (int index = 0; index < directories.size(); index++) {
            restore(index);
        }
    }

    public void fail(int index) {
        healthy.remove(index);
        listeners.forEach(Runnable::run);
    }

    public void restore(int index) {
        healthy.put(index, new Disk(index, directories.get(index), "volume-" + index, generations.incrementAndGet()));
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
        return List.copyOf(healthy.values());
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public void reportError(Disk disk, Throwable cause) {
        reported.add(disk);
    }
}
