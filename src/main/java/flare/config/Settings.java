package flare.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;

/**
 * All settings of a process, checked. Each is described in {@code reference.conf}.
 *
 * @param config the whole resolved configuration, for the libraries that read their own part of it (Pekko)
 */
public record Settings(
        NodeSettings node,
        ObjectSettings object,
        HttpSettings http,
        S3Settings s3,
        AdminSettings admin,
        ConsoleSettings console,
        RaftSettings raft,
        SessionSettings session,
        DataSettings data,
        PlacementSettings placement,
        HealthSettings health,
        RepairSettings repair,
        ScrubSettings scrub,
        LifecycleSettings lifecycle,
        LogSettings log,
        NodeTlsSettings nodesTls,
        EncryptionSettings encryption,
        WarmUpSettings warmUp,
        Config config) {

    static final String ROOT = "flare";
    private static final String ENVIRONMENT = "application.conf";

    /** Twice what one proposal to the metadata log may take: a write given up earlier could still take effect later. */
    private static final Duration MIN_COMMIT_TIMEOUT = Duration.ofSeconds(6);

    public Settings {
        if (object.commitTimeout().compareTo(MIN_COMMIT_TIMEOUT) < 0) {
            throw new InvalidSettingException(
                    "flare.commit-timeout = " + object.commitTimeout().toMillis() + "ms is not allowed: 6s or more is");
        }
        Exposure.check(node, s3, raft);
        Exposure.checkUrls(node, nodesTls);
    }

    /**
     * Reads, strongest first: system properties ({@code -Dflare.…}), the environment variables of application.conf, the
     * file named by {@code -Dconfig.file}, reference.conf.
     */
    public static Settings load() {
        return of(stack(ConfigFactory.empty()));
    }

    /** As {@link #load}, with {@code overrides} (HOCON text, keys such as {@code flare.http.port = 0}) on top. */
    public static Settings load(String overrides) {
        try {
            return of(stack(ConfigFactory.parseString(overrides)));
        } catch (ConfigException e) {
            throw new InvalidSettingException("the settings can't be read: " + e.getMessage());
        }
    }

    /** A file given with {@code -Dconfig.file} takes the place of application.conf, and with it of the environment. */
    private static Config stack(Config top) {
        try {
            ConfigFactory.invalidateCaches();
            return top.withFallback(ConfigFactory.defaultOverrides())
                    .withFallback(environment())
                    .withFallback(ConfigFactory.defaultApplication())
                    .withFallback(ConfigFactory.defaultReferenceUnresolved())
                    .resolve();
        } catch (ConfigException e) {
            throw new InvalidSettingException("the settings can't be read: " + e.getMessage());
        }
    }

    /** Returns the unresolved settings that environment variables give. */
    static Config environment() {
        return ConfigFactory.parseResources(Settings.class.getClassLoader(), ENVIRONMENT);
    }

    /** Throws {@link InvalidSettingException} for the first thing that is not allowed. */
    public static Settings of(Config config) {
        Block block = new RecordBinder(ROOT).bind(block(config), Block.class);
        return new Settings(
                block.node,
                block.object,
                block.http,
                block.s3,
                block.admin,
                block.console,
                block.raft,
                block.session,
                block.data,
                block.placement,
                block.health,
                block.repair,
                block.scrub,
                block.lifecycle,
                block.log,
                block.nodesTls,
                block.encryption,
                block.warmUp,
                config);
    }

    /** The configuration holds every system property and may hold secrets: it is kept out of logs. */
    @Override
    public String toString() {
        return "Settings[" + node + ", " + object + ", " + http + ", " + admin + ", " + raft + ", " + session + ", "
                + data + ", " + placement + ", " + health + ", " + repair + ", " + scrub + ", " + lifecycle + ", " + log
                + "]";
    }

    private static Config block(Config config) {
        try {
            return config.getConfig(ROOT);
        } catch (ConfigException e) {
            throw new InvalidSettingException(ROOT + " is no block of settings: " + e.getMessage());
        }
    }

    /** The block {@code flare}. */
    record Block(
            @Inlined NodeSettings node,
            @Inlined ObjectSettings object,
            HttpSettings http,
            S3Settings s3,
            AdminSettings admin,
            ConsoleSettings console,
            RaftSettings raft,
            SessionSettings session,
            DataSettings data,
            PlacementSettings placement,
            HealthSettings health,
            RepairSettings repair,
            ScrubSettings scrub,
            LifecycleSettings lifecycle,
            LogSettings log,
            NodeTlsSettings nodesTls,
            EncryptionSettings encryption,
            WarmUpSettings warmUp) {}
}
