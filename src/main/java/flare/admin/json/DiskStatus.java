package flare.admin.json;

import org.jspecify.annotations.Nullable;

/**
 * A disk of this process. Sizes and counts are -1 while they are unknown.
 *
 * @param uuid the id of the data node that owns the disk, or empty if a listed disk has never had one
 * @param state ok, full or failed; unknown if the node does not respond
 * @param chunks the number of chunks in the node's directory, counted periodically
 * @param path the directory in {@code flare.disks}, or null without that setting
 * @param since the time at which the disk was last put into or taken out of service, in ISO 8601; null without
 *     {@code flare.disks}
 * @param reason the reason why the disk is out of service, with the remedy, or null
 * @param freeInodes an estimate; -1 also if the file system has no limit
 */
public record DiskStatus(
        String uuid,
        String state,
        long freeBytes,
        long totalBytes,
        long chunks,
        @Nullable String path,
        @Nullable String since,
        @Nullable String reason,
        long freeInodes) {

    public DiskStatus(String uuid, String state, long freeBytes, long totalBytes, long chunks) {
        this(uuid, state, freeBytes, totalBytes, chunks, null, null, null, -1);
    }
}
