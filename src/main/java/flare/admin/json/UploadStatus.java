package flare.admin.json;

/** An open multipart upload. {@code initiated} is in ISO 8601, and {@code bytes} is the size of its parts. */
public record UploadStatus(String bucket, String key, String id, String initiated, int parts, long bytes) {}
