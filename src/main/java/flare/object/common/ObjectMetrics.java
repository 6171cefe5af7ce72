package flare.object.common;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The metrics of the write path and the read path. No label contains a key or a bucket name. */
public final class ObjectMetrics {

    public final AtomicInteger uploads = new AtomicInteger();
    public final AtomicInteger reads = new AtomicInteger();

    private final MeterRegistry meters;
    private final Counter uploadedBytes;
    private final Counter downloadedBytes;
    private final Timer chunkWrites;
    private final Timer commits;

    public ObjectMetrics(MeterRegistry meters) {
        this.meters = meters;
        meters.gauge("flare.uploads.active", uploads);
        meters.gauge("flare.reads.active", reads);
        uploadedBytes = meters.counter("flare.upload.bytes");
        downloadedBytes = meters.counter("flare.download.bytes");
        chunkWrites = meters.timer("flare.chunk.write");
        commits = meters.timer("flare.commit");
    }

    public void watch(TransferAdmission admission) {
        meters.gauge("flare.download.memory.bytes", admission, TransferAdmission::downloadBytes);
    }

    public void uploaded(long bytes) {
        uploadedBytes.increment((double) bytes);
    }

    public void downloaded(long bytes) {
        downloadedBytes.increment((double) bytes);
    }

    public void chunkWritten(long nanos) {
        chunkWrites.record(nanos, TimeUnit.NANOSECONDS);
    }

    public void committed(long nanos) {
        commits.record(nanos, TimeUnit.NANOSECONDS);
    }

    public void copyFailed(String reason) {
        meters.counter("flare.copy.failures", "reason", reason).increment();
    }

    public void failedOver(String reason) {
        meters.counter("flare.read.failovers", "reason", reason).increment();
    }

    /** Counts a hedged request that was sent, or that was suppressed by the rate limit. */
    public void hedged(String outcome) {
        meters.counter("flare.read.hedges", "outcome", outcome).increment();
    }

    /** Counts a reconstruction of a shard for a degraded read. */
    public void reconstructed(String outcome) {
        meters.counter("flare.read.reconstructions", "outcome", outcome).increment();
    }

    /** Counts the result of verifying a copy after a read has reported the copy as damaged. */
    public void damage(String outcome) {
        meters.counter("flare.damaged.copies", "outcome", outcome).increment();
    }

    public void readAborted(String reason) {
        meters.counter("flare.reads.cut", "reason", reason).increment();
    }
}
