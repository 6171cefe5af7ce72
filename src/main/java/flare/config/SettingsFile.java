package flare.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import flare.model.text.Spelling;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads the settings file, and finds its lines that have no effect because they are outside the {@code flare} block.
 * An embedded Flare is not checked for those, because it shares its configuration with the application.
 */
public final class SettingsFile {

    private static final String PREFIX = Settings.ROOT + ".";

    /** Credentials, keys and TLS. Outside the flare block they are errors, because ignoring them is insecure. */
    private static final Set<String> PROTECTIVE = Set.of(
            "s3.root-access-key",
            "s3.root-secret-key",
            "s3.root-secret-key-file",
            "encryption.static-key",
            "encryption.static-key-file",
            "encryption.automatic",
            "admin.token",
            "cluster-secret",
            "cluster-secret-file",
            "http.tls.certificate",
            "http.tls.key",
            "nodes-tls.auto",
            "nodes-tls.ca",
            "nodes-tls.certificate",
            "nodes-tls.key");

    private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\{\\??([^}]+)}");

    private SettingsFile() {}

    /** Returns the content of the file named by {@code -Dconfig.file}, or else the library's default. */
    static Config load() {
        String file = System.getProperty("config.file");
        return file == null
                ? ConfigFactory.defaultApplication()
                : HoconFile.parse(Path.of(file)).toConfig();
    }

    /** Checks the file named by {@code -Dconfig.file}, if there is one. See {@link #check(Path)}. */
    public static List<String> check() {
        String file = System.getProperty("config.file");
        return file == null ? List.of() : check(Path.of(file));
    }

    /**
     * Returns a warning for each ignored setting.
     *
     * @throws InvalidSettingException if the file is unreadable, or if credentials or TLS settings would be ignored
     */
    static List<String> check(Path file) {
        // Skip pipes, because they can be read only once and Settings.load still needs the content.
        if (!Files.isRegularFile(file)) {
            return List.of();
        }
        try {
            return checkPlacement(HoconFile.parse(file).toConfig());
        } catch (ConfigException e) {
            throw HoconErrors.explain(e);
        }
    }

    private static List<String> checkPlacement(Config written) {
        Config reference = ConfigFactory.defaultReference();
        Set<String> settings = leaves(reference.getObject(Settings.ROOT)).keySet();
        ConfigObject outside = written.root();
        // Skip the known top-level blocks: "flare" and the blocks of libraries, such as "pekko".
        for (String block :
                ConfigFactory.parseResources("reference.conf").root().keySet()) {
            outside = outside.withoutKey(block);
        }
        List<String> variables = variables(written);
        List<String> warnings = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        leaves(outside).forEach((path, value) -> {
            if (variables.stream().anyMatch(variable -> (path + ".").startsWith(variable + "."))) {
                return;
            }
            Optional<String> intended = intendedSetting(path, settings);
            String message = value.origin().description() + ": " + path
                    + " is outside the block flare { } and has no effect. "
                    + intended.map(setting -> "Write it as " + setting + " inside that block.")
                            .orElse("It is not a Flare setting. Correct or remove it.");
            (intended.filter(PROTECTIVE::contains).isPresent() ? errors : warnings).add(message);
        });
        if (!errors.isEmpty()) {
            throw new InvalidSettingException(
                    "Cannot start with misplaced credentials or TLS settings.\n  " + String.join("\n  ", errors));
        }
        return warnings;
    }

    /** Returns the paths that HOCON substitutions refer to. They may be defined outside the {@code flare} block. */
    private static List<String> variables(Config written) {
        String text = written.root().render(ConfigRenderOptions.concise())
                + Settings.environment().root().render(ConfigRenderOptions.concise());
        return SUBSTITUTION.matcher(text).results().map(found -> found.group(1)).toList();
    }

    /** Guesses which setting was meant. The name may be misspelled, or its section or prefix may be wrong. */
    private static Optional<String> intendedSetting(String path, Set<String> settings) {
        int dot = path.indexOf('.');
        boolean prefixed =
                Spelling.closest(path.substring(0, dot + 1), Set.of(PREFIX)).isPresent();
        String name = prefixed ? path.substring(dot + 1) : path;
        List<String> inBlocks = settings.stream()
                .filter(setting -> setting.endsWith("." + name))
                .toList();
        return Spelling.closest(name, settings)
                .or(() -> inBlocks.size() == 1 ? Optional.of(inBlocks.get(0)) : Optional.empty());
    }

    /** Returns all values by path. Unlike {@link Config#entrySet}, includes nulls and unresolved substitutions. */
    private static Map<String, ConfigValue> leaves(ConfigObject block) {
        Map<String, ConfigValue> leaves = new TreeMap<>();
        block.forEach((key, value) -> {
            if (value instanceof ConfigObject nested && isListable(nested)) {
                leaves(nested).forEach((path, leaf) -> leaves.put(key + "." + path, leaf));
            } else {
                leaves.put(key, value);
            }
        });
        return leaves;
    }

    /**
     * Returns true if the block has keys that can be listed. If the block is merged with a substitution, its keys are
     * unknown until it is resolved.
     */
    private static boolean isListable(ConfigObject block) {
        try {
            return !block.isEmpty();
        } catch (ConfigException.NotResolved e) {
            return false;
        }
    }
}
