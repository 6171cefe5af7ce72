package flare.object.common;

import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.util.memory.MemoryBudget;
import flare.util.memory.MemoryBudget.Reservation;
import java.util.Optional;

/**
 * Admission control for uploads and downloads. Each transfer reserves its maximum memory use from the heap budget,
 * which transfers share with client connections. Downloads have an additional limit, {@code download-memory}.
 *
 * <p>A transfer is admitted only if several more of the same size would still fit. Large transfers are therefore
 * rejected first, and slow readers of large objects cannot block reads of small ones. Thread-safe.
 */
public final class TransferAdmission {

    /** The capacity of an upload's hash queue. It includes hashed pieces that the chunker has not consumed yet. */
    public static final int HASH_QUEUE_PIECES = 8;

    /** The memory of a full hash queue, if every piece has the maximum size of a socket or TLS read. */
    private static final long HASH_QUEUE_BYTES = HASH_QUEUE_PIECES * 320 * 1024L;

    private static final int HASH_QUEUE_SHARE_DIVISOR = 32;

    /** A transfer is admitted only if this many of its size would fit, or if half of the budget stays free. */
    private static final int HEADROOM_FACTOR = 32;

    private static final double PRESSURE_THRESHOLD = 0.75;

    /** Estimated peak memory of an upload: the buffers in the socket, HTTP parser, chunker and disk writer. */
    private static final long MAX_UPLOAD_BYTES = 1024 * 1024;

    private static final long MIN_UPLOAD_BYTES = 64 * 1024;

    /**
     * Estimated peak memory of a download: four 256 KiB buffers (at the socket, in transit, and two read ahead), plus
     * the overhead of the stream.
     */
    private static final long MAX_DOWNLOAD_BYTES = (4 * 256 + 32) * 1024;

    private static final long MIN_DOWNLOAD_BYTES = 128 * 1024;

    /** Estimated memory of a chunk that another process has begun to send. */
    private static final long OPEN_CHUNK_BYTES = 512 * 1024;

    private static final int READ_AHEAD_SHARE_DIVISOR = 16;

    /** Large transfers must leave 1/16 of the heap budget free for small requests and for sending error responses. */
    private static final int CONNECTION_SHARE_DIVISOR = 16;

    private final MemoryBudget heap;
    private final MemoryBudget downloads;
    private final MemoryBudget hashQueues;
    private final MemoryBudget readAhead;
    private final CodingMemory coding;

    public TransferAdmission(MemoryBudget heap, ByteSize downloadLimit) {
        this.heap = heap;
        this.downloads = heap.child(downloadLimit);
        this.hashQueues = heap.child(new ByteSize(heap.limit() / HASH_QUEUE_SHARE_DIVISOR));
        this.readAhead = heap.child(new ByteSize(heap.limit() / READ_AHEAD_SHARE_DIVISOR));
        this.coding = new CodingMemory(heap, heap.limit() / CONNECTION_SHARE_DIVISOR);
    }

    /** Reserves memory for an upload, or throws SLOW_DOWN. An upload of unknown length counts as a large one. */
    public Reservation admitUpload(Optional<Long> length) {
        long bytes = MIN_UPLOAD_BYTES + Math.min(MAX_UPLOAD_BYTES - MIN_UPLOAD_BYTES, length.orElse(Long.MAX_VALUE));
        return heap.tryReserve(bytes, admissionHeadroom(bytes)).orElseThrow(this::heapExhausted);
    }

    /**
     * Reserves memory for a hash queue, which lets an admitted upload compute its MD5 on another thread. Returns empty if
     * the body is too short to benefit, or if memory is scarce.
     */
    public Optional<Reservation> tryReserveHashQueue(Optional<Long> length) {
        return length.orElse(Long.MAX_VALUE) > MAX_UPLOAD_BYTES && hasSpareMemory()
                ? hashQueues.tryReserve(HASH_QUEUE_BYTES, 0)
                : Optional.empty();
    }

    public record ReadAhead(int chunks, Reservation memory) {}

    /**
     * Reserves memory for the read-ahead of an admitted download. Grants between one and {@code wanted} chunks.
     *
     * @param areLocal true if this process stores the chunks, which then take no memory before they are read
     */
    public ReadAhead reserveReadAhead(int wanted, boolean areLocal) {
        if (areLocal) {
            return new ReadAhead(wanted, readAhead.reserve(0));
        }
        int further = Math.clamp(hasSpareMemory() ? readAhead.available() / OPEN_CHUNK_BYTES : 0, 0, wanted - 1);
        return new ReadAhead(1 + further, readAhead.reserve(further * OPEN_CHUNK_BYTES));
    }

    private boolean hasSpareMemory() {
        return heap.reserved() < heap.limit() / 4;
    }

    /** Reserves memory for a download, or throws SLOW_DOWN. */
    public Reservation admitDownload(long length) {
        long bytes = Math.min(MAX_DOWNLOAD_BYTES, MIN_DOWNLOAD_BYTES + length);
        // A very small download budget cannot provide the usual headroom, but must still admit one download.
        long headroom = Math.min(headroom(bytes, downloads), Math.max(0, downloads.limit() - bytes));
        Reservation reservation = downloads
                .tryReserve(bytes, headroom)
                .orElseThrow(() -> exhausted("downloads", downloads, "that download-memory allows"));
        if (heap.available() < admissionHeadroom(bytes)) {
            reservation.close();
            throw heapExhausted();
        }
        return reservation;
    }

    public CodingMemory coding() {
        return coding;
    }

    public boolean isHeapUnderPressure() {
        return heap.reserved() > PRESSURE_THRESHOLD * (heap.limit() - heapHeadroom(MAX_UPLOAD_BYTES));
    }

    public boolean isCodingUnderPressure() {
        return coding.isFullerThan(PRESSURE_THRESHOLD);
    }

    public boolean areDownloadsUnderPressure() {
        return isHeapUnderPressure()
                || downloads.reserved()
                        > PRESSURE_THRESHOLD * (downloads.limit() - headroom(MAX_DOWNLOAD_BYTES, downloads));
    }

    long downloadBytes() {
        return downloads.reserved();
    }

    /** The headroom is at most half of the budget. Otherwise a small budget would admit only one large transfer. */
    private static long headroom(long bytes, MemoryBudget budget) {
        return Math.min((HEADROOM_FACTOR - 1) * bytes, budget.limit() / 2);
    }

    private long heapHeadroom(long bytes) {
        return headroom(bytes, heap) + (isLarge(bytes) ? heap.limit() / CONNECTION_SHARE_DIVISOR : 0);
    }

    /**
     * Returns the memory that must stay free when a transfer is admitted. Coding buffers may take the place of the
     * headroom for further large transfers, so that transfers queue for those buffers instead of being rejected. The
     * part for small requests always stays free.
     */
    private long admissionHeadroom(long bytes) {
        return heapHeadroom(bytes) - (isLarge(bytes) ? Math.min(headroom(bytes, heap), coding.reserved()) : 0);
    }

    private static boolean isLarge(long bytes) {
        return bytes > MAX_UPLOAD_BYTES / 2;
    }

    private FlareException heapExhausted() {
        return exhausted("connections and transfers", heap, "available to them in the server's heap");
    }

    private static FlareException exhausted(String users, MemoryBudget budget, String limitSource) {
        return new FlareException(
                        Fault.SLOW_DOWN,
                        "Not enough memory for this request: active " + users + " have reserved "
                                + new ByteSize(Math.max(0, budget.reserved())).format() + " of the "
                                + new ByteSize(budget.limit()).format() + " " + limitSource)
                .shownToClients();
    }
}
