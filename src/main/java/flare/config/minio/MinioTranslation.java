package flare.config.minio;

import com.typesafe.config.ConfigUtil;
import flare.config.InvalidSettingException;
import flare.config.Settings;
import flare.config.UncheckedSettings;
import flare.config.ldap.LdapKey;
import flare.config.minio.MinioEnvironment.Value;
import flare.util.io.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Translates MinIO's variables and command line options into Flare's settings (decision 0063). An option overrides
 * every other source. A variable applies only if the operator has not set the corresponding Flare setting.
 */
public final class MinioTranslation {

    private static final String DEFAULT = "MinIO compatibility";
    private static final String SECRET_KEY = "flare.s3.root-secret-key";
    private static final String STATIC_KEY = "flare.encryption.static-key";
    private static final Set<String> SECRETS = Set.of(
            SECRET_KEY,
            STATIC_KEY,
            LdapKey.BIND_PASSWORD.setting(),
            MinioAuditWebhook.URL,
            MinioAuditWebhook.AUTHORIZATION);
    private static final int S3_PORT = 9000;
    private static final int CONSOLE_PORT = 9001;
    private static final int DATA_PORT = 9100;
    private static final int DATA_PORT_STEP = 100;

    /** The options of {@code minio server} that have an equivalent. */
    public record Options(
            Optional<String> address, Optional<String> consoleAddress, Optional<String> certsDir, boolean json) {}

    private final MinioEnvironment environment;
    private final UncheckedSettings given;
    private final Map<String, Value> settings = new LinkedHashMap<>();
    private final Set<String> used = new HashSet<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<MinioTarget> targets = new ArrayList<>();

    private MinioTranslation(MinioEnvironment environment, UncheckedSettings given) {
        this.environment = environment;
        this.given = given;
    }

    /**
     * Throws {@link InvalidSettingException} for an invalid value, or for a feature that Flare lacks.
     *
     * @param volumes the source of the directories in {@code given}, if they come from the environment
     */
    public static MinioTranslation of(
            MinioEnvironment environment, Options options, UncheckedSettings given, Optional<Value> volumes) {
        environment.rejectUnsupported();
        MinioTranslation translation = new MinioTranslation(environment, given);
        volumes.ifPresent(value -> translation.used.add(value.source()));
        translation.translateCredentials();
        translation.translateAddresses(options);
        translation.translateCertificate(options);
        translation.translateEncryption();
        translation.translateBuckets();
        MinioAuditWebhook.find(environment).ifPresent(webhook -> translation.translateAudit(webhook, options));
        translation.translateLdap(options);
        translation.translateTargets(options);
        translation.translateOthers(options);
        translation.translateParity();
        translation.translateUploadExpiry();
        translation.warnOfIgnoredVariables();
        return translation;
    }

    /** Returns true if the operator has set Flare's own root credentials, which turn the translation off. */
    public static boolean hasOwnCredentials(UncheckedSettings given) {
        return Stream.of("root-access-key", "root-secret-key", "root-secret-key-file")
                .anyMatch(key -> given.isSet("flare.s3." + key));
    }

    /** Returns the translated settings in HOCON syntax. They contain the root secret key. */
    public String overrides() {
        return settings.entrySet().stream()
                .map(entry -> entry.getKey() + " = "
                        + ConfigUtil.quoteString(entry.getValue().text()))
                .collect(Collectors.joining("\n"));
    }

    /** Returns the validated settings. An error about a translated setting also names its source. */
    public Settings validate() {
        try {
            return given.with(overrides()).validate();
        } catch (InvalidSettingException e) {
            String message = String.valueOf(e.getMessage());
            Value value = settings.get(message.split("[ :]", 2)[0]);
            throw value == null
                    ? e
                    : new InvalidSettingException(message + "\n  The value comes from " + value.source() + ".");
        }
    }

    /** Returns the variable or option from which a setting was translated, or else the setting's own name. */
    public String sourceOf(String setting) {
        Value value = settings.get(setting);
        return value == null ? setting : value.source();
    }

    /** Returns one line without secrets for each translated setting and target. */
    public List<String> describe() {
        Stream<String> lines = settings.entrySet().stream()
                .map(entry -> entry.getKey() + " = "
                        + (SECRETS.contains(entry.getKey())
                                ? "(not shown)"
                                : entry.getValue().text())
                        + " (from " + entry.getValue().source() + ")");
        return Stream.concat(lines, targets.stream().map(MinioTarget::toString)).toList();
    }

    public List<MinioTarget> targets() {
        return List.copyOf(targets);
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Uses the first pair of variables of which one is set, because the halves of two pairs do not belong together. */
    private void translateCredentials() {
        boolean current = isSet(MinioEnvironment.USER.get(0)) || isSet(MinioEnvironment.PASSWORD.get(0));
        String user = MinioEnvironment.USER.get(current ? 0 : 1);
        String password = MinioEnvironment.PASSWORD.get(current ? 0 : 1);
        for (String name : List.of(user, password)) {
            if (!isSet(name)) {
                throw new InvalidSettingException(name + " is not set or is empty. Set both " + user + " and "
                        + password + ", because Flare has no default credentials.");
            }
        }
        set(
                "flare.s3.root-access-key",
                file(user)
                        .map(MinioTranslation::read)
                        .or(() -> environment.first(user))
                        .orElseThrow());
        file(password)
                .ifPresentOrElse(
                        file -> set(SECRET_KEY + "-file", file),
                        () -> set(SECRET_KEY, environment.first(password).orElseThrow()));
    }

    private boolean isSet(String credential) {
        return environment
                .first(credential, credential + MinioEnvironment.FILE_SUFFIX)
                .isPresent();
    }

    /** Returns the path of a credential's file. As in MinIO, the plain variable is used if the file does not exist. */
    private Optional<Value> file(String credential) {
        return environment
                .first(credential + MinioEnvironment.FILE_SUFFIX)
                .map(name -> new Value(
                        name.source(), environment.secretFile(name.text()).toString()))
                .filter(file -> Files.exists(Path.of(file.text()))
                        || environment.first(credential).isEmpty());
    }

    private static Value read(Value file) {
        Path path = Path.of(file.text());
        try {
            return new Value(file.source(), SecretFile.read(path));
        } catch (IOException e) {
            throw new InvalidSettingException(file.source() + ": " + SecretFile.explain(path, e));
        }
    }

    private void translateAddresses(Options options) {
        Optional<MinioAddress> s3 = address("--address", options.address(), "MINIO_ADDRESS", "MINIO_API_PORT_NUMBER");
        Optional<MinioAddress> console = address(
                "--console-address", options.consoleAddress(), "MINIO_CONSOLE_ADDRESS", "MINIO_CONSOLE_PORT_NUMBER");
        Optional<String> host = s3.flatMap(MinioAddress::host);
        console.filter(address -> address.host().isPresent() && !address.host().equals(host))
                .ifPresent(address -> set(
                        "flare.admin.bind",
                        new Value(address.source(), address.host().orElseThrow())));
        s3.ifPresent(address -> {
            if (host.isPresent() && MinioAddress.ALL_INTERFACES.contains(given.text("flare.bind"))) {
                // The image always sets FLARE_BIND, which must not expose ports that MinIO kept private.
                settings.put("flare.bind", new Value(address.source(), host.get()));
                used.add(address.source());
            } else if (host.isPresent()) {
                set("flare.bind", new Value(address.source(), host.get()));
            } else if (!given.isSet("flare.bind")) {
                set("flare.bind", new Value(address.source(), "0.0.0.0"));
            }
        });

        int s3Port = s3.map(MinioAddress::port).orElse(S3_PORT);
        int consolePort = console.map(MinioAddress::port).orElse(s3Port == CONSOLE_PORT ? s3Port + 1 : CONSOLE_PORT);
        setPort("flare.http.port", s3, s3Port);
        setPort("flare.admin.port", console, consolePort);
        // Each data node needs a port, and the S3 endpoint or the console may have been moved into their range.
        int dataPorts = Math.max(DATA_PORT_STEP, given.directories().size());
        int dataPort = IntStream.iterate(DATA_PORT, first -> first + DATA_PORT_STEP)
                .filter(first ->
                        IntStream.of(s3Port, consolePort).noneMatch(port -> port >= first && port < first + dataPorts))
                .findFirst()
                .orElseThrow();
        setPort("flare.data.port", Optional.empty(), dataPort);
    }

    private Optional<MinioAddress> address(String option, Optional<String> text, String variable, String portVariable) {
        return text.map(address -> new Value(option, address))
                .or(() -> environment.first(variable))
                .or(() -> environment.first(portVariable).map(port -> new Value(port.source(), ":" + port.text())))
                .map(MinioAddress::parse);
    }

    private void setPort(String key, Optional<MinioAddress> address, int port) {
        set(key, new Value(address.map(MinioAddress::source).orElse(DEFAULT), Integer.toString(port)));
    }

    /** MinIO turns on TLS if it finds a certificate, so overlooking one would expose a port without encryption. */
    private void translateCertificate(Options options) {
        Optional<Value> https =
                environment.first("MINIO_SCHEME").filter(scheme -> scheme.text().equalsIgnoreCase("https"));
        Optional<Value> directory = options.certsDir()
                .map(name -> new Value("--certs-dir", name))
                .filter(MinioTranslation::mayHaveCertificate)
                .or(() -> https.map(scheme ->
                        new Value(scheme.source(), environment.path("/certs").toString())))
                .or(() -> Stream.of(System.getProperty("user.home"), "/root")
                        .filter(home -> options.certsDir().isEmpty() && home.startsWith("/"))
                        .map(home -> environment.path(home).resolve(".minio"))
                        .filter(Files::exists)
                        .map(minio -> new Value("MinIO's certificate directory", minio + "/certs"))
                        .filter(MinioTranslation::mayHaveCertificate)
                        .findFirst());
        if (directory.isPresent() && !given.isSet("flare.http.tls.certificate")) {
            Value certs = directory.get();
            set("flare.http.tls.certificate", new Value(certs.source(), certs.text() + "/public.crt"));
            set("flare.http.tls.key", new Value(certs.source(), certs.text() + "/private.key"));
        }
    }

    /** Also returns true if the directory is unreadable, so that the start fails with that reason. */
    private static boolean mayHaveCertificate(Value directory) {
        return !Files.notExists(Path.of(directory.text(), "public.crt"));
    }

    private void translateEncryption() {
        String variable = "MINIO_KMS_SECRET_KEY";
        boolean hasOwnKey = given.isSet(STATIC_KEY) || given.isSet(STATIC_KEY + "-file");
        Optional<Value> key = environment.first(variable).filter(value -> !value.isOff());
        Optional<Value> file = file(variable);
        if (!hasOwnKey) {
            file.ifPresentOrElse(
                    path -> set(STATIC_KEY + "-file", path), () -> key.ifPresent(value -> set(STATIC_KEY, value)));
        }
        environment.first("MINIO_KMS_AUTO_ENCRYPTION").ifPresent(automatic -> {
            if (!automatic.isOff() && !hasOwnKey && key.isEmpty() && file.isEmpty()) {
                throw new InvalidSettingException(automatic.source() + " is on, but " + variable
                        + " is not set or is empty. Set it to the key (docs/encryption.md).");
            }
            set("flare.encryption.automatic", new Value(automatic.source(), Boolean.toString(!automatic.isOff())));
        });
    }

    private void translateBuckets() {
        environment
                .first("MINIO_DEFAULT_BUCKETS")
                .ifPresent(list -> set(
                        "flare.declare.buckets",
                        new Value(
                                list.source(),
                                Stream.of(list.text().split("[,;\\s]+"))
                                        .filter(entry -> !entry.isEmpty())
                                        .map(this::translateBucket)
                                        .collect(Collectors.joining(",")))));
    }

    /** Translates {@code NAME[:POLICY]}, and never grants more than MinIO's policy of that name. */
    private String translateBucket(String entry) {
        String[] parts = entry.split(":", 2);
        String policy = parts.length == 1 ? "" : parts[1].toLowerCase(Locale.ROOT);
        return switch (policy) {
            case "" -> parts[0];
            case "none", "private" -> parts[0] + ":private";
            case "download", "public" -> {
                warnings.add("Anonymous clients may download objects from the bucket " + parts[0] + ", but unlike in"
                        + " MinIO they may not " + (policy.equals("public") ? "list, upload or delete" : "list")
                        + " objects. To allow that, remove ':" + parts[1] + "' from MINIO_DEFAULT_BUCKETS and run"
                        + " 'mc anonymous set " + policy + " ALIAS/" + parts[0] + "'.");
                yield parts[0] + ":public";
            }
            default ->
                throw new InvalidSettingException("Cannot use '" + entry + "' in MINIO_DEFAULT_BUCKETS: expected NAME,"
                        + " NAME:none, NAME:download or NAME:public. For another policy, list only the name and run"
                        + " 'mc anonymous set' after the start.");
        };
    }

    /** Flare's own URL overrides all of the variables, so that MinIO's token is never sent to another receiver. */
    private void translateAudit(MinioAuditWebhook webhook, Options options) {
        if (!given.isSet(MinioAuditWebhook.URL)) {
            webhook.settings().forEach(this::set);
            if (webhook.usesTls()) {
                trustAuthorities("flare.audit.webhook.ca-file", options);
            }
            used.add(webhook.enableVariable());
            warnings.add("The audit webhook receives Flare's records, whose fields differ from MinIO's. Adapt the"
                    + " queries and alerts that read them (docs/audit-log.md).");
        }
    }

    /** Flare's own URL overrides all of the variables, so that MinIO's password is never sent to another server. */
    private void translateLdap(Options options) {
        Map<String, Value> ldap = given.isSet(LdapKey.URL.setting()) ? Map.of() : new MinioLdap(environment).settings();
        if (!ldap.isEmpty()) {
            ldap.forEach(this::set);
            used.addAll(MinioLdap.switches());
            trustAuthorities("flare.ldap.ca-file", options);
        }
    }

    private void trustAuthorities(String key, Options options) {
        findAuthorities(options)
                .filter(directory -> !CertificateFiles.readDiscovered(directory, warnings::add)
                        .isEmpty())
                .ifPresent(directory -> set(key, new Value("MinIO's certificate directory", directory.toString())));
    }

    private void translateTargets(Options options) {
        for (MinioNotifyVariables variables : MinioNotifyVariables.findEnabled(environment)) {
            targets.add(variables.translate(findAuthorities(options), warnings::add));
            used.addAll(variables.usedVariables());
        }
    }

    private Optional<Path> findAuthorities(Options options) {
        Stream<Path> directories = options.certsDir().isPresent()
                ? options.certsDir().map(Path::of).stream()
                : Stream.of(System.getProperty("user.home") + "/.minio/certs", "/root/.minio/certs", "/certs")
                        .filter(path -> path.startsWith("/"))
                        .map(environment::path);
        return directories
                .map(certs -> certs.resolve("CAs"))
                .filter(Files::isDirectory)
                .findFirst();
    }

    private void translateOthers(Options options) {
        environment
                .first("MINIO_DOMAIN")
                .map(domain -> new Value(domain.source(), domain.text().toLowerCase(Locale.ROOT)))
                .ifPresent(domain -> set("flare.s3.domain", domain));
        environment
                .first("MINIO_SITE_REGION", "MINIO_REGION", "MINIO_REGION_NAME")
                .ifPresent(region -> {
                    set("flare.s3.region", region);
                    if (!given.isSet("flare.s3.region")) {
                        set("flare.s3.any-region", new Value(region.source(), "false"));
                    }
                });
        environment.first("MINIO_SERVER_URL").ifPresent(url -> set("flare.http.public-url", url));
        environment
                .first("MINIO_BROWSER")
                .ifPresent(browser ->
                        set("flare.console.enabled", new Value(browser.source(), Boolean.toString(!browser.isOff()))));
        if (options.json()) {
            set("flare.log.format", new Value("--json", "json"));
        }
        set("flare.s3.minio-api", new Value(DEFAULT, "true"));
        set("flare.s3.minio-compatible", new Value(DEFAULT, "auto"));
        environment.first("MINIO_API_CORS_ALLOW_ORIGIN").ifPresent(list -> set("flare.s3.minio-cors-origins", list));
        environment
                .first("MINIO_PROMETHEUS_AUTH_TYPE")
                .filter(type -> type.text().equalsIgnoreCase("public"))
                .ifPresent(type -> set("flare.s3.minio-public-metrics", new Value(type.source(), "true")));
    }

    /** Comes last, because the number of disks is known only from valid settings. */
    private void translateParity() {
        environment
                .first(MinioParity.VARIABLE)
                .filter(parity -> !given.isSet(MinioParity.SETTING) && !given.isSet("flare.copies"))
                .ifPresent(parity -> MinioParity.scheme(parity, validate().node())
                        .ifPresent(scheme -> set(MinioParity.SETTING, new Value(parity.source(), scheme))));
    }

    /** Only a longer time applies, because keeping an incomplete upload loses nothing. */
    private void translateUploadExpiry() {
        environment
                .first("MINIO_API_STALE_UPLOADS_EXPIRY")
                .ifPresent(value -> GoDuration.parse(value.text())
                        .filter(expiry -> expiry.compareTo(validate().repair().uploadMaxAge()) > 0)
                        .ifPresent(expiry -> set(
                                "flare.repair.upload-max-age", new Value(value.source(), expiry.toSeconds() + "s"))));
    }

    private void set(String key, Value value) {
        if (value.source().startsWith("--") || !given.isSet(key)) {
            settings.put(key, value);
            used.add(value.source());
        }
    }

    private void warnOfIgnoredVariables() {
        List<String> ignored = environment.names().stream()
                .filter(name -> !used.contains(name))
                .toList();
        if (!ignored.isEmpty()) {
            warnings.add("Ignoring variables that have no equivalent in Flare or are overridden by another setting"
                    + " (docs/from-minio.md): " + String.join(", ", ignored));
        }
    }
}
