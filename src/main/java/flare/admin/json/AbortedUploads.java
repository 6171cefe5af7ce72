package flare.admin.json;

/** @param more whether more uploads matched than the limit allowed; those are still open */
public record AbortedUploads(int aborted, boolean more) {}
