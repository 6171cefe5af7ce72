package flare.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StrayVariablesTest {

    private static final Settings DEFAULTS = Settings.load();

    @ParameterizedTest
    @CsvSource({
        "FLARE_ROOT_USER, FLARE_ROOT_ACCESS_KEY",
        "FLARE_ROOT_PASSWORD, FLARE_ROOT_SECRET_KEY",
        "FLARE_ROOT_PASSWORD_FILE, FLARE_ROOT_SECRET_KEY",
        "FLARE_S3_ROOT_ACCESS_KEY, FLARE_ROOT_ACCESS_KEY",
        "FLARE_COPIES, -Dflare.copies=VALUE",
        "FLARE_WRITE_QUORUM, -Dflare.write-quorum=VALUE",
        "FLARE_ENCRYPTION_KEY_FILE, -Dflare.encryption.key-file=VALUE",
        "FLARE_NEW_BUCKETS, -Dflare.encryption.new-buckets=VALUE",
        "FLARE_DISK, FLARE_DISKS",
        "FLARE_HDD_DISK, FLARE_HDD_DISKS",
        "FLARE_SSD_DISK, FLARE_SSD_DISKS",
        "FLARE_DATADIR, FLARE_DATA_DIR",
        "FLARE_DATA, FLARE_DATA_DIR",
        "FLARE_ADMIN_PASSWORD, FLARE_ROOT_SECRET_KEY",
        "FLARE_PASSWORD, FLARE_ROOT_SECRET_KEY",
        "FLARE_BACKUP_PATH, FLARE_BACKUP_DIR",
        "FLARE_CONFIG, -Dconfig.file=FILE",
        "FLARE_CONFIG_FILE, -Dconfig.file=FILE",
        "FLARE_AUTO_ENCRYPT, FLARE_AUTO_ENCRYPTION",
        "FLARE_TLS_CERT_FILE, FLARE_TLS_CERTIFICATE",
        "flare_static_key, FLARE_STATIC_KEY",
        "'FLARE_DISKS ', FLARE_DISKS",
    })
    void rejectsANearMissOfASettingThatProtectsData(String name, String remedy) {
        assertThatThrownBy(() -> check(DEFAULTS, name, "swordfish"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll("The variable " + name.strip() + " has no effect", "Use " + remedy)
                .hasMessageNotContaining("swordfish");
    }

    @Test
    void warnsOfANearMissOfAnotherSetting() {
        assertThat(check(DEFAULTS, "FLARE_HTTP_PORT", "9900"))
                .containsExactly("The variable FLARE_HTTP_PORT has no effect. Use FLARE_PORT instead.");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FLARE_DISKS",
                "FLARE_ROOT_SECRET_KEY_FILE",
                "FLARE_ADMIN",
                "FLARE_JAVA_OPTS",
                "FLARE_ALLOW_MINCORE",
                "FLARE_SOURCE_SECRET_KEY",
                "FLARE_SERVICE_HOST",
                "FLARE_SERVICE_PORT_S3",
                "FLARE_PORT_8000_TCP_ADDR",
                "FLARE_ADMIN_SERVICE_PORT",
                "FLARE_ADMIN_PORT_8001_TCP_PORT",
                "FLARE_ENDPOINT",
                "FLARE_TEST_PORTS",
                "FLARE_CI_LIMITED",
                "FLARE_COMPAT_CACHE",
                "FLARE_BIN",
                "FLARE_HOME",
                "FLARE_HOST",
                "FLARE_NAME",
                "FLARE_PID",
                "FLARE_URL",
                "FLARE_VERSION",
                "FLARE_IMAGE",
                "FLARE_CLUSTER_SECRET_OLD",
                "COPIES"
            })
    void acceptsRealNamesAndThoseOfScriptsAndPlatforms(String name) {
        assertThat(check(DEFAULTS, name, "value")).isEmpty();
    }

    @Test
    void acceptsAVariableThatIsEmptyOrWasPassedOn() {
        Settings passedOn = Settings.load("""
                flare { copies = 3, disks = [/a, /b, /c], data-dir = "store" }
                flare.s3 { root-access-key = own, root-secret-key = own-secret }
                """);

        assertThat(check(DEFAULTS, "FLARE_COPIES", "")).isEmpty();
        assertThat(check(DEFAULTS, "FLARE_PEER_PORT", "tcp://10.96.0.7:8010")).isEmpty();
        assertThat(check(passedOn, "FLARE_COPIES", "3")).isEmpty();
        assertThat(check(passedOn, "FLARE_DISK", "/{a...c}")).isEmpty();
        assertThat(check(passedOn, "FLARE_DATADIR", "./store/")).isEmpty();
        assertThat(check(passedOn, "FLARE_DATA", "/parent/of/the/disks")).isEmpty();
        assertThat(check(passedOn, "FLARE_SECRET_KEY", "of-a-client")).isEmpty();
        assertThatThrownBy(() -> check(passedOn, "FLARE_COPIES", "4")).hasMessageContaining("FLARE_COPIES");
    }

    @Test
    void rejectsAPropertyWithoutThePrefix() {
        assertThatThrownBy(() -> StrayVariables.check(DEFAULTS, Map.of(), Set.of(), Set.of("copies", "user.dir")))
                .hasMessageEndingWith("-Dcopies has no effect. Write it as -Dflare.copies=VALUE.");
    }

    @Test
    void rejectsAnotherNameForTheSettingsFileUnlessAFileIsRead() {
        assertThatThrownBy(() -> StrayVariables.check(DEFAULTS, Map.of(), Set.of(), Set.of("config")))
                .hasMessageEndingWith("-Dconfig has no effect. Use -Dconfig.file=FILE instead.");
        assertThat(StrayVariables.check(DEFAULTS, Map.of("FLARE_CONFIG", "a.conf"), Set.of(), Set.of("config.url")))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"~/store", "\\\"/srv/store\\\"", "'/srv/store'"})
    void rejectsAPathThatNoShellHasExpanded(String path) {
        assertThatThrownBy(() -> Settings.load("flare.data-dir = \"" + path + "\""))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll("flare.data-dir", "does not start with ~ or a quote");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/d1,/d2,/d3", "/d1,"})
    void rejectsDirectoriesThatAreSeparatedByCommasInOneArgument(String argument) {
        assertThatThrownBy(() -> DiskList.expand(List.of(argument))).hasMessageContaining("with spaces");
    }

    private static List<String> check(Settings settings, String name, String value) {
        return StrayVariables.check(settings, Map.of(name, value), SettingsFile.substitutions(), Set.of());
    }
}
