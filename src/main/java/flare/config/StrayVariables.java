package flare.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueType;
import flare.util.io.SecretFile;
import java.io.File;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Finds environment variables and system properties that look like a setting but have no effect (decision 0107). Names
 * that resemble no setting are accepted, because scripts and platforms set their own variables with the same prefix.
 */
public final class StrayVariables {

    /** The variables of the other commands and of scripts, and those that Kubernetes and Docker define for a service. */
    private static final Pattern FOREIGN =
            Pattern.compile("FLARE_(ADMIN|BACKUP_(ACCESS_KEY|SECRET_KEY|KEY_FILE)|SOURCE_\\w+|BIN|ENV_\\w+"
                    + "|(\\w+_)?(SERVICE_HOST|SERVICE_PORT\\w*|PORT_\\d+_(TCP|UDP|SCTP)\\w*))");

    private static final Pattern LINK = Pattern.compile("(tcp|udp|sctp)://.+:\\d+");
    private static final Pattern SETTINGS_FILE =
            Pattern.compile("(?i)(flare[._])?(conf|config|settings)([._-](file|path))?");
    private static final String ACCESS_KEY = "s3.root-access-key";

    private final SettingNames names = new SettingNames();
    private final Config config;
    private final List<String> warnings = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();

    private StrayVariables(Config config) {
        this.config = config;
    }

    /**
     * Checks this process, and returns a warning for each harmless name.
     *
     * @throws InvalidSettingException if ignoring a name could lose or expose data
     */
    public static List<String> check(Settings settings) {
        return check(
                settings,
                System.getenv(),
                SettingsFile.substitutions(),
                System.getProperties().stringPropertyNames());
    }

    /** @param used the variables that the settings file or application.conf refer to */
    static List<String> check(
            Settings settings, Map<String, String> environment, Set<String> used, Set<String> properties) {
        StrayVariables stray = new StrayVariables(settings.config());
        new TreeMap<>(environment).forEach((name, value) -> {
            // In a file that is included inside a block, the name is prefixed with the path of the block.
            boolean isUsed = used.contains(name) || used.stream().anyMatch(path -> path.endsWith("." + name));
            if (!isUsed && !FOREIGN.matcher(name).matches()) {
                stray.checkVariable(name, SecretFile.clean(value));
            }
        });
        properties.stream()
                .filter(name -> !used.contains(name) && stray.names.isSetting(name))
                .forEach(name -> stray.report(
                        name, "-D" + name + " has no effect. Write it as -D" + SettingNames.PREFIX + name + "=VALUE."));
        if (Collections.disjoint(properties, Set.of("config.file", "config.url", "config.resource"))) {
            environment.forEach((name, value) -> {
                if (name.startsWith(SettingNames.VARIABLE_PREFIX) && !value.isEmpty()) {
                    stray.checkSettingsFile(name, "The variable ");
                }
            });
            properties.forEach(name -> stray.checkSettingsFile(name, "-D"));
        }
        if (!stray.errors.isEmpty()) {
            throw new InvalidSettingException("Cannot start with settings that would be ignored. Correct or remove"
                    + " them.\n  " + String.join("\n  ", stray.errors));
        }
        return stray.warnings;
    }

    private void checkSettingsFile(String name, String kind) {
        if (SETTINGS_FILE.matcher(name).matches()) {
            errors.add(kind + name + " has no effect. Use -Dconfig.file=FILE instead.");
        }
    }

    private void checkVariable(String name, String value) {
        if (value.isEmpty() || LINK.matcher(value).matches()) {
            return;
        }
        String visible = SecretFile.clean(name);
        Optional<String> intended = names.intendedByVariable(visible).filter(setting -> !isApplied(setting, value));
        intended.ifPresent(setting -> report(
                setting,
                "The variable " + visible + " has no effect"
                        + (visible.equals(name) ? "" : ", because its name contains a space or a byte order mark")
                        + ". Use "
                        + names.variableOf(setting)
                                .orElse("-D" + SettingNames.PREFIX + setting + "=VALUE or the settings file")
                        + " instead."));
    }

    /** Returns true if a script has passed the value on. With root credentials, other credentials are a client's. */
    private boolean isApplied(String setting, String value) {
        if (setting.equals(ACCESS_KEY) || setting.startsWith("s3.root-secret-key")) {
            String key = SettingNames.PREFIX + ACCESS_KEY;
            return config.hasPath(key) && !config.getString(key).isEmpty();
        }
        String key = SettingNames.PREFIX + setting;
        if (!config.hasPath(key) || config.getValue(key).valueType() == ConfigValueType.OBJECT) {
            return false;
        }
        if (config.getValue(key).valueType() == ConfigValueType.LIST) {
            return !config.getList(key).isEmpty() && isSet(key);
        }
        // A script may have derived the directories from the variable.
        boolean hasLocation = setting.equals("data-dir") && (isSet(key) || isApplied("disks", value));
        return hasLocation || absolute(config.getString(key)).equals(absolute(value));
    }

    private boolean isSet(String key) {
        return !"reference.conf".equals(config.getValue(key).origin().resource());
    }

    private static File absolute(String text) {
        return new File(text.replaceFirst("^\\./", "")).getAbsoluteFile();
    }

    private void report(String setting, String message) {
        (SettingNames.isCritical(setting) ? errors : warnings).add(message);
    }
}
