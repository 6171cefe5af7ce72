package flare.model.layout;

import flare.model.BlobId;

/**
 * A request to write the successor of a blob.
 *
 * @param source the blob to read: {@code blob} itself, or one of its predecessors, which have the same bytes
 */
public record BlobRewrite(BlobId blob, BlobId source, long size) {}
