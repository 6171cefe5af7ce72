package flare.node.disks;

import flare.config.DataSettings;
import flare.data.disk.Disk;
import flare.util.DaemonThreads;
import flare.util.Poller;
import flare.util.io.DiskSet;
import flare.util.io.IoReason;
import flare.util.io.MetadataDirsRecord;
import flare.util.io.SpaceReserve;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The places for Raft peers: the disks in {@code flare.disks}, followed by the directories in {@code flare.metadata-dirs}. */
public final class MetadataDisks implements DiskSet, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataDisks.class);

    private final long startedNanos = System.nanoTime();
    private final DiskSet data;
    private final Mount.Finder mounts;
    private final List<Path> directories;
    private final Map<Integer, Disk> present = new ConcurrentSkipListMap<>();
    private final Map<Path, Path> mountPoints = new ConcurrentSkipListMap<>();
    private final Map<Path, String> problems = new ConcurrentSkipListMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /** One poller per directory, because its disk may hang. */
    private final List<Poller> pollers = new ArrayList<>();

    /** Starts to check the directories. It never creates one, because its file system may not be mounted. */
    public MetadataDisks(DiskSet data, List<Path> metadataDirs, DataSettings settings) {
        this(data, metadataDirs, settings, Mount::of);
    }

    MetadataDisks(DiskSet data, List<Path> metadataDirs, DataSettings settings, Mount.Finder mounts) {
        this.mounts = mounts;
        this.data = data;
        this.directories = Stream.concat(data.directories().stream(), metadataDirs.stream())
                .toList();
        DaemonThreads.start("metadata-dir", this::warnOfUnlisted);
        for (Path directory : metadataDirs) {
            SpaceReserve reserve = new SpaceReserve(directory);
            AtomicBoolean checked = new AtomicBoolean();
            Runnable check = () -> {
                check(directory, reserve);
                checked.set(true);
            };
            Poller poller = new Poller();
            pollers.add(poller);
            poller.repeat(Duration.ZERO, settings.diskCheckInterval(), check);
            DiskStartup.await(checked::get, settings.diskCheckTimeout());
        }
    }

    private void check(Path directory, SpaceReserve reserve) {
        int index = directories.indexOf(directory);
        Disk known = present.get(index);
        if (known != null && isMounted(known)) {
            reserve.maintain();
        } else if (known != null) {
            present.remove(index);
            listeners.forEach(Runnable::run);
        } else if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            report(directory, "is missing or not writable. Mount its disk, or create it for the server's user");
        } else if (mayBeMountedLate(directory)) {
            report(
                    directory,
                    "was in use, but is empty now. Mount its disk, or wait until Flare accepts it as a new one");
        } else {
            try {
                use(directory, mounts.find(directory), reserve);
            } catch (IOException e) {
                report(directory, "cannot be examined: " + IoReason.of(e));
            }
        }
    }

    private void use(Path directory, Mount mount, SpaceReserve reserve) {
        Path formerPoint = mountPoints.getOrDefault(directory, mount.point());
        if (!formerPoint.equals(mount.point()) && formerPoint.startsWith(mount.point())) {
            report(
                    directory,
                    "was on a disk mounted at " + formerPoint
                            + ". Mount the disk or its replacement there, or restart the server if the mount point has changed");
        } else if (admit(
                Disk.of(directories.indexOf(directory), directory, mount.volume(), System.nanoTime(), true, true))) {
            mountPoints.put(directory, mount.point());
            problems.remove(directory);
            reserve.create();
            listeners.forEach(Runnable::run);
        } else {
            report(directory, "shares its file system with another listed directory. Give each its own disk");
        }
    }

    /** Two peers on one disk would fail together. That is accepted only in a trial, where the data disks do so too. */
    private synchronized boolean admit(Disk disk) {
        List<Disk> dataDisks = data.healthy();
        boolean isTrial = dataDisks.stream().map(Disk::volume).distinct().count() < dataDisks.size();
        boolean isAdmitted =
                isTrial || healthy().stream().noneMatch(other -> other.volume().equals(disk.volume()));
        if (isAdmitted) {
            dataDisks.forEach(dataDisk -> record(dataDisk, disk.directory()));
            present.put(disk.index(), disk);
        }
        return isAdmitted;
    }

    private boolean mayBeMountedLate(Path directory) {
        return System.nanoTime() - startedNanos < gracePeriod().toNanos()
                && !MetadataDirsRecord.isMarked(directory)
                && recorded().anyMatch(directory::equals);
    }

    private Stream<Path> recorded() {
        return data.healthy().stream()
                .flatMap(disk -> {
                    try {
                        return MetadataDirsRecord.read(disk.directory()).directories().stream();
                    } catch (IOException e) {
                        return Stream.empty();
                    }
                })
                .distinct();
    }

    private void warnOfUnlisted() {
        recorded()
                .filter(directory -> !directories.contains(directory) && Files.exists(directory.resolve("meta")))
                .forEach(directory -> LOG.warn(
                        "{} holds metadata, but is not in FLARE_METADATA_DIRS. List it again, unless the server becomes HEALTHY without it.",
                        directory));
    }

    private static void record(Disk dataDisk, Path directory) {
        try {
            MetadataDirsRecord.add(dataDisk.directory(), directory);
        } catch (IOException e) {
            LOG.warn("Cannot record {} on the disk {}: {}", directory, dataDisk.directory(), IoReason.of(e));
        }
    }

    private void report(Path directory, String reason) {
        String problem = "The directory " + directory + " in flare.metadata-dirs " + reason + ".";
        if (!problem.equals(problems.put(directory, problem))) {
            LOG.warn("{}", problem);
        }
    }

    /** Describes each metadata directory that cannot be used. */
    public List<String> problems() {
        return List.copyOf(problems.values());
    }

    @Override
    public List<Path> directories() {
        return directories;
    }

    @Override
    public List<Disk> healthy() {
        return Stream.concat(data.healthy().stream(), present.values().stream()).toList();
    }

    @Override
    public List<Disk> readOnly() {
        return data.readOnly();
    }

    @Override
    public List<Path> opening() {
        return data.opening();
    }

    @Override
    public Duration gracePeriod() {
        return data.gracePeriod();
    }

    @Override
    public void onChange(Runnable listener) {
        data.onChange(listener);
        listeners.add(listener);
    }

    @Override
    public void reportError(Disk disk, Throwable cause) {
        if (!disk.metadataOnly()) {
            data.reportError(disk, cause);
        }
    }

    @Override
    public void close() {
        DaemonThreads.stop(pollers, "A check of flare.metadata-dirs");
    }
}
