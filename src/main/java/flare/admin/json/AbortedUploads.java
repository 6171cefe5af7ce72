package flare.admin.json;

/** The result of aborting uploads. {@code more} is true if the limit was reached and matching uploads remain open. */
public record AbortedUploads(int aborted, boolean more) {}
