package flare.data.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Optional;

/**
 * Allocates memory in the transparent huge pages of Linux. A direct write from small pages reaches the disk as hundreds
 * of scattered segments, which is slower than the page cache on virtual disks. An {@link Arena} alone cannot do this,
 * because it fills its memory with small pages before the kernel could be advised.
 */
@SuppressWarnings("restricted") // Like RocksDB, this class needs native access.
final class HugePages {

    private static final long PAGE_BYTES = 2 * 1024 * 1024;
    private static final int PROT_READ_WRITE = 0x3;
    private static final int MAP_PRIVATE_ANONYMOUS = 0x22;
    private static final long MAP_FAILED = -1;
    private static final int MADV_HUGEPAGE = 14;
    private static final int MADV_NOHUGEPAGE = 15;

    private static final MethodHandle MMAP = function(
            "mmap", FunctionDescriptor.of(ADDRESS, ADDRESS, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG));
    private static final MethodHandle MUNMAP = function("munmap", FunctionDescriptor.ofVoid(ADDRESS, JAVA_LONG));
    private static final MethodHandle MADVISE =
            function("madvise", FunctionDescriptor.ofVoid(ADDRESS, JAVA_LONG, JAVA_INT));

    private HugePages() {}

    /**
     * Returns memory that is freed with the arena, or empty if {@code mmap} fails. The kernel uses normal pages for any
     * remainder below 2 MiB, and for the whole range if no huge page is available.
     */
    static Optional<MemorySegment> allocate(long bytes, Arena arena) {
        long length = bytes + PAGE_BYTES;
        MemorySegment start =
                (MemorySegment) call(MMAP, MemorySegment.NULL, length, PROT_READ_WRITE, MAP_PRIVATE_ANONYMOUS, -1, 0L);
        if (start.address() == MAP_FAILED) {
            return Optional.empty();
        }
        MemorySegment aligned = start.reinterpret(length, arena, mapping -> call(MUNMAP, mapping, length))
                .asSlice(Math.floorMod(-start.address(), PAGE_BYTES), bytes);
        // If huge pages are enabled by default, the remainder would otherwise occupy a whole one.
        call(MADVISE, start, length, MADV_NOHUGEPAGE);
        call(MADVISE, aligned, bytes - bytes % PAGE_BYTES, MADV_HUGEPAGE);
        return Optional.of(aligned);
    }

    private static MethodHandle function(String name, FunctionDescriptor descriptor) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor);
    }

    private static Object call(MethodHandle function, Object... arguments) {
        try {
            return function.invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new IllegalStateException("Cannot call the C library", e);
        }
    }
}
