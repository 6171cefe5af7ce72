package flare.config.minio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.config.EncryptionSettings;
import flare.config.MinioBehavior;
import flare.config.S3Settings;
import flare.config.Settings;
import flare.config.TlsSettings;
import flare.config.UncheckedSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MinioTranslationTest {

    private static final String PASSWORD = "pass \"${word}\" #1";
    private static final UncheckedSettings DEFAULTS = UncheckedSettings.load("");

    private final Map<String, String> variables =
            new HashMap<>(Map.of("MINIO_ROOT_USER", "admin\r", "MINIO_ROOT_PASSWORD", PASSWORD));

    @TempDir
    private Path root;

    @Test
    void usesTheCredentialsAndPortsOfMinioWithoutLoggingThePassword() {
        MinioTranslation translation = translate();
        Settings settings = translation.validate();

        assertThat(settings.s3().rootAccessKey()).contains("admin");
        assertThat(settings.s3().rootSecretKey()).contains(PASSWORD);
        assertThat(settings.s3().minioApi()).isTrue();
        assertThat(ports(settings)).isEqualTo("127.0.0.1 9000 9001 9100");
        assertThat(translation.describe())
                .contains("flare.s3.root-secret-key = (not shown) (from MINIO_ROOT_PASSWORD)")
                .noneMatch(line -> line.contains("${word}"));
        assertThat(translation.warnings()).isEmpty();
    }

    @Test
    void acceptsAnyRegionUnlessOneIsConfigured() {
        assertThat(MinioBehavior.of(translate().validate().s3()).rules())
                .contains(MinioBehavior.Rule.ANY_REGION, MinioBehavior.Rule.IGNORED_ACLS)
                .doesNotContain(MinioBehavior.Rule.SESSION_POLICIES);

        variables.put("MINIO_REGION", "us-east-1");
        assertThat(MinioBehavior.of(translate().validate().s3()).rules())
                .contains(MinioBehavior.Rule.IGNORED_ACLS)
                .doesNotContain(MinioBehavior.Rule.ANY_REGION);
    }

    @Test
    void theAuditWebhookTrustsTheCertificateAuthoritiesOfMinio() throws IOException {
        variables.put("MINIO_AUDIT_WEBHOOK_ENABLE", "on");
        variables.put("MINIO_AUDIT_WEBHOOK_ENDPOINT", "https://logs.invalid");
        Path authorities = Files.createDirectories(root.resolve("certs/CAs"));
        assertThat(translate().validate().audit().webhook().caFile()).isEmpty();

        Files.writeString(
                authorities.resolve("ca.crt"),
                Files.readString(Path.of("src/test/resources/tls/nodes-ca.crt")).strip());
        assertThat(translate().validate().audit().webhook().caFile()).contains(authorities);

        Files.writeString(authorities.resolve("ca.crt"), "\n-----BEGIN PRIVATE KEY-----", StandardOpenOption.APPEND);
        Files.write(authorities.resolve("too-large"), new byte[2 << 20]);
        assertThat(translate().warnings()).anyMatch(warning -> warning.contains("too-large"));
        assertThat(CertificateFiles.read(authorities, warning -> {})).endsWith("END CERTIFICATE-----");

        variables.put("MINIO_AUDIT_WEBHOOK_ENDPOINT", "http://logs.invalid");
        assertThat(translate().validate().audit().webhook().caFile()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "_PRIMARY"})
    void translatesOneAuditWebhookWithoutLoggingItsSecrets(String suffix) {
        variables.put("MINIO_AUDIT_WEBHOOK_ENABLE" + suffix, "on");
        assertThatThrownBy(this::translate).hasMessageContaining("MINIO_AUDIT_WEBHOOK_ENDPOINT" + suffix + " is not");

        variables.put("MINIO_AUDIT_WEBHOOK_ENDPOINT" + suffix, "https://logs.invalid/SECRET");
        variables.put("MINIO_AUDIT_WEBHOOK_AUTH_TOKEN" + suffix, "Bearer SECRET");
        MinioTranslation translation = translate();
        var webhook = translation.validate().audit().webhook();
        assertThat(webhook.url().orElseThrow()).hasToString("https://logs.invalid/SECRET");
        assertThat(webhook.authorization()).contains("Bearer SECRET");
        assertThat(webhook.batchSize()).isEqualTo(1);
        assertThat(translation.describe().toString()).doesNotContain("SECRET");
        assertThat(translation.warnings()).singleElement().asString().contains("differ from MinIO's");

        for (String other :
                new String[] {"MINIO_AUDIT_WEBHOOK_ENABLE_SECOND", "MINIO_AUDIT_WEBHOOK_QUEUE_DIR" + suffix}) {
            variables.put(other, "on");
            assertThatThrownBy(this::translate).hasMessageContaining(other).hasMessageContaining("one enabled audit");
            variables.remove(other);
        }
    }

    @Test
    void usesTheOlderCredentialsOnlyWithoutTheCurrentOnes() {
        variables.putAll(Map.of("MINIO_ACCESS_KEY", "old", "MINIO_SECRET_KEY", "old-secret"));
        assertThat(translate().validate().s3().rootAccessKey()).contains("admin");

        variables.put("MINIO_ROOT_PASSWORD", "");
        assertThatThrownBy(this::translate).hasMessageContaining("MINIO_ROOT_PASSWORD is not set");

        variables.remove("MINIO_ROOT_USER");
        assertThat(translate().validate().s3().rootSecretKey()).contains("old-secret");
    }

    @Test
    void readsCredentialsFromTheSecretsOfTheContainer() throws IOException {
        variables.putAll(Map.of("MINIO_ROOT_USER_FILE", "user", "MINIO_ROOT_PASSWORD_FILE", "password"));
        assertThat(translate().validate().s3().rootSecretKey()).contains(PASSWORD);

        Files.writeString(create("run/secrets/user"), "from-file\r\n", StandardCharsets.UTF_16);
        Path password = create("run/secrets/password");
        S3Settings s3 = translate().validate().s3();
        assertThat(s3.rootAccessKey()).contains("from-file");
        assertThat(s3.rootSecretKeyFile()).contains(password);

        variables.remove("MINIO_ROOT_USER");
        variables.put("MINIO_ROOT_USER_FILE", root + "/absent");
        assertThatThrownBy(this::translate).hasMessageContainingAll("MINIO_ROOT_USER_FILE", "no such file");
    }

    @ParameterizedTest
    @CsvSource({
        ":9000,          :9090,          0.0.0.0 9000 9090 9100",
        "0.0.0.0:9001,   ,               0.0.0.0 9001 9002 9100",
        ":9100,          [::]:9201,      0.0.0.0 9100 9201 9300",
        "127.0.0.2:80,   :81,            127.0.0.2 80 81 9100",
        "[::1]:9000,     [::1]:9001,     ::1 9000 9001 9100",
    })
    void translatesAddresses(String address, @Nullable String console, String expected) {
        assertThat(ports(translate(DEFAULTS, address, console).validate())).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"9000", "\":9000\"", ":65536", ":", "http://minio:9000"})
    void rejectsAnInvalidAddress(String address) {
        assertThatThrownBy(() -> translate(DEFAULTS, address, null))
                .hasMessageContainingAll("--address = " + address, "such as :9000");
    }

    @Test
    void doesNotExposeAConsoleThatWasRestrictedToOneAddress() {
        Settings settings = translate(DEFAULTS, ":9000", "127.0.0.1:9001").validate();

        assertThat(settings.node().bind()).isEqualTo("0.0.0.0");
        assertThat(settings.admin().bind()).contains("127.0.0.1");
        assertThatThrownBy(() ->
                        translate(DEFAULTS, "127.0.0.1:9000", "192.0.2.1:9001").validate())
                .hasMessageContainingAll("only local connections", "--console-address");
    }

    @Test
    void theBindAddressOfTheImageDoesNotExposeARestrictedEndpoint() {
        variables.put("MINIO_ADDRESS", "127.0.0.1:9000");

        assertThat(translate(DEFAULTS.with("flare.bind = \"0.0.0.0\""), null, null)
                        .validate()
                        .node()
                        .bind())
                .isEqualTo("127.0.0.1");
        assertThat(translate(DEFAULTS.with("flare.bind = \"127.0.0.2\""), null, null)
                        .validate()
                        .node()
                        .bind())
                .isEqualTo("127.0.0.2");
    }

    @Test
    void ignoresTheDefaultsOfTheImageOfMinioUnlessTheirFilesExist() throws IOException {
        variables.clear();
        variables.putAll(Map.of(
                "MINIO_ACCESS_KEY", "old",
                "MINIO_SECRET_KEY", "old-secret",
                "MINIO_ROOT_USER_FILE", "access_key",
                "MINIO_ROOT_PASSWORD_FILE", "secret_key",
                "MINIO_KMS_SECRET_KEY_FILE", "kms_master_key",
                "MINIO_CONFIG_ENV_FILE", "config.env"));
        assertThat(translate().validate().s3().rootSecretKey()).contains("old-secret");

        create("run/secrets/kms_master_key");
        create("config.env");
        assertThatThrownBy(this::translate).hasMessageContaining("MINIO_CONFIG_ENV_FILE");
        variables.remove("MINIO_CONFIG_ENV_FILE");
        assertThat(translate().validate().encryption().staticKeyFile())
                .contains(root.resolve("run/secrets/kms_master_key"));
    }

    @Test
    void translatesTheStaticKeyWithoutShowingIt() {
        variables.put("MINIO_KMS_AUTO_ENCRYPTION", "on");
        assertThatThrownBy(this::translate).hasMessageContaining("MINIO_KMS_SECRET_KEY is not set");

        variables.put("MINIO_KMS_SECRET_KEY", "main:secret-value");
        EncryptionSettings settings = translate().validate().encryption();
        assertThat(settings.staticKey()).contains("main:secret-value");
        assertThat(settings.automatic()).isTrue();
        assertThat(translate().describe() + " " + settings).doesNotContain("secret-value");
    }

    /** A link to itself stands in for missing permissions, which do not apply to root. */
    @Test
    void doesNotServePlainHttpIfTheCertificateDirectoryIsUnreadable() throws IOException {
        Path certs = Files.createDirectories(root.resolve("root/.minio")).resolve("certs");
        assertThat(translate().validate().http().tls().isOn()).isFalse();

        Files.createSymbolicLink(certs, certs);
        assertThat(translate().validate().http().tls().isOn()).isTrue();
    }

    @Test
    void acceptsVariablesOfApplicationsThatOnlyResembleFeatures() {
        variables.putAll(Map.of("MINIO_POLICY_NAME", "readwrite", "MINIO_CONFIG_DIR", "/config"));

        assertThat(translate().warnings()).singleElement().asString().endsWith("MINIO_CONFIG_DIR, MINIO_POLICY_NAME");
    }

    @Test
    void optionsOverrideTheSettingsOfFlareWhichOverrideVariables() {
        variables.putAll(Map.of("MINIO_ADDRESS", ":1", "MINIO_CONSOLE_PORT_NUMBER", "2", "MINIO_REGION", "eu"));
        assertThat(ports(translate().validate())).isEqualTo("0.0.0.0 1 2 9100");

        UncheckedSettings own = DEFAULTS.with(
                "flare { bind = localhost, http.port = 3, admin.port = 4, data.port = 5, s3.region = us }");
        MinioTranslation translation = translate(own, ":6", null);
        assertThat(ports(translation.validate())).isEqualTo("localhost 6 4 5");
        assertThat(translation.validate().s3().region()).isEqualTo("us");
        assertThat(translation.warnings())
                .singleElement()
                .asString()
                .endsWith(": MINIO_ADDRESS, MINIO_CONSOLE_PORT_NUMBER, MINIO_REGION");
    }

    @Test
    void translatesTheOtherVariablesAndNamesTheSourceOfAnInvalidValue() {
        variables.putAll(Map.of(
                "MINIO_DOMAIN", "Minio, s3.example.com,",
                "MINIO_SITE_REGION", "eu-west-1",
                "MINIO_SERVER_URL", "https://s3.example.com",
                "MINIO_BROWSER", "OFF"));
        Settings settings = translate().validate();

        assertThat(settings.s3().domain()).containsExactly("minio", "s3.example.com");
        assertThat(settings.s3().region()).isEqualTo("eu-west-1");
        assertThat(settings.http().publicUrl()).contains(URI.create("https://s3.example.com"));
        assertThat(settings.console().enabled()).isFalse();

        variables.put("MINIO_DOMAIN", "minio:9000");
        assertThatThrownBy(() -> translate().validate()).hasMessageContainingAll("without scheme", "from MINIO_DOMAIN");
    }

    @Test
    void translatesDefaultBucketsAndWarnsOfNarrowerAccess() {
        variables.put("MINIO_DEFAULT_BUCKETS", "one, two:none;three:download four:public,five:Private,");
        MinioTranslation translation = translate();

        assertThat(translation.validate().config().getString("flare.declare.buckets"))
                .isEqualTo("one,two:private,three:public,four:public,five:private");
        assertThat(translation.warnings()).hasSize(2).last().asString().contains("four", "upload");

        variables.put("MINIO_DEFAULT_BUCKETS", "inbox:upload");
        assertThatThrownBy(this::translate).hasMessageContainingAll("inbox:upload", "mc anonymous set");
    }

    @Test
    void usesAMountedCertificate() throws IOException {
        assertThat(translate().validate().http().tls().isOn()).isFalse();

        Path certificate = create("root/.minio/certs/public.crt");
        TlsSettings tls = translate().validate().http().tls();
        assertThat(tls.certificate()).contains(certificate);
        assertThat(tls.key()).contains(certificate.resolveSibling("private.key"));

        variables.put("MINIO_SCHEME", "https");
        assertThat(translate().validate().http().tls().certificate()).contains(root.resolve("certs/public.crt"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "MINIO_KMS_KES_ENDPOINT",
                "MINIO_KMS_SERVER",
                "MINIO_IDENTITY_PLUGIN_URL",
                "MINIO_NOTIFY_MQTT_BROKER_A",
                "MINIO_POLICY_PLUGIN_URL",
                "MINIO_IAM_OPA_URL",
                "MINIO_CONFIG"
            })
    void rejectsFeaturesThatFlareLacksUnlessTheyAreOff(String name) {
        variables.put(name, "secret-value");
        assertThatThrownBy(this::translate).hasMessageContaining(name).hasMessageNotContaining("secret-value");

        variables.put(name, "off");
        assertThat(translate().warnings()).singleElement().asString().endsWith(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"MINIO_AUDIT_WEBHOOK_", "MINIO_NOTIFY_REDIS_", "MINIO_IDENTITY_OPENID_"})
    void ignoresTheVariablesOfATargetThatIsOff(String prefix) {
        variables.put(prefix + "ENABLE", "off");
        variables.put(prefix + "ENDPOINT", "http://logs.invalid");
        variables.put(prefix + "ENABLE_B", "off");
        variables.put(prefix + "QUEUE_DIR_B", "/queue");
        assertThat(translate().warnings()).singleElement().asString().contains(prefix + "ENDPOINT");

        variables.put(prefix + "ENABLE_B", "on");
        assertThatThrownBy(this::translate)
                .hasMessageContaining(prefix + "QUEUE_DIR_B")
                .hasMessageNotContaining(prefix + "ENDPOINT");
    }

    @ParameterizedTest
    @CsvSource({"6, 1, EC:3, 3+3", "4, 1, EC:1, 3+1", "16, 1, EC:4, 8+4", "4, 3, EC:3, 6+3", "6, 1, EC:2, auto"})
    void translatesTheParityOfTheStandardStorageClass(int disks, int machines, String parity, String scheme) {
        variables.put("MINIO_STORAGE_CLASS_STANDARD", parity);
        UncheckedSettings given = withDisks(disks);
        if (machines > 1) {
            given = given.with("flare { peers = \"node{1...%d}\", advertise = node1, cluster-secret-file = secret }"
                    .formatted(machines));
        }

        MinioTranslation translation = translate(given, null, null);

        assertThat(translation.validate().coding().coding()).isEqualTo(scheme);
        assertThat(translation.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"16, EC:6", "4, EC:3", "6, three"})
    void rejectsAParityThatItCannotProvideUnlessTheSchemeIsSet(int disks, String parity) {
        variables.put("MINIO_STORAGE_CLASS_STANDARD", parity);

        assertThatThrownBy(() -> translate(withDisks(disks), null, null))
                .hasMessageContainingAll("MINIO_STORAGE_CLASS_STANDARD=" + parity, "flare.coding");
        assertThat(translate(withDisks(disks).with("flare.coding = auto"), null, null)
                        .warnings())
                .singleElement()
                .asString()
                .endsWith("MINIO_STORAGE_CLASS_STANDARD");
    }

    @ParameterizedTest
    @CsvSource({"720h, PT720H", "240h30m0s, PT240H30M", "24h, PT168H"})
    void keepsIncompleteUploadsAtLeastAsLongAsMinio(String expiry, Duration expected) {
        variables.put("MINIO_API_STALE_UPLOADS_EXPIRY", expiry);

        assertThat(translate().validate().repair().uploadMaxAge()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"MINIO_STS_DURATION, 15m, 1h", "MINIO_BROWSER_SESSION_DURATION, 1.5h, 1d"})
    void rejectsShorterSessionsThanFlareGrants(String variable, String shorter, String harmless) {
        variables.put(variable, shorter);
        assertThatThrownBy(this::translate).hasMessageContaining(variable);

        variables.put(variable, harmless);
        assertThat(translate().warnings()).singleElement().asString().contains(variable);
    }

    private UncheckedSettings withDisks(int count) {
        return DEFAULTS.withValue("flare.disks", root + "/disk{1..." + count + "}");
    }

    private MinioTranslation translate() {
        return translate(DEFAULTS, null, null);
    }

    private MinioTranslation translate(UncheckedSettings given, @Nullable String address, @Nullable String console) {
        MinioTranslation.Options options = new MinioTranslation.Options(
                Optional.ofNullable(address), Optional.ofNullable(console), Optional.empty(), false);
        return MinioTranslation.of(new MinioEnvironment(variables, root), options, given, Optional.empty());
    }

    private Path create(String name) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.createFile(root.resolve(name));
    }

    private static String ports(Settings settings) {
        return settings.node().bind() + " " + settings.http().port() + " "
                + settings.admin().port() + " " + settings.data().port();
    }
}
