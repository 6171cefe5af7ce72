package flare.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The merged configuration before it is validated, for code that completes it first. The settings file is read only
 * once, because it may be a pipe.
 */
public final class UncheckedSettings {

    private final Config config;

    private UncheckedSettings(Config config) {
        this.config = config;
    }

    /** Reads the same sources as {@link Settings#load(String)}. */
    public static UncheckedSettings load(String overrides) {
        return new UncheckedSettings(Settings.stack(ConfigFactory.parseString(overrides)));
    }

    /** Returns a copy with further overrides in HOCON syntax. */
    public UncheckedSettings with(String overrides) {
        return new UncheckedSettings(ConfigFactory.parseString(overrides).withFallback(config));
    }

    /** Throws {@link InvalidSettingException} for the first invalid setting. */
    public Settings validate() {
        return HoconErrors.explaining(() -> Settings.of(config));
    }

    /** Returns true if the operator has set the key. An empty environment variable does not count. */
    public boolean isSet(String key) {
        return HoconErrors.explaining(() -> config.hasPath(key)
                && !"reference.conf".equals(config.getValue(key).origin().resource())
                && !"".equals(config.getAnyRef(key)));
    }

    /** Returns the value of a setting that has a default, as it was written. */
    public String text(String key) {
        return HoconErrors.explaining(() -> config.getString(key));
    }

    /** Returns a copy with the settings that a server derives from {@code flare.peers}, including this machine's name. */
    public UncheckedSettings withPeerDefaults() {
        return new UncheckedSettings(PeerDefaults.apply(config, new LocalHost.Actual()));
    }

    /** Validates only the section {@code flare.raft}. */
    public RaftSettings raft() {
        return HoconErrors.explaining(
                () -> new RecordBinder(config).bind(config.getConfig("flare.raft"), RaftSettings.class, "flare.raft"));
    }

    /** Returns a copy in which one setting is overridden by a text or a list. */
    public UncheckedSettings withValue(String key, Object value) {
        return new UncheckedSettings(config.withValue(key, ConfigValueFactory.fromAnyRef(value)));
    }

    public Path dataDir() {
        return directories().get(0);
    }

    /** Returns the data directory, followed by the directories of the disks and the data nodes. */
    public List<Path> directories() {
        try {
            Config expanded = DiskDefaults.apply(config);
            return Stream.of(
                            List.of(expanded.getString("flare.data-dir")),
                            expanded.getStringList("flare.disks"),
                            expanded.getStringList("flare.data.dirs"))
                    .flatMap(List::stream)
                    .map(name -> Path.of(name).toAbsolutePath().normalize())
                    .distinct()
                    .toList();
        } catch (ConfigException e) {
            throw HoconErrors.explain(e);
        } catch (InvalidPathException e) {
            throw new InvalidSettingException("Cannot use '" + e.getInput() + "' as a directory: " + e.getReason());
        }
    }
}
