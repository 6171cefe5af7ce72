package flare.config;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import flare.model.text.Spelling;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the setting that a misspelled or misplaced name stands for. Settings are named without the prefix "flare.". */
final class SettingNames {

    static final String PREFIX = Settings.ROOT + ".";
    static final String VARIABLE_PREFIX = "FLARE_";

    /** The settings that decide where data is stored, how it is protected, or who has access to it. */
    private static final Pattern CRITICAL = Pattern.compile(String.join(
            "|",
            "roles|data-dir|((hdd|ssd)-)?disks|metadata-dirs|data\\.(dirs|require-mounts)|data-nodes|peers|raft\\.(peers?|join)",
            "copies|coding|failure-domain|write-quorum|backup\\..*|encryption\\..*",
            "(admin\\.)?bind|cluster-secret(-file)?|admin\\.token.*|console\\.enabled|declare\\.file|oidc\\..*",
            "(nodes-tls|http\\.tls)\\.(auto|ca|certificate|key)|http\\.(trusted-proxies|proxy-header)",
            "s3\\.(root-access-key|root-secret-key.*|domain|presigned-v2|minio-compatible|minio-cors-origins)",
            "audit\\.(stdout|file|webhook\\.(url|authorization))"));

    /** The names that MinIO and other stores use. */
    private static final Map<String, String> SYNONYMS = Map.ofEntries(
            Map.entry("ROOT_USER", "s3.root-access-key"),
            Map.entry("ROOT_USERNAME", "s3.root-access-key"),
            Map.entry("ACCESS_KEY", "s3.root-access-key"),
            Map.entry("ACCESS_KEY_ID", "s3.root-access-key"),
            Map.entry("ROOT_PASSWORD", "s3.root-secret-key"),
            Map.entry("ADMIN_PASSWORD", "s3.root-secret-key"),
            Map.entry("PASSWORD", "s3.root-secret-key"),
            Map.entry("SECRET_KEY", "s3.root-secret-key"),
            Map.entry("SECRET_ACCESS_KEY", "s3.root-secret-key"),
            Map.entry("DATA", "data-dir"),
            Map.entry("DATA_DIRECTORY", "data-dir"),
            Map.entry("DATA_PATH", "data-dir"),
            Map.entry("BACKUP_PATH", "backup.dir"),
            Map.entry("VOLUMES", "disks"),
            Map.entry("REPLICATION_FACTOR", "copies"),
            Map.entry("STORAGE_CLASS_STANDARD", "coding"),
            Map.entry("ERASURE_CODING", "coding"),
            Map.entry("ENCRYPTION", "encryption.automatic"),
            Map.entry("ENCRYPTION_KEY", "encryption.static-key"),
            Map.entry("KMS_SECRET_KEY", "encryption.static-key"),
            Map.entry("KMS_AUTO_ENCRYPTION", "encryption.automatic"));

    private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\{\\?" + VARIABLE_PREFIX + "(\\w+)}");
    private static final Pattern PROVIDER = Pattern.compile("oidc\\.[^.]+\\.[^.]+");
    /** The shortest start of a variable's name that counts as an abbreviation, as in TLS_CERT. */
    private static final Pattern ABBREVIATION = Pattern.compile("[A-Z]+_[A-Z_]{4,}");

    private final Set<String> settings = SettingsFile.leaves(
                    ConfigFactory.defaultReference().getObject(Settings.ROOT))
            .keySet();

    /** The settings by the names of their variables, without the prefix. */
    private final Map<String, String> variables = new TreeMap<>();

    SettingNames() {
        SettingsFile.leaves(Settings.environment().getObject(Settings.ROOT)).forEach((setting, value) -> {
            Matcher variable = SUBSTITUTION.matcher(value.render(ConfigRenderOptions.concise()));
            if (variable.matches()) {
                variables.put(variable.group(1), setting);
            }
        });
    }

    /** Returns true if ignoring the setting could lose or expose data. */
    static boolean isCritical(String setting) {
        return CRITICAL.matcher(setting).matches();
    }

    Optional<String> variableOf(String setting) {
        return variables.entrySet().stream()
                .filter(variable -> variable.getValue().equals(setting))
                .map(variable -> VARIABLE_PREFIX + variable.getKey())
                .findFirst();
    }

    boolean isSetting(String name) {
        return settings.contains(name);
    }

    /** Guesses the setting for a path in a file. The name may be misspelled, have the wrong section or prefix, or come from an environment file. */
    Optional<String> intendedByPath(String path) {
        int dot = path.indexOf('.');
        boolean prefixed =
                Spelling.closest(path.substring(0, dot + 1), Set.of(PREFIX)).isPresent();
        String name = prefixed ? path.substring(dot + 1) : path;
        return Optional.of(name)
                .filter(PROVIDER.asMatchPredicate())
                .or(() -> Spelling.closest(name, settings))
                .or(() -> endingIn(name))
                .or(() -> intendedByVariable(
                        path.replaceFirst("^export\\s+", "").replaceFirst("^MINIO_", VARIABLE_PREFIX)));
    }

    /** Guesses the setting for a variable. Returns empty unless the name starts with FLARE_, in any case. */
    Optional<String> intendedByVariable(String variable) {
        String upper = toVariable(variable);
        if (!upper.startsWith(VARIABLE_PREFIX)) {
            return Optional.empty();
        }
        Map<String, String> names = new HashMap<>(SYNONYMS);
        settings.forEach(setting -> names.put(toVariable(setting), setting));
        names.putAll(variables);
        String name = upper.substring(VARIABLE_PREFIX.length());
        String withoutSuffix = name.replaceFirst("_(FILE|PATH|ENABLED?)$", "");
        return Spelling.closest(name, names.keySet())
                .or(() -> Spelling.closest(withoutSuffix, names.keySet()))
                .or(() -> variables.keySet().stream()
                        .filter(known ->
                                ABBREVIATION.matcher(withoutSuffix).matches() && known.startsWith(withoutSuffix))
                        .findFirst())
                .map(names::get)
                .or(() -> Optional.of(name.toLowerCase(Locale.ROOT).replace('_', '-'))
                        .filter(words -> words.contains("-"))
                        .flatMap(this::endingIn));
    }

    private Optional<String> endingIn(String name) {
        List<String> found = settings.stream()
                .filter(setting -> setting.endsWith("." + name))
                .toList();
        return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
    }

    private static String toVariable(String name) {
        return name.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }
}
