package flare.telemetry.audit;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.text.Durations;
import flare.telemetry.FinishedRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * Collects the finished S3 requests of this process for the readers that are polling. A record has the fields of an audit
 * line, with the same redaction. Without readers, a request costs only the call of {@link #isOn}. Thread-safe.
 */
public final class RequestTrace {
    static final int MAX_READERS = 8;
    static final int MAX_QUEUED_BYTES = 512 * 1024;

    /** A reader that does not poll for this long is forgotten. */
    static final Duration LEASE = Duration.ofSeconds(30);

    /**
     * The records since a reader's last poll.
     *
     * @param dropped the number of records that did not fit in the reader's queue
     * @param started true if the reader was unknown, so that nothing was collected before this poll
     */
    public record Page(List<String> records, long dropped, boolean started) {}

    private static final class Subscriber {
        private final TraceFilter filter;
        private final long polledNanos;
        private final List<String> records = new ArrayList<>();
        private int bytes;
        private long dropped;

        Subscriber(TraceFilter filter, long polledNanos) {
            this.filter = filter;
            this.polledNanos = polledNanos;
        }
    }

    private final LongSupplier nanoTime;
    private final Map<UUID, Subscriber> readers = new HashMap<>();
    private volatile boolean on;

    public RequestTrace(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    public boolean isOn() {
        return on;
    }

    /** Returns an entry that collects the fields of a request, even if the audit log is off. */
    public AuditEntry observe(AuditEntry audit) {
        return on && !audit.isOn() ? new AuditEntry(fields -> {}, AuditApi.S3) : audit;
    }

    /** Starts or continues to collect for a reader. Throws SLOW_DOWN if there are too many readers. */
    public synchronized Page poll(UUID id, TraceFilter filter) {
        expireReaders();
        if (readers.size() >= MAX_READERS && !readers.containsKey(id)) {
            throw new FlareException(
                    Fault.SLOW_DOWN,
                    MAX_READERS + " traces are running. Stop one, and try again after " + Durations.format(LEASE));
        }
        Subscriber before = readers.put(id, new Subscriber(filter, nanoTime.getAsLong()));
        on = true;
        return before == null ? new Page(List.of(), 0, true) : new Page(before.records, before.dropped, false);
    }

    /** @param details further members of the record */
    public synchronized void publish(FinishedRequest request, AuditEntry entry, Map<String, Object> details) {
        expireReaders();
        Map<AuditField, Object> fields = entry.copyFields();
        String record = "";
        for (Subscriber reader : readers.values()) {
            if (!reader.filter.matches(request, fields)) {
                continue;
            }
            if (reader.bytes >= MAX_QUEUED_BYTES) {
                reader.dropped++;
                continue;
            }
            record = record.isEmpty() ? render(request, fields, details) : record;
            reader.records.add(record);
            reader.bytes += record.length();
        }
    }

    private void expireReaders() {
        long now = nanoTime.getAsLong();
        readers.values().removeIf(reader -> now - reader.polledNanos > LEASE.toNanos());
        on = !readers.isEmpty();
    }

    private static String render(FinishedRequest request, Map<AuditField, Object> fields, Map<String, Object> details) {
        // Only the audit log's own handler sets these, and a record must not depend on whether that log is on.
        fields.keySet().removeAll(List.of(AuditField.HOST, AuditField.PATH, AuditField.QUERY, AuditField.USER_AGENT));
        fields.putAll(Map.of(
                AuditField.TIME, request.time().toString(),
                AuditField.REMOTE, request.remote(),
                AuditField.METHOD, request.method(),
                AuditField.STATUS, (long) request.status(),
                AuditField.BYTES_OUT, request.bytesOut(),
                AuditField.MILLIS, request.duration().toMillis()));
        return AuditJson.render(fields, details);
    }
}
