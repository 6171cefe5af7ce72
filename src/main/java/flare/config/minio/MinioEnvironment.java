package flare.config.minio;

import flare.config.DiskList;
import flare.config.InvalidSettingException;
import flare.model.text.Durations;
import flare.util.io.MountPoints;
import flare.util.io.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The environment variables and well-known files with which MinIO's own image and Bitnami's image are configured. */
public final class MinioEnvironment {

    /** The names of the root user's and the root password's variables, current names first. */
    static final List<String> USER = List.of("MINIO_ROOT_USER", "MINIO_ACCESS_KEY");

    static final List<String> PASSWORD = List.of("MINIO_ROOT_PASSWORD", "MINIO_SECRET_KEY");
    static final String FILE_SUFFIX = "_FILE";

    /**
     * The variables that MinIO's image sets. MinIO ignores them unless the files exist. Tools that replace the image of
     * an existing container keep them.
     */
    private static final Map<String, String> IMAGE_DEFAULTS = Map.of(
            "MINIO_ACCESS_KEY_FILE", "access_key",
            "MINIO_SECRET_KEY_FILE", "secret_key",
            "MINIO_ROOT_USER_FILE", "access_key",
            "MINIO_ROOT_PASSWORD_FILE", "secret_key",
            "MINIO_KMS_SECRET_KEY_FILE", "kms_master_key",
            "MINIO_CONFIG_ENV_FILE", "config.env");

    /** The working directory of Flare's image. That of MinIO's image is the root directory. */
    private static final String WORKING_DIRECTORY = "/data";

    private static final String BITNAMI_DATA = "/bitnami/minio/data";
    private static final Set<String> BITNAMI_MOUNTS = Set.of("/bitnami", "/bitnami/minio", BITNAMI_DATA);

    private static final Set<String> OFF = Set.of("off", "false", "no", "0", "disable", "disabled");

    /** The variable that turns a target on or off. The groups are the prefix and the suffix of the target's variables. */
    private static final Pattern SWITCH =
            Pattern.compile("(MINIO_(?:NOTIFY|AUDIT|LAMBDA|IDENTITY)_[A-Z]+_)ENABLE(|_.+)");

    /** Patterns of variables whose absence would weaken security or lose events, each with the reason and remedy. */
    private static final List<Map.Entry<String, String>> UNSUPPORTED = List.of(
            Map.entry(
                    "MINIO_KMS_(?!(SECRET_KEY|SECRET_KEY_FILE|AUTO_ENCRYPTION)$).*",
                    "Flare uses no external key service of MinIO. Use Vault (docs/vault.md) or MINIO_KMS_SECRET_KEY instead"),
            Map.entry(
                    "MINIO_IDENTITY_(?!LDAP_).*",
                    "Flare has its own settings for OpenID Connect (docs/sso.md), and supports no identity plugins"),
            Map.entry(
                    "MINIO_IDENTITY_LDAP_SRV_RECORD_NAME",
                    "Flare does not look up SRV records. List the servers in FLARE_LDAP_URL (docs/ldap.md)"),
            Map.entry(
                    "MINIO_NOTIFY_(?!(" + MinioNotifyVariables.KINDS + ")_).*",
                    "Flare sends notifications only to webhooks, Kafka, AMQP and NATS (docs/targets.md)"),
            Map.entry(
                    "MINIO_AUDIT_.*",
                    "Flare supports one enabled audit webhook, with only the variables ENABLE, ENDPOINT, AUTH_TOKEN and"
                            + " BATCH_SIZE (docs/audit-log.md)"),
            Map.entry(
                    "MINIO_(POLICY_PLUGIN|POLICY_OPA|IAM_OPA)_.*",
                    "Flare has no policy plugins. Use user and bucket policies instead"),
            Map.entry("MINIO_LAMBDA_.*", "Flare does not transform objects with functions"),
            Map.entry("MINIO_ETCD_.*", "Flare keeps its users and settings in its own metadata"),
            Map.entry("MINIO_WORM", "Flare has no server-wide write protection. Use object lock instead"),
            Map.entry(
                    "MINIO_CONFIG_ENV_FILE",
                    "Flare does not read this file. Pass its variables directly, for example with env_file"),
            Map.entry("MINIO_CONFIG", "Flare does not read this file. Pass its values as variables and options"),
            Map.entry("MINIO_DISTRIBUTED_MODE_ENABLED", "A Flare cluster is set up differently (docs/cluster.md)"));

    /** The variables for the default lifetime of sessions, each with the fixed default of Flare. */
    private static final List<Map.Entry<String, Duration>> SESSION_LIFETIMES = List.of(
            Map.entry("MINIO_STS_DURATION", Duration.ofHours(1)),
            Map.entry("MINIO_BROWSER_SESSION_DURATION", Duration.ofHours(12)));

    /**
     * A value with the variable, option or file that it comes from.
     *
     * @param source safe to log, unlike the value
     */
    public record Value(String source, String text) {

        boolean isOff() {
            return OFF.contains(text.toLowerCase(Locale.ROOT));
        }

        @Override
        public String toString() {
            return source;
        }
    }

    private final SortedMap<String, String> variables = new TreeMap<>();
    private final Path root;

    /** @param root the root of the file system, below which well-known paths such as /run/secrets are looked up */
    public MinioEnvironment(Map<String, String> environment, Path root) {
        this.root = root;
        environment.forEach((name, value) -> {
            // An environment file with CRLF line endings leaves a carriage return in each value.
            String text = SecretFile.clean(value);
            if (name.startsWith("MINIO_") && !text.isEmpty() && !isUnusedImageDefault(name, text)) {
                variables.put(name, text);
            }
        });
    }

    /** Returns the variables and files of this process. */
    public static MinioEnvironment actual() {
        return new MinioEnvironment(System.getenv(), Path.of("/"));
    }

    private boolean isUnusedImageDefault(String name, String file) {
        return file.equals(IMAGE_DEFAULTS.get(name))
                && Files.notExists(secretFile(file))
                && Files.notExists(path("/" + file));
    }

    /** Returns true if a variable for the root user or its password is set. */
    public boolean hasRootCredentials() {
        return Stream.concat(USER.stream(), PASSWORD.stream())
                .anyMatch(name -> first(name, name + FILE_SUFFIX).isPresent());
    }

    /** Returns true if a variable turns on encryption, LDAP, a notification target or an audit target. */
    public boolean enablesFeatures() {
        return names().stream()
                .filter(name -> name.matches(
                        "MINIO_(NOTIFY|AUDIT)_[A-Z]+_ENABLE(_.*)?|MINIO_KMS_.*|MINIO_IDENTITY_LDAP_SERVER_ADDR"))
                .anyMatch(name -> !first(name).orElseThrow().isOff());
    }

    /** Returns the directories that MinIO would use if its command line named none. */
    public Optional<Value> volumes() {
        return overridingVolumes()
                .or(() -> first("MINIO_DATA_DIR"))
                .or(() -> hasBitnamiVolume()
                        ? Optional.of(new Value(
                                "the mounted volume", path(BITNAMI_DATA).toString()))
                        : Optional.empty());
    }

    /** MinIO prefers these variables to the directories on its command line. */
    private Optional<Value> overridingVolumes() {
        return first("MINIO_ARGS", "MINIO_VOLUMES", "MINIO_ENDPOINTS");
    }

    /**
     * Throws {@link InvalidSettingException} if MinIO would keep its data elsewhere. The volume is then not mounted at
     * these directories, so the data would be deleted with the container.
     */
    public void requireSameDirectories(List<String> directories) {
        if (directories.isEmpty()) {
            return;
        }
        List<Path> paths = DiskList.expand(directories);
        overridingVolumes()
                .filter(value -> value.text().contains("://")
                        || !DiskList.expand(DiskList.split(value.text())).equals(paths))
                .ifPresent(value -> {
                    throw new InvalidSettingException("The command line names the directories "
                            + String.join(" ", directories) + ", but " + value.source()
                            + " names others, which MinIO would use instead. Keep only the list that matches your"
                            + " volumes or disks.");
                });
        for (String name : directories) {
            Path path = Path.of(name).normalize();
            if (!path.isAbsolute() && !path.toString().isEmpty() && hasWorkingDirectoryOfImage()) {
                throw new InvalidSettingException("Cannot use the relative directory " + name + ". In MinIO's image it"
                        + " means " + Path.of("/").resolve(path).normalize() + ", but here it would be below "
                        + WORKING_DIRECTORY + ". Write the absolute path at which the volume is mounted.");
            }
        }
    }

    private boolean hasWorkingDirectoryOfImage() {
        try {
            return Files.isSameFile(path("/proc/self/cwd"), path(WORKING_DIRECTORY));
        } catch (IOException absent) {
            return false;
        }
    }

    private boolean hasBitnamiVolume() {
        Path mounts = path(MountPoints.TABLE);
        try {
            return !Collections.disjoint(MountPoints.read(mounts), BITNAMI_MOUNTS);
        } catch (IOException e) {
            throw new InvalidSettingException(
                    SecretFile.explain(mounts, e) + " Name the data directory, as in 'server /data'.");
        }
    }

    /** Throws {@link InvalidSettingException} with every variable that turns on a feature which Flare lacks. */
    void rejectUnsupported() {
        List<String> problems = new ArrayList<>();
        Optional<MinioAuditWebhook> audit = MinioAuditWebhook.find(this);
        for (Map.Entry<String, String> feature : UNSUPPORTED) {
            List<String> names = variables.keySet().stream()
                    .filter(name -> name.matches(feature.getKey()))
                    .filter(name -> audit.isEmpty() || !audit.get().translates(name))
                    .filter(name -> !first(name).orElseThrow().isOff() && !belongsToDisabledTarget(name))
                    .toList();
            if (!names.isEmpty()) {
                problems.add(String.join(", ", names) + ": " + feature.getValue() + ".");
            }
        }
        first("MINIO_API_ROOT_ACCESS")
                .filter(Value::isOff)
                .ifPresent(value -> problems.add(value.source() + ": Flare cannot disable the root user."));
        SESSION_LIFETIMES.forEach(session -> first(session.getKey())
                .flatMap(value -> GoDuration.parse(value.text()))
                .filter(lifetime -> lifetime.compareTo(session.getValue()) < 0)
                .ifPresent(shorter -> problems.add(session.getKey() + ": Flare's sessions last "
                        + Durations.format(session.getValue()) + " by default, which is longer.")));
        if (!problems.isEmpty()) {
            throw new InvalidSettingException("Cannot start with MinIO features that Flare lacks. Remove these"
                    + " variables if you can do without the features (docs/from-minio.md).\n  "
                    + String.join("\n  ", problems));
        }
    }

    /** The switch with the longest matching suffix applies, because the default target's empty suffix matches all. */
    private boolean belongsToDisabledTarget(String variable) {
        return names().stream()
                .map(SWITCH::matcher)
                .filter(Matcher::matches)
                .filter(target -> variable.startsWith(target.group(1)) && variable.endsWith(target.group(2)))
                .max(Comparator.comparingInt(target -> target.group(2).length()))
                .flatMap(target -> first(target.group()))
                .filter(Value::isOff)
                .isPresent();
    }

    /** Returns the first of the variables that is set and not blank. */
    Optional<Value> first(String... names) {
        return Stream.of(names)
                .flatMap(name -> Optional.ofNullable(variables.get(name)).map(text -> new Value(name, text)).stream())
                .findFirst();
    }

    Set<String> names() {
        return variables.keySet();
    }

    Path path(String absolute) {
        return root.resolve(absolute.substring(1));
    }

    /** Like MinIO, looks for a relative name among the container's secrets first. */
    Path secretFile(String name) {
        Path secret = path("/run/secrets").resolve(name);
        return Files.exists(secret) || !Files.exists(Path.of(name)) ? secret : Path.of(name);
    }
}
