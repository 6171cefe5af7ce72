package flare.data.disk;

import flare.util.io.Inodes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory disk that loses unsynced file pages and directory entries in a crash, as measured on ext4 and xfs. It
 * also simulates short writes, a full disk, fsync failures, and a power cut after a given number of changes.
 */
public final class ForgetfulDisk implements Disk {

    /** Syncs that the disk can ignore, to simulate a store that omits them. */
    public enum IgnoredSync {
        NO_FILE_SYNC,
        NO_DIRECTORY_SYNC
    }

    private final ForgetfulNode.Directory root = new ForgetfulNode.Directory();
    private final Set<Path> locked = new HashSet<>();
    private final Set<Path> unreadable = new HashSet<>();
    private final Set<Path> lost = new HashSet<>();
    private final Set<IgnoredSync> bugs = EnumSet.noneOf(IgnoredSync.class);
    private final Random random;
    private boolean spaceUnknown;
    private long capacity = Long.MAX_VALUE / 4;
    private long changesLeft = Long.MAX_VALUE;
    private long changes;
    private boolean syncFails;
    private boolean copyOnWrite;
    private @Nullable IOException createFault;
    private int life;

    public ForgetfulDisk(Random random) {
        this.random = random;
    }

    public synchronized void plant(IgnoredSync bug) {
        bugs.add(bug);
    }

    public synchronized void setCapacity(long bytes) {
        capacity = bytes;
    }

    /** From now on, overwriting bytes needs free space for the new ones, as on btrfs and ZFS. */
    public synchronized void useCopyOnWrite() {
        copyOnWrite = true;
    }

    /** Shrinks the disk until only this many bytes are free, as if another program had filled it. */
    public synchronized void leaveFree(long bytes) {
        capacity = root.bytes() + bytes;
    }

    /** Makes queries for free space fail, as on a completely failed disk. */
    public synchronized void failSpace(boolean fail) {
        spaceUnknown = fail;
    }

    public synchronized void failSyncs(boolean fail) {
        syncFails = fail;
    }

    /** Makes reads of this file fail. Its directory entry still works. */
    public synchronized void failReads(Path file) {
        unreadable.add(file);
    }

    /** Makes all files readable again. */
    public synchronized void restoreReads() {
        unreadable.clear();
    }

    /** Makes opening this file fail, as if the file system had lost its metadata. */
    public synchronized void failOpens(Path file) {
        lost.add(file);
    }

    synchronized void failCreates(IOException fault) {
        createFault = fault;
    }

    /** Allows {@code count} more changes, and then fails all operations until {@link #crash}. */
    public synchronized void cutPowerAfter(long count) {
        changesLeft = count;
    }

    /** Returns the number of changes so far. */
    public synchronized long changes() {
        return changes;
    }

    /** Simulates the worst crash, which loses everything unsynced, and restores power. */
    public synchronized void crash() {
        crash(unsynced -> false);
    }

    /** Simulates a crash in which each unsynced name and page survives at random. */
    public synchronized void crashAtRandom() {
        crash(unsynced -> random.nextBoolean());
    }

    private void crash(ForgetfulNode.Luck luck) {
        root.crash(luck);
        locked.clear();
        changesLeft = Long.MAX_VALUE;
        life++;
    }

    /** Returns the contents of a file. */
    public synchronized byte[] bytes(Path file) throws IOException {
        ForgetfulNode.File node = file(file);
        return node.read(0, node.length());
    }

    /** Replaces the contents of a file without the store's knowledge. */
    public synchronized void replace(Path file, byte[] bytes) throws IOException {
        file(file).replace(bytes);
    }

    /** Returns the names in a directory. */
    public synchronized List<String> names(Path directory) throws IOException {
        return List.copyOf(directory(directory).live.keySet());
    }

    @Override
    public synchronized void createDirectory(Path directory) throws IOException {
        change();
        Map<String, ForgetfulNode> entries = parent(directory).live;
        if (entries.get(name(directory)) instanceof ForgetfulNode.File) {
            throw new FileAlreadyExistsException(directory.toString());
        }
        entries.computeIfAbsent(name(directory), name -> new ForgetfulNode.Directory());
    }

    @Override
    public synchronized void syncDirectory(Path directory) throws IOException {
        change();
        failSync();
        if (!bugs.contains(IgnoredSync.NO_DIRECTORY_SYNC)) {
            directory(directory).sync();
        }
    }

    @Override
    public synchronized DiskFile create(Path file) throws IOException {
        change();
        if (createFault != null) {
            throw createFault;
        }
        ForgetfulNode.File node = new ForgetfulNode.File();
        if (parent(file).live.putIfAbsent(name(file), node) != null) {
            throw new FileAlreadyExistsException(file.toString());
        }
        return new OpenFile(node, file);
    }

    @Override
    public synchronized DiskFile open(Path file) throws IOException {
        refuseWithoutPower();
        if (lost.contains(file) && exists(file)) {
            throw new FileSystemException(file.toString(), null, "Structure needs cleaning");
        }
        return new OpenFile(file(file), file);
    }

    @Override
    public synchronized DiskFile reopen(Path file) throws IOException {
        change();
        return new OpenFile(file(file), file);
    }

    @Override
    public synchronized boolean exists(Path path) {
        try {
            return find(path) != null;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public synchronized long size(Path file) throws IOException {
        return file(file).length();
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        change();
        ForgetfulNode.Directory target = parent(to);
        ForgetfulNode node = parent(from).live.remove(name(from));
        if (node == null) {
            throw new NoSuchFileException(from.toString());
        }
        target.live.put(name(to), node);
    }

    @Override
    public synchronized void delete(Path file) throws IOException {
        change();
        if (parent(file).live.remove(name(file)) == null) {
            throw new NoSuchFileException(file.toString());
        }
    }

    @Override
    public void list(Path directory, Consumer<String> name) throws IOException {
        names(directory).forEach(name);
    }

    @Override
    public synchronized Space space(Path directory) throws IOException {
        if (spaceUnknown) {
            throw new IOException("Input/output error");
        }
        return new Space(capacity, capacity - root.bytes());
    }

    @Override
    public synchronized Closeable lock(Path file) throws IOException {
        refuseWithoutPower();
        if (!locked.add(file)) {
            throw new LockedException(file);
        }
        int mine = life;
        return () -> {
            synchronized (this) {
                if (mine == life) {
                    locked.remove(file);
                }
            }
        };
    }

    @Override
    public DiskFile createLarge(Path file) throws IOException {
        return create(file);
    }

    @Override
    public boolean hasFile(Path file) {
        return exists(file);
    }

    @Override
    public Optional<Inodes> inodes(Path directory) {
        return Optional.empty();
    }

    @Override
    public Closeable lockExisting(Path file) throws IOException {
        return lock(file);
    }

    @Override
    public Closeable lockForReading(Path file) throws IOException {
        return lock(file);
    }

    private void change() throws IOException {
        if (changesLeft <= 0) {
            throw new IOException("the power is off");
        }
        changesLeft--;
        changes++;
    }

    private void refuseWithoutPower() throws IOException {
        if (changesLeft <= 0) {
            throw new IOException("the power is off");
        }
    }

    private void failSync() throws IOException {
        if (syncFails) {
            throw new IOException("Input/output error");
        }
    }

    private ForgetfulNode.File file(Path path) throws IOException {
        ForgetfulNode node = find(path);
        if (node == null) {
            throw new NoSuchFileException(path.toString());
        }
        if (node instanceof ForgetfulNode.File file) {
            return file;
        }
        throw new IrregularFileException(path);
    }

    private ForgetfulNode.Directory directory(Path path) throws IOException {
        if (find(path) instanceof ForgetfulNode.Directory directory) {
            return directory;
        }
        throw new NoSuchFileException(path.toString());
    }

    private ForgetfulNode.Directory parent(Path path) throws IOException {
        Path parent = path.toAbsolutePath().getParent();
        return parent == null ? root : directory(parent);
    }

    private @Nullable ForgetfulNode find(Path path) throws IOException {
        ForgetfulNode node = root;
        for (Path name : path.toAbsolutePath()) {
            if (!(node instanceof ForgetfulNode.Directory directory)) {
                return null;
            }
            node = directory.live.get(name.toString());
        }
        return node;
    }

    private static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    private final class OpenFile implements DiskFile {

        private final ForgetfulNode.File node;
        private final Path path;
        private final int born = life;

        OpenFile(ForgetfulNode.File node, Path path) {
            this.node = node;
            this.path = path;
        }

        @Override
        public int write(ByteBuffer bytes) throws IOException {
            synchronized (ForgetfulDisk.this) {
                refuseAfterCrash();
                change();
                int count = bytes.remaining() > 1 ? 1 + random.nextInt(bytes.remaining()) : bytes.remaining();
                if (root.bytes() + count > capacity) {
                    throw new IOException("No space left on device");
                }
                byte[] appended = new byte[count];
                bytes.get(appended);
                node.append(appended);
                return count;
            }
        }

        @Override
        public void overwrite(ByteBuffer bytes, long position) throws IOException {
            synchronized (ForgetfulDisk.this) {
                refuseAfterCrash();
                change();
                if (copyOnWrite && root.bytes() + Math.max(BLOCK_BYTES, bytes.remaining()) > capacity) {
                    throw new IOException("No space left on device");
                }
                byte[] replacing = new byte[bytes.remaining()];
                bytes.get(replacing);
                node.writeOver(replacing, (int) position);
            }
        }

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            synchronized (ForgetfulDisk.this) {
                refuseAfterCrash();
                refuseWithoutPower();
                if (unreadable.contains(path)) {
                    throw new IOException("Input/output error");
                }
                int count = (int) Math.min(into.remaining(), node.length() - position);
                if (count <= 0) {
                    return -1;
                }
                int some = 1 + random.nextInt(count);
                into.put(node.read((int) position, (int) position + some));
                return some;
            }
        }

        @Override
        public long size() {
            return node.length();
        }

        @Override
        public void sync() throws IOException {
            synchronized (ForgetfulDisk.this) {
                refuseAfterCrash();
                change();
                if (syncFails) {
                    node.failSync();
                }
                failSync();
                if (!bugs.contains(IgnoredSync.NO_FILE_SYNC)) {
                    node.sync();
                }
            }
        }

        @Override
        public void close() {}

        private void refuseAfterCrash() throws IOException {
            if (born != life) {
                throw new IOException("opened before the crash");
            }
        }
    }
}
