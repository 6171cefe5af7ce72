package flare.admin.json;

import org.jspecify.annotations.Nullable;

/**
 * The JSON of {@code GET /admin/encryption/vault-access}.
 *
 * @param problem the reason why the process cannot decrypt the key with Vault, or null if it can
 */
public record VaultAccess(@Nullable String problem) {}
