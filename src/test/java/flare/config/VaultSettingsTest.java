package flare.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VaultSettingsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            address = "http://vault.test:8200"                | only for localhost
            address = "https://user:hidden@vault.test"        | vault.address
            address = "vault.test:8200"                       | https://
            address = ""                                      | FLARE_VAULT_ADDRESS
            token-file = null                                 | FLARE_VAULT_TOKEN_FILE
            token-file = "hvs.hiddenhiddenhiddenhiddenhidden" | not the token itself
            mount = "../sys"                                  | vault.mount
            key = "a/b"                                       | vault.key
            namespace = "a b"                                 | vault.namespace
            check-interval = 5m                               | at most 4 minutes
            """)
    void rejectsInvalidSettingsWithoutShowingSecrets(String setting, String message) {
        String text =
                "flare.encryption.vault { address = \"https://vault.test\"\n token-file = token\n" + setting + "\n}";

        assertThatThrownBy(() -> Settings.load(text))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("hidden");
    }
}
