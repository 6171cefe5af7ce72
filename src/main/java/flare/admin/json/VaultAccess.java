package flare.admin.json;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of {@code GET /admin/encryption/vault-access}.
 *
 * @param problem the reason why the process cannot decrypt the key with Vault, or null if it can
 * @param storedKeys the fingerprints in the key files of the process
 */
public record VaultAccess(@Nullable String problem, Set<String> storedKeys) {}
