package flare.config;

import flare.config.value.Allowed;
import flare.config.value.NotAllowedException;
import flare.model.ByteSize;
import java.time.Duration;

/** Settings of the write path and the read path. */
public record ObjectSettings(
        ByteSize chunkSize,
        int copies,
        int writeQuorum,
        ByteSize inlineLimit,
        Etag etag,
        ByteSize maxObjectSize,
        ByteSize minPartSize,
        ByteSize maxCopySize,
        ByteSize maxUserMetadata,
        int maxUploads,
        ByteSize uploadMemory,
        ByteSize downloadMemory,
        int uploadChunksInFlight,
        int readAhead,
        ByteSize copyLagLimit,
        Duration copyLagTime,
        Duration slowDiskWait,
        Duration commitTimeout,
        Duration readStallTimeout,
        Duration readHedgeAfter,
        int readHedgePercent) {

    public static final ByteSize MIN_CHUNK = new ByteSize(64 * 1024);
    public static final ByteSize MAX_CHUNK = ByteSize.mebibytes(64);
    public static final ByteSize MAX_INLINE = new ByteSize(64 * 1024);

    public static final ByteSize MIN_UPLOAD_MEMORY = ByteSize.mebibytes(16);
    public static final ByteSize MIN_DOWNLOAD_MEMORY = ByteSize.mebibytes(32);

    /** The heap that is reserved for the server's own use. */
    private static final ByteSize SERVER_HEAP = ByteSize.mebibytes(48);

    public enum Etag {
        MD5,
        FAST
    }

    public ObjectSettings {
        if (chunkSize.bytes() < MIN_CHUNK.bytes()
                || chunkSize.bytes() > MAX_CHUNK.bytes()
                || chunkSize.bytes() % MIN_CHUNK.bytes() != 0) {
            throw new NotAllowedException("chunk-size", "a multiple of 64KiB up to 64MiB");
        }
        Allowed.atLeast("copies", copies, 1);
        if (writeQuorum < 0 || writeQuorum > copies) {
            throw new NotAllowedException(
                    "write-quorum", "0 (a majority) or a number from 1 to the value of copies (" + copies + ")");
        }
        Allowed.atMost("inline-limit", inlineLimit, MAX_INLINE, "64KiB");
        Allowed.positive("min-part-size", minPartSize);
        Allowed.positive("max-copy-size", maxCopySize);
        Allowed.atLeast("max-uploads", maxUploads, 1);
        if (uploadMemory.bytes() != 0 && uploadMemory.bytes() < MIN_UPLOAD_MEMORY.bytes()) {
            throw new NotAllowedException("upload-memory", "0 (a quarter of the heap) or at least 16MiB");
        }
        if (downloadMemory.bytes() != 0 && downloadMemory.bytes() < MIN_DOWNLOAD_MEMORY.bytes()) {
            throw new NotAllowedException("download-memory", "0 (a share of the heap) or at least 32MiB");
        }
        Allowed.atLeast("upload-chunks-in-flight", uploadChunksInFlight, 1);
        Allowed.atLeast("read-ahead", readAhead, 0);
        Allowed.positive("copy-lag-limit", copyLagLimit);
        Allowed.positive("copy-lag-time", copyLagTime);
        Allowed.positive("commit-timeout", commitTimeout);
        Allowed.positive("read-stall-timeout", readStallTimeout);
        Allowed.positive("read-hedge-after", readHedgeAfter);
        if (readHedgePercent < 0 || readHedgePercent > 100) {
            throw new NotAllowedException("read-hedge-percent", "0 (never) to 100");
        }
    }

    /** Returns {@code upload-memory}, which defaults to a quarter of the heap. */
    public ByteSize uploadBudget() {
        long quarter = Runtime.getRuntime().maxMemory() / 4;
        return uploadMemory.bytes() > 0 ? uploadMemory : new ByteSize(Math.max(MIN_UPLOAD_MEMORY.bytes(), quarter));
    }

    /** Returns the total memory budget for connections, uploads and downloads. It exceeds the download budget. */
    public ByteSize clientBudget() {
        return new ByteSize(Math.max(heapForClients(), downloadBudget().bytes() + MIN_UPLOAD_MEMORY.bytes()));
    }

    /** Returns {@code download-memory}, which defaults to five eighths of the heap, or less if the heap is small. */
    public ByteSize downloadBudget() {
        long share = Math.min(Runtime.getRuntime().maxMemory() / 8 * 5, heapForClients() - MIN_UPLOAD_MEMORY.bytes());
        return downloadMemory.bytes() > 0 ? downloadMemory : new ByteSize(Math.max(MIN_DOWNLOAD_MEMORY.bytes(), share));
    }

    /** Returns the heap available for client requests: three quarters of the heap, minus the server's own share. */
    private static long heapForClients() {
        return Runtime.getRuntime().maxMemory() / 4 * 3 - SERVER_HEAP.bytes();
    }
}
