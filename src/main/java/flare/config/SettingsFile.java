package flare.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads the settings file, and finds its lines that have no effect because they are outside the {@code flare} block.
 * An embedded Flare is not checked for those, because it shares its configuration with the application.
 */
public final class SettingsFile {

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
        return rereadable().map(SettingsFile::check).orElse(List.of());
    }

    /** Returns the variables and paths that the settings file and application.conf refer to. */
    static Set<String> substitutions() {
        return substitutions(
                rereadable().map(HoconFile::parse).orElse(ConfigFactory.empty().root()));
    }

    /** Skips a pipe, which can be read only once. */
    private static Optional<Path> rereadable() {
        return Optional.ofNullable(System.getProperty("config.file"))
                .map(Path::of)
                .filter(Files::isRegularFile);
    }

    /**
     * Returns a warning for each ignored setting.
     *
     * @throws InvalidSettingException if the file is unreadable, or if ignoring a setting could lose or expose data
     */
    static List<String> check(Path file) {
        try {
            return checkPlacement(HoconFile.parse(file).toConfig());
        } catch (ConfigException e) {
            throw HoconErrors.explain(e);
        }
    }

    private static List<String> checkPlacement(Config written) {
        SettingNames names = new SettingNames();
        ConfigObject outside = written.root();
        // Skip the known top-level blocks: "flare" and the blocks of libraries, such as "pekko".
        for (String block :
                ConfigFactory.parseResources("reference.conf").root().keySet()) {
            outside = outside.withoutKey(block);
        }
        Set<String> variables = substitutions(written.root());
        List<String> warnings = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        leaves(outside).forEach((path, value) -> {
            if (variables.stream().anyMatch(variable -> (path + ".").startsWith(variable + "."))) {
                return;
            }
            Optional<String> intended = names.intendedByPath(path);
            String message = value.origin().description() + ": " + path
                    + " is outside the block flare { } and has no effect. "
                    + intended.map(setting -> "Write it as " + setting + " inside that block.")
                            .orElse("It is not a Flare setting. Correct or remove it.");
            (intended.filter(SettingNames::isCritical).isPresent() ? errors : warnings).add(message);
        });
        if (!errors.isEmpty()) {
            throw new InvalidSettingException(
                    "Cannot start with settings that would be ignored.\n  " + String.join("\n  ", errors));
        }
        return warnings;
    }

    /** Returns the paths that HOCON substitutions refer to. They may be defined outside the {@code flare} block. */
    private static Set<String> substitutions(ConfigObject written) {
        String text = written.render(ConfigRenderOptions.concise())
                + Settings.environment().root().render(ConfigRenderOptions.concise());
        return SUBSTITUTION.matcher(text).results().map(found -> found.group(1)).collect(Collectors.toSet());
    }

    /** Returns all values by path. Unlike {@link Config#entrySet}, includes nulls and unresolved substitutions. */
    static Map<String, ConfigValue> leaves(ConfigObject block) {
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
