package flare.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The space of the whole cluster, in bytes.
 *
 * @param counted false while the stored data is being counted after an upgrade; {@code stored} is then all zero
 * @param stored the logical size of the data
 * @param raw the usage of the data nodes' disks
 * @param room the usable capacity, after accounting for copies or parity
 * @param classes the part of that capacity in each disk class, starting with the default one; empty without classes
 */
public record SpaceTotals(
        boolean counted,
        Stored stored,
        Raw raw,
        Capacity room,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Capacity> classes) {

    public SpaceTotals {
        classes = Collections.unmodifiableMap(new LinkedHashMap<>(Objects.requireNonNullElse(classes, Map.of())));
    }

    /** Returns the capacity of the default class, or of the whole store if it has no classes. */
    public Capacity roomByDefault() {
        return classes.values().stream().findFirst().orElse(room);
    }

    /**
     * Logical sizes, which do not include replication.
     *
     * @param objectBytes the size of current versions
     * @param olderBytes the size of noncurrent versions
     * @param uploadBytes the size of the parts of open multipart uploads
     * @param blobBytes the size of the blobs in use; copied objects share blobs, and small objects have none
     * @param deadBytes the size of unreferenced blobs that still have copies
     * @param heldBytes a lower bound on the bytes that belong to no object or part, but cannot be reclaimed because
     *     another range of the same blob is still in use
     */
    public record Stored(
            long objectBytes, long olderBytes, long uploadBytes, long blobBytes, long deadBytes, long heldBytes) {

        public long bytes() {
            return objectBytes + olderBytes + uploadBytes;
        }
    }

    /**
     * Disk usage, excluding lost and removed nodes.
     *
     * @param reserveBytes the free space that new copies must not use
     * @param freedCopies the copies waiting for deletion
     * @param freedBytes the size of those copies, as far as it is known
     * @param trashBytes the size of deleted copies that are still on the disks
     * @param unheardNodes the nodes that have not reported their disk yet
     */
    public record Raw(
            long totalBytes,
            long freeBytes,
            long reserveBytes,
            long copyBytes,
            long freedCopies,
            long freedBytes,
            long trashBytes,
            int unheardNodes) {}

    /**
     * The usable capacity. Each copy of a chunk needs a different node, so one small node can limit the total.
     *
     * @param totalBytes the capacity if the disks were empty
     * @param freeBytes the remaining capacity
     * @param codingScheme the scheme that the capacity is computed for, or null if it is computed for copies
     */
    public record Capacity(
            int copies,
            long totalBytes,
            long freeBytes,
            @Nullable String codingScheme) {}
}
