package flare.data.disk;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports which ranges of a file are in the page cache, so that a caller can read them without waiting for the disk.
 * Java offers the system call {@code mincore} only for a memory mapping. This class never reads from the mapping,
 * because an I/O error would then be a signal instead of an exception. Used by one thread at a time.
 */
public final class CachedPages implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CachedPages.class);

    /** Empty if this JVM cannot remove a mapping. The mapping would keep a deleted file's space until it is collected. */
    private static final Optional<Unmapper> UNMAPPER = Unmapper.find();

    private static final boolean MAY_CALL_MINCORE =
            mayCallMincore(Path.of("/proc/self/status"), System.getenv("FLARE_ALLOW_MINCORE"));

    private @Nullable MappedByteBuffer mapping;

    private CachedPages(MappedByteBuffer mapping) {
        this.mapping = mapping;
    }

    /**
     * Returns false if a system call filter might forbid the call. A filter can kill the process instead of failing the
     * call, as the systemd units of earlier releases do.
     *
     * @param status the process's status file
     * @param allowed "true" if whoever has set up the filter allows the call
     */
    static boolean mayCallMincore(Path status, @Nullable String allowed) {
        try {
            return "true".equals(allowed)
                    || Files.readAllLines(status, StandardCharsets.ISO_8859_1).contains("Seccomp:\t0");
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns empty unless the file is cached from the position to its end. In a partly cached file, even a read of a
     * cached range can wait for the disk, because it makes the kernel read ahead. This method may block.
     */
    static Optional<CachedPages> ifCachedFrom(FileChannel file, long position) {
        if (!MAY_CALL_MINCORE || UNMAPPER.isEmpty()) {
            return Optional.empty();
        }
        CachedPages pages = null;
        try {
            int size = Math.toIntExact(file.size());
            pages = new CachedPages(file.map(FileChannel.MapMode.READ_ONLY, 0, size));
            if (pages.contains(position, (int) (size - position))) {
                return Optional.of(pages);
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot check whether a file is in the page cache", e);
        }
        if (pages != null) {
            pages.close();
        }
        return Optional.empty();
    }

    /** Returns true if the whole range is in the page cache at this moment. Never waits for the disk. */
    public boolean contains(long position, int length) {
        return mapping != null
                && position >= 0
                && length >= 0
                && position + length <= mapping.capacity()
                && mapping.slice((int) position, length).isLoaded();
    }

    @Override
    public void close() {
        MappedByteBuffer mapped = mapping;
        mapping = null;
        if (mapped != null) {
            UNMAPPER.orElseThrow().unmap(mapped);
        }
    }

    /**
     * Calls {@code Unsafe.invokeCleaner}. An {@code Arena} is unsuitable: a confined one cannot move between threads as
     * this mapping does, and closing a shared one needs a handshake with every thread of the JVM.
     */
    private record Unmapper(Object unsafe, Method invokeCleaner) {

        static Optional<Unmapper> find() {
            try {
                Class<?> type = Class.forName("sun.misc.Unsafe");
                Field instance = type.getDeclaredField("theUnsafe");
                instance.setAccessible(true);
                Unmapper unmapper = new Unmapper(instance.get(null), type.getMethod("invokeCleaner", ByteBuffer.class));
                unmapper.unmap(ByteBuffer.allocateDirect(1));
                return Optional.of(unmapper);
            } catch (ReflectiveOperationException | RuntimeException e) {
                LOG.debug("This JVM cannot remove memory mappings, so all reads use the disk threads", e);
                return Optional.empty();
            }
        }

        void unmap(ByteBuffer buffer) {
            try {
                invokeCleaner.invoke(unsafe, buffer);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Cannot remove a memory mapping", e);
            }
        }
    }
}
