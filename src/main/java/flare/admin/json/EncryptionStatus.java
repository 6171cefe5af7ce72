package flare.admin.json;

import java.util.List;

/**
 * The JSON of {@code GET /admin/encryption}. No key is in it.
 *
 * @param masterKeys the last one is for new objects
 * @param missing fingerprints of keys that this process's file lacks
 * @param memoryOnly the missing keys that the process still has in memory: a restart would lose them
 * @param file where this process has the key that opens them
 */
public record EncryptionStatus(List<Key> masterKeys, List<String> missing, List<String> memoryOnly, String file) {

    /**
     * @param openedBy fingerprint of the key in the file
     * @param created ISO 8601
     */
    public record Key(String id, String openedBy, String created) {}

    public EncryptionStatus {
        masterKeys = List.copyOf(masterKeys);
        missing = List.copyOf(missing);
        // An older server does not send this field.
        memoryOnly = memoryOnly == null ? List.of() : List.copyOf(memoryOnly);
    }
}
