package flare.util.io;

import flare.util.DaemonThreads;
import flare.util.io.DiskSet.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Reads and writes the copies of a small private file on the healthy disks. The disks are accessed in parallel and with
 * a time limit. A disk that hangs occupies one thread, and further calls for it fail at once. Thread-safe.
 */
public final class DiskCopies {

    private static final int MAX_BYTES = 1024 * 1024;

    /** An existing file. Its content is secret. */
    public static final class Content {

        private final byte[] bytes;
        private final Instant modified;
        private final Set<PosixFilePermission> permissions;

        private Content(byte[] bytes, PosixFileAttributes attributes) {
            this.bytes = bytes;
            this.modified = attributes.lastModifiedTime().toInstant();
            this.permissions = Set.copyOf(attributes.permissions());
        }

        public byte[] bytes() {
            return bytes.clone();
        }

        public Instant modified() {
            return modified;
        }

        public Set<PosixFilePermission> permissions() {
            return permissions;
        }
    }

    /**
     * The result of reading all copies.
     *
     * @param files the content on each readable disk, in the order of the disks, or empty if the disk lacks the file
     * @param failures the reason for each disk that could not be read
     */
    public record Copies(Map<Disk, Optional<Content>> files, Map<Disk, String> failures) {}

    @FunctionalInterface
    private interface Operation<T> {
        T run(Disk disk) throws IOException;
    }

    private final DiskSet disks;
    private final String name;
    private final Duration limit;
    private final ExecutorService threads = DaemonThreads.onDemand(DaemonThreads.named("flare-disk-copies"));
    private final Map<Disk, Future<?>> overdue = new HashMap<>();
    private final Map<Path, Future<?>> others = new HashMap<>();
    private final Map<Disk, String> reported = new HashMap<>();

    public DiskCopies(DiskSet disks, String name) {
        this.disks = disks;
        this.name = name;
        this.limit = disks.accessTimeout();
    }

    public Path path(Disk disk) {
        return disk.directory().resolve(name);
    }

    public DiskSet disks() {
        return disks;
    }

    /** Reads the copies on the healthy disks. If they have none, adds those on the read-only disks. */
    public synchronized Copies read() {
        List<Disk> healthy = disks.healthy();
        List<Disk> readOnly = disks.readOnly();
        List<Disk> present = Stream.concat(healthy.stream(), readOnly.stream()).toList();
        overdue.keySet().retainAll(present);
        reported.keySet().retainAll(present);
        Map<Disk, String> failures = new LinkedHashMap<>();
        Map<Disk, Optional<Content>> files = onEach(healthy, disk -> read(path(disk)), failures);
        if (files.values().stream().allMatch(Optional::isEmpty)) {
            // A failed disk without a readable copy must not prevent the creation of the file on the healthy disks.
            Map<Disk, Optional<Content>> last =
                    onEach(readOnly, disk -> read(path(disk)), healthy.isEmpty() ? failures : new HashMap<>());
            last.values().removeIf(Optional::isEmpty);
            files.putAll(last);
        }
        return new Copies(files, failures);
    }

    /** Reads the copies on the disks that are out of service, as far as that is possible. */
    public synchronized Map<Disk, Optional<Content>> readFailed() {
        return onEach(disks.readOnly(), disk -> read(path(disk)), new HashMap<>());
    }

    /** Reads a file that is not one of the copies, with the same time limit. Returns empty if it does not exist. */
    public Optional<Content> readOther(Path file) throws IOException {
        return onOther(file, () -> read(file));
    }

    /** Durably replaces a file that is not one of the copies, with the same time limit. */
    public void writeOther(Path file, byte[] content) throws IOException {
        onOther(file, () -> {
            DurableFiles.replacePrivate(file, content);
            return true;
        });
    }

    /** Accesses a file that is not one of the copies, with the same time limit. Fails at once while the file hangs. */
    public synchronized <T> T onOther(Path file, Callable<T> access) throws IOException {
        others.values().removeIf(Future::isDone);
        if (others.containsKey(file)) {
            throw new IOException(timeoutMessage(file));
        }
        Future<T> result = threads.submit(access);
        others.put(file, result);
        try {
            return await(result, file, System.nanoTime() + limit.toNanos());
        } finally {
            others.values().removeIf(Future::isDone);
        }
    }

    /** Deletes the copies on the given disks durably, and returns the reason for each disk on which that failed. */
    public synchronized Map<Disk, String> delete(List<Disk> targets) {
        Map<Disk, String> failures = new LinkedHashMap<>();
        onEach(
                targets,
                disk -> {
                    requireAvailable(disk);
                    Files.deleteIfExists(path(disk));
                    DurableFiles.sync(disk.directory());
                    return true;
                },
                failures);
        return failures;
    }

    /** Replaces the copies on the given disks durably, and returns the reason for each disk on which that failed. */
    public Map<Disk, String> write(Map<Disk, byte[]> contents) {
        return write("", contents);
    }

    /** Like {@link #write(Map)}, but writes to the file whose name has the given suffix. */
    public synchronized Map<Disk, String> write(String suffix, Map<Disk, byte[]> contents) {
        Map<Disk, byte[]> snapshot = Map.copyOf(contents);
        Map<Disk, String> failures = new LinkedHashMap<>();
        onEach(
                List.copyOf(contents.keySet()),
                disk -> {
                    requireAvailable(disk);
                    DurableFiles.replacePrivate(
                            disk.directory().resolve(name + suffix), snapshot.getOrDefault(disk, new byte[0]));
                    return true;
                },
                failures);
        return failures;
    }

    /** A disk may have been unmounted since its last check. Its mount point must stay empty. */
    private void requireAvailable(Disk disk) throws IOException {
        if (!disks.isMounted(disk) || !disks.healthy().contains(disk)) {
            throw new IOException("the disk " + disk.directory() + " is not available");
        }
    }

    private static Optional<Content> read(Path file) throws IOException {
        try (InputStream input = Files.newInputStream(file)) {
            return Optional.of(
                    new Content(input.readNBytes(MAX_BYTES), Files.readAttributes(file, PosixFileAttributes.class)));
        } catch (NoSuchFileException e) {
            DurableFiles.rejectDanglingLink(file);
            return Optional.empty();
        }
    }

    private <T> Map<Disk, T> onEach(List<Disk> targets, Operation<T> operation, Map<Disk, String> failures) {
        overdue.values().removeIf(Future::isDone);
        List<Map.Entry<Disk, Future<T>>> started = new ArrayList<>();
        for (Disk disk : targets) {
            if (overdue.containsKey(disk)) {
                failures.put(disk, timeoutMessage(path(disk)));
            } else {
                Callable<T> call = () -> operation.run(disk);
                started.add(Map.entry(disk, threads.submit(call)));
            }
        }
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        Map<Disk, T> results = new LinkedHashMap<>();
        for (Map.Entry<Disk, Future<T>> entry : started) {
            Disk disk = entry.getKey();
            try {
                results.put(disk, await(entry.getValue(), path(disk), deadlineNanos));
            } catch (IOException e) {
                overdue.put(disk, entry.getValue());
                String reason = IoReason.of(e);
                failures.put(disk, reason.contains(disk.directory().toString()) ? reason : path(disk) + ": " + reason);
                if (!reason.equals(reported.put(disk, reason))) {
                    disks.reportError(disk, e);
                }
            }
        }
        return results;
    }

    private <T> T await(Future<T> future, Path file, long deadlineNanos) throws IOException {
        try {
            return future.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new IOException(timeoutMessage(file), e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure
                    ? failure
                    : new IOException(file + ": " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + file);
        }
    }

    private String timeoutMessage(Path file) {
        return file + ": the disk did not respond within " + limit.toMillis() + " ms";
    }
}
