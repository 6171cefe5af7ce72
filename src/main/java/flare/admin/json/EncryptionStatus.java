package flare.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of {@code GET /admin/encryption}. It contains no key material.
 *
 * @param masterKeys the master keys for SSE-S3; the last one encrypts new objects
 * @param missing the fingerprints of keys that are missing from this process's key file
 * @param memoryOnly the missing keys that the process still has in memory, which a restart would lose
 * @param file the path of this process's key file
 * @param copies the key files on the disks in {@code flare.disks}; omitted if there are none
 * @param staticKey the fingerprint of this process's static key; omitted if there is none
 * @param shares the files with key shares on the disks; omitted if there are none
 * @param shareLosses for each key, the lowest number of disk failures that leaves this process too few shares
 * @param vault omitted unless Vault is configured or needed
 */
public record EncryptionStatus(
        List<Key> masterKeys,
        List<String> missing,
        List<String> memoryOnly,
        String file,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> copies,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String staticKey,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> shares,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Integer> shareLosses,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Vault vault) {

    /**
     * @param key a description of the transit key
     * @param inUse true if the current file key is in Vault, or the first one will be
     * @param problem the reason why the last call to Vault failed
     */
    public record Vault(
            String key,
            boolean inUse,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String problem) {}

    /**
     * @param openedBy the fingerprint of the key in the key file that decrypts this master key
     * @param created the creation time in ISO 8601
     */
    public record Key(String id, String openedBy, String created) {}

    public EncryptionStatus {
        masterKeys = List.copyOf(masterKeys);
        missing = List.copyOf(missing);
        memoryOnly = List.copyOf(memoryOnly);
        copies = copies == null ? List.of() : List.copyOf(copies);
        shares = shares == null ? List.of() : List.copyOf(shares);
        shareLosses = shareLosses == null ? Map.of() : Map.copyOf(shareLosses);
    }
}
