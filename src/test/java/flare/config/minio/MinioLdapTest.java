package flare.config.minio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.config.Settings;
import flare.config.UncheckedSettings;
import flare.config.ldap.LdapKey;
import flare.config.ldap.LdapSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MinioLdapTest {

    private final Map<String, String> variables =
            new HashMap<>(Map.of("MINIO_ROOT_USER", "admin", "MINIO_ROOT_PASSWORD", "root-secret"));

    @TempDir
    private Path root;

    @BeforeEach
    void setVariables() {
        set("SERVER_ADDR", "ldap.example.com\r");
        set("LOOKUP_BIND_DN", "cn=admin,dc=example");
        set("LOOKUP_BIND_PASSWORD", "pa\"${ss} #word");
        set("USER_DN_SEARCH_BASE_DN", "ou=a,dc=example;ou=b,dc=example");
        set("USER_DN_SEARCH_FILTER", "(uid=%s)");
        set("GROUP_SEARCH_BASE_DN", "ou=groups,dc=example");
        set("GROUP_SEARCH_FILTER", "(&(objectclass=groupOfNames)(member=%d))");
    }

    @Test
    void translatesAllVariablesWithoutShowingThePassword() {
        MinioTranslation translation = translate("");
        LdapSettings ldap = translation.validate().ldap();

        assertThat(ldap.bindPassword()).contains("pa\"${ss} #word");
        assertThat(ldap.userBase()).contains("ou=a,dc=example;ou=b,dc=example");
        assertThat(ldap.groupFilter()).contains("(&(objectclass=groupOfNames)(member=%d))");
        assertThat(translation.describe() + " " + ldap).doesNotContain("#word");
        assertThat(translation.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "ldap.example.com,      off, off,  ldaps://ldap.example.com:636, false",
        "ldap.example.com:1389, on,  off,  ldap://ldap.example.com:1389, true",
        "ldap.example.com:389,  off, true, ldap://ldap.example.com:389,  false",
        "[::1]:389,             on,  on,   ldap://[::1]:389,             false",
        "ldap://openldap,       ON,  off,  ldap://openldap:389,          true"
    })
    void choosesTheProtectionAsMinioDoes(
            String address, String insecure, String startTls, String url, boolean isExposed) {
        set("SERVER_ADDR", address);
        set("SERVER_INSECURE", insecure);
        set("SERVER_STARTTLS", startTls);

        LdapSettings ldap = translate("").validate().ldap();

        assertThat(ldap.servers()).singleElement().hasToString(url);
        assertThat(!ldap.warnings().isEmpty()).isEqualTo(isExposed);
    }

    @Test
    void ignoresTheVariablesIfLdapIsOffOrHasItsOwnUrl() {
        assertThat(translate("flare.ldap { url = other, user-base = \"dc=other\" }")
                        .validate()
                        .ldap()
                        .bindPassword())
                .isEmpty();

        set("ENABLE", "off");
        assertThat(translate("").validate().ldap().isOn()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SERVER_INSECURE        | maybe                      | expected on or off
            SRV_RECORD_NAME        | ldap                       | SRV records
            SERVER_ADDR            | ldaps://me:hidden@host     | without a user
            SERVER_ADDR            | host:99999                 | expected ldaps://HOST
            USER_DN_SEARCH_FILTER  | (uid=anna)                 | must contain %s
            USER_DN_SEARCH_FILTER  | (&(uid=%s)                 | not a valid LDAP filter
            USER_DN_SEARCH_FILTER  | "(uid=%s)"                 | Remove the quotes
            USER_DN_SEARCH_BASE_DN | example.com                | not a distinguished name
            GROUP_SEARCH_FILTER    | (objectClass=groupOfNames) | must contain %d
            """)
    void namesTheVariableThatIsWrong(String suffix, String value, String message) {
        set(suffix, value);
        assertThatThrownBy(() -> translate("").validate())
                .hasMessageContainingAll(LdapKey.MINIO_PREFIX + suffix, message)
                .hasMessageNotContaining("hidden");
    }

    @Test
    void warnsOfAGroupFilterThatComparesMembersWithTheName() {
        set("GROUP_SEARCH_FILTER", "(|(member=%s)(memberUid=%s))");
        assertThat(translate("").validate().ldap().warnings())
                .singleElement()
                .asString()
                .contains("%d");
        set("GROUP_SEARCH_FILTER", "(|(member=uid=%s,dc=example)(memberUid=%s))");
        assertThat(translate("").validate().ldap().warnings()).isEmpty();
    }

    @Test
    void requiresRootCredentials() {
        assertThatThrownBy(() -> Settings.load("flare.ldap { url = host, user-base = \"dc=example\" }"))
                .hasMessageContaining("without root credentials");
    }

    private void set(String suffix, String value) {
        variables.put(LdapKey.MINIO_PREFIX + suffix, value);
    }

    private MinioTranslation translate(String own) {
        return MinioTranslation.of(
                new MinioEnvironment(variables, root),
                new MinioTranslation.Options(Optional.empty(), Optional.empty(), Optional.empty(), false),
                UncheckedSettings.load(own),
                Optional.empty());
    }
}
