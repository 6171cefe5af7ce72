package flare.telemetry.audit;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects the fields of one audit line while a request is served. Any thread may use it. */
public final class AuditEntry {

    /** The entry of every request while the audit log is off. It ignores all calls. */
    public static final AuditEntry NONE = new AuditEntry(null, AuditApi.S3);

    /** The outcome for one key of DeleteObjects. An empty string stands for an absent value. */
    public record DeletedObject(String key, String versionId, String deleteMarkerVersionId, String error) {}

    private final @Nullable Consumer<Map<AuditField, Object>> log;
    private final Map<AuditField, Object> fields = new EnumMap<>(AuditField.class);
    private boolean finished;

    AuditEntry(@Nullable Consumer<Map<AuditField, Object>> log, AuditApi api) {
        this.log = log;
        fields.put(AuditField.API, api);
    }

    /** Returns false if the audit log is off, so that callers can skip the work of computing values. */
    public boolean isOn() {
        return log != null;
    }

    /** Sets a field. The line omits a field whose text is empty. */
    public AuditEntry set(AuditField field, String text) {
        return put(field, text);
    }

    public AuditEntry set(AuditField field, long number) {
        return isOn() ? put(field, number) : this;
    }

    public AuditEntry setApi(AuditApi api) {
        return put(AuditField.API, api);
    }

    public AuditEntry setAborted() {
        return put(AuditField.ABORTED, true);
    }

    public AuditEntry setObjects(List<DeletedObject> objects) {
        return put(AuditField.OBJECTS, objects);
    }

    /** The supplier is called when the line is written, because a slow operation can fail after its status is sent. */
    public AuditEntry setError(Supplier<String> code) {
        return put(AuditField.ERROR, code);
    }

    public synchronized Optional<String> requestId() {
        return Optional.ofNullable((String) fields.get(AuditField.REQUEST));
    }

    synchronized Map<AuditField, Object> copyFields() {
        return new EnumMap<>(fields);
    }

    private AuditEntry put(AuditField field, Object value) {
        if (isOn()) {
            synchronized (this) {
                fields.put(field, value);
            }
        }
        return this;
    }

    /** Queues the line without blocking. Only the first call has an effect. */
    public void finish() {
        if (log == null) {
            return;
        }
        Map<AuditField, Object> complete;
        synchronized (this) {
            if (finished) {
                return;
            }
            finished = true;
            complete = new EnumMap<>(fields);
        }
        log.accept(complete);
    }
}
