package flare.admin.doctor;

import flare.model.encryption.MasterKey;
import flare.object.EncryptionKeys.State;
import flare.object.EncryptionKeys.Vault;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The findings of {@link EncryptionKeyCheck} that concern Vault. */
final class VaultCheck {

    private static final String NAME = EncryptionKeyCheck.NAME;
    private static final String REMEDY =
            "Start or unseal Vault, or correct the token, its policy or the settings (docs/vault.md). Flare keeps trying";

    private VaultCheck() {}

    /** Returns a finding if encrypted objects are unavailable because of Vault. */
    static Optional<Finding> findLocked(State state) {
        boolean lacksKey = state.keys().isEmpty()
                || state.keys().stream()
                        .filter(MasterKey::isInVault)
                        .map(MasterKey::fileKey)
                        .anyMatch(state.missing()::contains);
        return state.vault()
                .filter(vault -> lacksKey && vault.problem().isPresent())
                .map(vault -> Finding.fail(
                        NAME,
                        subjectOf(vault),
                        "encrypted objects are locked, because this process cannot get their key from Vault: "
                                + vault.problem().orElseThrow(),
                        REMEDY));
    }

    /** Returns the findings for a store whose key is in Vault, if no key is missing. */
    static List<Finding> ofStoreInVault(State state, Vault vault) {
        List<Finding> findings = new ArrayList<>();
        vault.problem()
                .ifPresent(problem -> findings.add(Finding.warn(
                        NAME,
                        subjectOf(vault),
                        "encrypted objects work, but a restart would lock them, because Vault is unavailable: "
                                + problem,
                        REMEDY)));
        if (state.keys().stream().anyMatch(key -> !key.isInVault())) {
            findings.add(ofKeyOutside(vault));
        } else if (!state.copies().isEmpty()) {
            findings.add(Finding.warn(
                    NAME,
                    subjectOf(vault),
                    "unused key files remain: " + String.join(", ", state.copies()),
                    "Delete them, unless another store or an earlier metadata backup needs them"));
        }
        return findings.isEmpty()
                ? List.of(Finding.ok(
                        NAME,
                        subjectOf(vault),
                        "Vault protects the key. Back up Vault: encrypted objects are lost without its transit key"))
                : findings;
    }

    static Finding ofKeyOutside(Vault vault) {
        return Finding.warn(
                NAME,
                subjectOf(vault),
                "Vault is configured, but the master keys depend on a key outside it",
                "Run 'flare encryption move-key vault', or remove the Vault settings");
    }

    private static String subjectOf(Vault vault) {
        return "Vault: " + vault.key();
    }
}
