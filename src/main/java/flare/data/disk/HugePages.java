package flare.data.disk;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/**
 * Allocates memory in the transparent huge pages of Linux. A direct write from small pages reaches the disk as hundreds
 * of scattered segments, which is slower than the page cache on virtual disks. An {@link Arena} alone cannot do this,
 * because it fills its memory with small pages before the kernel could be advised.
 */
@SuppressWarnings("restricted") // Like RocksDB, this class needs native access.
final class HugePages {

    private static final long PAGE_BYTES = 2 * 1024 * 1024;

    private HugePages() {}

    /**
     * Returns memory that is freed with the arena, or empty if {@code mmap} fails. The kernel uses normal pages for any
     * remainder below 2 MiB, and for the whole range if no huge page is available.
     */
    static Optional<MemorySegment> allocate(long bytes, Arena arena) {
        long length = bytes + PAGE_BYTES;
        MemorySegment start = CLibrary.mapAnonymous(length);
        if (start.address() == CLibrary.MAP_FAILED) {
            return Optional.empty();
        }
        MemorySegment aligned = start.reinterpret(length, arena, mapping -> CLibrary.unmap(mapping, length))
                .asSlice(Math.floorMod(-start.address(), PAGE_BYTES), bytes);
        // If huge pages are enabled by default, the remainder would otherwise occupy a whole one.
        CLibrary.advise(start, length, CLibrary.MADV_NOHUGEPAGE);
        CLibrary.advise(aligned, bytes - bytes % PAGE_BYTES, CLibrary.MADV_HUGEPAGE);
        return Optional.of(aligned);
    }
}
