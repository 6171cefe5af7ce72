package flare.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import flare.config.oidc.OidcSettings;
import flare.config.oidc.ProviderSettings;
import flare.config.value.Inlined;
import flare.model.ByteSize;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsTest {

    private static final String SECRET = "0123456789abcdef0123456789abcdef";

    @AfterEach
    void forgetConfigFile() {
        System.clearProperty("config.file");
        ConfigFactory.invalidateCaches();
    }

    @Test
    void parsesTheDefaultsAgainOnlyIfASystemPropertyHasChanged() {
        int port = Settings.load().http().port();
        Config defaults = ConfigFactory.defaultReferenceUnresolved();
        Settings.load();
        assertThat(ConfigFactory.defaultReferenceUnresolved()).isSameAs(defaults);

        System.setProperty("flare.http.port", "1234");
        try {
            assertThat(Settings.load().http().port()).isEqualTo(1234);
        } finally {
            System.clearProperty("flare.http.port");
        }
        assertThat(Settings.load().http().port()).isEqualTo(port);
    }

    @Test
    void readsTheDefaultsOfReferenceConf() {
        Settings settings = defaults();

        assertThat(settings.node().roles()).containsExactlyInAnyOrder(NodeSettings.Role.API, NodeSettings.Role.DATA);
        assertThat(settings.node().dataDir()).isEqualTo(Path.of("./flare-data"));
        assertThat(settings.node().clusterSecret()).isEmpty();
        assertThat(settings.http().port()).isEqualTo(8000);
        assertThat(settings.object().chunkSize()).isEqualTo(ByteSize.mebibytes(8));
        assertThat(settings.session().expireAfter()).isEqualTo(Duration.ofSeconds(30));
        assertThat(settings.placement().strategy()).isEqualTo(PlacementSettings.Strategy.ROUND_ROBIN);
        assertThat(settings.warmUp().when()).isEqualTo(WarmUpSettings.When.NEVER);
    }

    @Test
    void readsShutdownLimitFromSettingsMap() {
        assertThat(NodeSettings.shutdownLimit(Map.of("flare.copies", "2"))).isEqualTo(Duration.ofSeconds(30));
        assertThat(NodeSettings.shutdownLimit(Map.of("flare.shutdown-limit", "5m")))
                .isEqualTo(Duration.ofMinutes(5));
    }

    @Test
    void hasARecordComponentForEachKeyOfReferenceConfAndAKeyForEachComponent() {
        Set<String> keys = new TreeSet<>();
        collectKeys(ConfigFactory.defaultReference().getObject("flare"), "", keys);
        Set<String> components = new TreeSet<>();
        collectComponents(Settings.class, "", components);

        assertThat(components).isEqualTo(keys);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "flare.http.port = abc | flare.http.port = \"abc\" is not allowed: expected a whole number",
                "flare.http.port = 65536 | flare.http.port = 65536 is not allowed: expected 0 (any free port) to 65535",
                "flare.http.port = -1 | flare.http.port = -1 is not allowed: expected 0 (any free port) to 65535",
                "flare.http = 8000 | flare.http = 8000 is not allowed: expected a block of settings { … }",
                "flare.copies = 0 | flare.copies = 0 is not allowed: expected at least 1",
                "flare.copies = 2.5e30 | flare.copies = 2.5E30 is not allowed: expected a whole number",
                "flare.chunk-size = 3 | flare.chunk-size = 3 is not allowed: expected a multiple of 64KiB up to 64MiB",
                "flare.chunk-size = 128MiB"
                        + " | flare.chunk-size = \"128MiB\" is not allowed: expected a multiple of 64KiB up to 64MiB",
                "flare.chunk-size = large"
                        + " | flare.chunk-size = \"large\" is not allowed: expected a size such as 64KiB, 8MiB or 5GiB",
                "flare.max-object-size = -1"
                        + " | flare.max-object-size = -1 is not allowed: expected a size such as 64KiB, 8MiB or 5GiB",
                "flare.inline-limit = 65537 | flare.inline-limit = 65537 is not allowed: expected at most 64KiB",
                "flare.write-quorum = 2"
                        + " | flare.write-quorum = 2 is not allowed: expected 0 (a majority) or a number from 1 to the value of copies (1)",
                "flare.commit-timeout = 5s | flare.commit-timeout = 5000ms is not allowed: expected at least 6s",
                "flare.etag = sha1 | flare.etag = \"sha1\" is not allowed: expected one of md5, fast",
                "flare.roles = [] | flare.roles = [] is not allowed: expected [api], [data] or [api, data]",
                "flare.roles = [web] | flare.roles = [\"web\"] is not allowed: expected a list of api, data",
                "flare.roles = api | flare.roles = \"api\" is not allowed: expected a list of api, data",
                "flare.shutdown-limit = soon"
                        + " | flare.shutdown-limit = \"soon\" is not allowed: expected a duration such as 500ms, 10s or 2h",
                "flare.shutdown-limit = 0s | flare.shutdown-limit = \"0s\" is not allowed: expected a positive duration",
                "flare.http.access-log = maybe"
                        + " | flare.http.access-log = \"maybe\" is not allowed: expected true or false",
                "flare.http.trusted-proxies = [example.com] | flare.http.trusted-proxies = [\"example.com\"] is not"
                        + " allowed: expected a list such as [\"10.0.0.0/8\", \"::1\"]",
                "flare.s3.domain = [\"http://s3.example.com\"] | flare.s3.domain = [\"http://s3.example.com\"] is not allowed: expected"
                        + " lower-case host names without scheme or port, such as s3.example.com",
                "flare.s3.domain = 10.0.0.1 | flare.s3.domain = \"10.0.0.1\" is not allowed: expected"
                        + " lower-case host names without scheme or port, such as s3.example.com",
                "flare.s3.website-domain = \"*.web.example\" | flare.s3.website-domain = \"*.web.example\" is not allowed: expected"
                        + " lower-case host names without scheme or port, such as web.example.com",
                "flare.s3.ignored-headers = X-Amz-Foo | flare.s3.ignored-headers = \"X-Amz-Foo\" is not allowed: expected"
                        + " lower-case header names that start with x-amz- or x-minio-",
                "flare.data.reserve = 1.5 | flare.data.reserve = 1.5 is not allowed: expected at least 0.0 and less than 1.0",
                "flare.data.nodes = 0 | flare.data.nodes = 0 is not allowed: expected at least 1",
                "flare.data-nodes = [\"10.0.0.7\"]"
                        + " | flare.data-nodes = [\"10.0.0.7\"] is not allowed: expected URLs with a port, such as"
                        + " http://10.0.0.7:9000",
                "flare.data-nodes = [\"http://10.0.0.7\"]"
                        + " | flare.data-nodes = [\"http://10.0.0.7\"] is not allowed: expected URLs with a port, such as"
                        + " http://10.0.0.7:9000",
                "flare.session.expire-after = 5s"
                        + " | flare.session.expire-after = \"5s\" is not allowed: expected at least three times renew-every",
                "flare.raft.election-timeout-min = 3s | flare.raft.election-timeout-min = \"3s\" is not allowed: expected"
                        + " less than election-timeout-max",
                "flare.health.failures = 0 | flare.health.failures = 0 is not allowed: expected at least 1",
                "flare.data-dir = \"\" | flare.data-dir = \"\" is not allowed: expected the path of a directory",
                "flare.bind = \" \""
                        + " | flare.bind = \" \" is not allowed: expected an address of this machine, such as 127.0.0.1",
                "flare.log.format = xml | flare.log.format = \"xml\" is not allowed: expected one of text, json",
                "flare.http.port = null | flare.http.port is not set: expected a whole number",
            })
    void rejectsInvalidValueAndNamesKeyValueAndExpectation(String setting, String sentence) {
        assertThatThrownBy(() -> with(setting))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessage(sentence);
    }

    @ParameterizedTest
    @CsvSource({
        "flare.copys, copies",
        "flare.log.levle, level",
        "flare.dataDir, data-dir",
        "flare.s3.ROOT_ACCESS_KEY, root-access-key",
        "flare.s3.root-secret-keyfile, root-secret-key-file",
    })
    void suggestsCorrectNameForMisspelledKey(String key, String meant) {
        assertThatThrownBy(() -> with(key + " = 3"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessage("Unknown setting " + key + "; did you mean " + meant + "?");
    }

    @Test
    void rejectsUnknownKeyAndListsValidKeys() {
        assertThatThrownBy(() -> with("flare.log.file = debug"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessage("Unknown setting flare.log.file; valid keys here are: format, level");
    }

    @Test
    void rejectsUnknownBlock() {
        assertThatThrownBy(() -> with("flare.website.port = 8443"))
                .hasMessageStartingWith("Unknown setting flare.website; valid keys here are: ")
                .hasMessageContaining("chunk-size")
                .hasMessageContaining("http,");
    }

    @Test
    void rejectsInvalidHocon() {
        assertThatThrownBy(() -> Settings.load("flare { port = "))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageStartingWith("Cannot read the settings: ");
    }

    @Test
    void rejectsMissingConfigFile(@TempDir Path dir) {
        System.setProperty("config.file", dir.resolve("none.conf").toString());

        assertThatThrownBy(Settings::load)
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("none.conf");
    }

    @Test
    void readsAConfigFile(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("my.conf"), "flare.http.port = 18000");
        System.setProperty("config.file", file.toString());

        assertThat(Settings.load().http().port()).isEqualTo(18000);
    }

    @Test
    void leavesOtherBlocksToTheEmbeddingApplication(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("my.conf"), "admin.token = of-the-application");
        System.setProperty("config.file", file.toString());

        assertThat(Settings.load().admin().token()).isEmpty();
    }

    @Test
    void readsEachEnvironmentVariable() {
        Config environment = ConfigFactory.parseMap(Map.of(
                "FLARE_DATA_DIR", "/srv/flare",
                "FLARE_PORT", "18000",
                "FLARE_ADMIN_PORT", "18001",
                "FLARE_RAFT_PORT", "18010",
                "FLARE_DATA_PORT", "19000",
                "FLARE_BIND", "localhost",
                "FLARE_CLUSTER_SECRET", SECRET,
                "FLARE_CLUSTER_SECRET_FILE", "",
                "FLARE_ADMIN_TOKEN", "swordfish",
                "FLARE_LOG_FORMAT", "json"));

        Config more = ConfigFactory.parseMap(
                Map.of("FLARE_DOMAIN", "s3.example.com, s3.internal", "FLARE_TRUSTED_PROXIES", "10.0.0.0/8"));

        Settings settings = Settings.of(ConfigFactory.parseResources("application.conf")
                .resolveWith(environment.withFallback(more))
                .withFallback(ConfigFactory.defaultReference()));

        assertThat(settings.node().dataDir()).isEqualTo(Path.of("/srv/flare"));
        assertThat(settings.node().bind()).isEqualTo("localhost");
        assertThat(settings.node().clusterSecret()).contains(SECRET);
        assertThat(settings.node().clusterSecretFile()).isEmpty();
        assertThat(settings.http().port()).isEqualTo(18000);
        assertThat(settings.http().trustedProxies()).hasSize(1);
        assertThat(settings.s3().domain()).containsExactly("s3.example.com", "s3.internal");
        assertThat(settings.admin().port()).isEqualTo(18001);
        assertThat(settings.admin().token()).contains("swordfish");
        assertThat(settings.raft().port()).isEqualTo(18010);
        assertThat(settings.data().port()).isEqualTo(19000);
        assertThat(settings.log().format()).isEqualTo(LogSettings.Format.JSON);
    }

    @Test
    void readsCommaSeparatedLists() {
        Settings settings = with("flare { s3.domain = \"a.b, c\", http.trusted-proxies = \"10.0.0.0/8,::1\" }");

        assertThat(settings.s3().domain()).containsExactly("a.b", "c");
        assertThat(settings.http().trustedProxies()).hasSize(2);
        assertThat(with("flare.s3.domain = \"\"").s3().domain()).isEmpty();
    }

    @Test
    void readsRolesGivenOneByOneOnTheCommandLine() {
        Properties properties = new Properties();
        properties.setProperty("flare.roles.0", "data");
        properties.setProperty("flare.cluster-secret", SECRET);

        Settings settings =
                Settings.of(ConfigFactory.parseProperties(properties).withFallback(ConfigFactory.defaultReference()));

        assertThat(settings.node().roles()).containsExactly(NodeSettings.Role.DATA);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "::", "192.0.2.1"})
    void rejectsNonLoopbackBindWithoutCredentials(String bind) {
        assertThatThrownBy(() -> with("flare.bind = \"" + bind + "\""))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessage("flare.bind = \"" + bind + "\" is not allowed: without credentials, anyone would have"
                        + " full access to the S3 endpoint. Set FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY,"
                        + " or bind to a loopback address such as 127.0.0.1. To replace MinIO, set MINIO_ROOT_USER and"
                        + " MINIO_ROOT_PASSWORD.");
    }

    @Test
    void letsAnApiNodeWithCredentialsBindBeyondLoopback() {
        Settings settings = with("flare { bind = 0.0.0.0, s3 { root-access-key = root, root-secret-key = secret-0 } }");

        assertThat(settings.s3().hasCredentials()).isTrue();
        assertThat(settings.toString()).doesNotContain("secret-0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "root-access-key = root",
                "root-secret-key = secret-0",
                "root-secret-key-file = /nowhere",
                "root-access-key = a, root-secret-key = secret-0, root-secret-key-file = /nowhere"
            })
    void rejectsIncompleteRootCredentials(String pair) {
        assertThatThrownBy(() -> with("flare.s3 { " + pair + " }"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("flare.s3.root-")
                .hasMessageNotContaining("secret-0");
    }

    @Test
    void letsADataNodeBindBeyondLoopback() {
        Settings settings = with("flare { roles = [data], bind = 0.0.0.0, cluster-secret = " + SECRET + " }");

        assertThat(settings.node().bind()).isEqualTo("0.0.0.0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "flare.roles = [api]",
                "flare.data-nodes = [\"http://127.0.0.1:9100\"]",
                "flare.raft.peers = [\"a@127.0.0.1:8010\", \"b@127.0.0.1:8011\"]",
            })
    void requiresClusterSecretForMoreThanOneProcess(String setting) {
        assertThatThrownBy(() -> with(setting))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageStartingWith("flare.cluster-secret is not set: ");
    }

    @Test
    void rejectsShortSecretWithoutShowingIt() {
        assertThatThrownBy(() -> with("flare.cluster-secret = hunter2"))
                .hasMessage(
                        "flare.cluster-secret = (not shown) is not allowed: expected at least 32 random characters");
        assertThatThrownBy(() -> with("flare.cluster-secret = [hunter2]"))
                .hasMessage("flare.cluster-secret = (not shown) is not allowed: expected a string");
    }

    @Test
    void rejectsBothSecretAndSecretFile() {
        assertThatThrownBy(() -> with("flare { cluster-secret = " + SECRET + ", cluster-secret-file = /run/secret }"))
                .hasMessage("flare.cluster-secret-file = \"/run/secret\" is not allowed:"
                        + " expected only one of cluster-secret and cluster-secret-file");
    }

    @Test
    void toStringOmitsSecrets() {
        Settings settings = with("flare { cluster-secret = " + SECRET + ", admin.token = swordfish }");

        assertThat(settings.toString())
                .contains("roles=")
                .doesNotContain(SECRET)
                .doesNotContain("swordfish")
                .doesNotContain("java.home");
    }

    private static Settings defaults() {
        return Settings.of(ConfigFactory.defaultReference());
    }

    private static Settings with(String setting) {
        return Settings.of(ConfigFactory.parseString(setting).withFallback(ConfigFactory.defaultReference()));
    }

    private static void collectKeys(ConfigObject block, String path, Set<String> keys) {
        block.forEach((key, value) -> {
            if (value instanceof ConfigObject nested) {
                collectKeys(nested, path + key + ".", keys);
            } else {
                keys.add(path + key);
            }
        });
    }

    private static void collectComponents(Class<?> type, String path, Set<String> keys) {
        for (RecordComponent component : type.getRecordComponents()) {
            String key = component.getName().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
            if (component.isAnnotationPresent(Inlined.class)) {
                collectComponents(component.getType(), path, keys);
            } else if (component.getType() == OidcSettings.class) {
                collectComponents(ProviderSettings.class, path + key + ".sso.", keys);
            } else if (component.getType().isRecord() && component.getType() != ByteSize.class) {
                collectComponents(component.getType(), path + key + ".", keys);
            } else if (component.getType() != Config.class) {
                keys.add(path + key);
            }
        }
    }
}
