package flare.admin.json;

/** The JSON of {@code GET /admin/encryption/file-key}: a key encrypted with the cluster secret, in hexadecimal. */
public record EncryptedKey(String key) {}
