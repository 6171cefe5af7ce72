package flare.admin.json;

/**
 * A disk of this process. Sizes and counts are -1 while they are unknown.
 *
 * @param uuid the id of the data node that owns the disk
 * @param state ok, full or failed; unknown if the node does not respond
 * @param chunks the number of chunks in the node's directory, counted periodically
 */
public record DiskStatus(String uuid, String state, long freeBytes, long totalBytes, long chunks) {}
