package flare.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import flare.config.ldap.LdapSettings;
import flare.config.oidc.OidcSettings;
import flare.config.value.Inlined;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;

/**
 * The validated settings of a process. Each is described in {@code reference.conf}.
 *
 * @param config the whole resolved configuration, for libraries such as Pekko that read their own part of it
 */
public record Settings(
        @Inlined NodeSettings node,
        @Inlined ObjectSettings object,
        @Inlined CodingSettings coding,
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
        ChangeSettings changes,
        LogSettings log,
        AuditSettings audit,
        NodeTlsSettings nodesTls,
        EncryptionSettings encryption,
        DeclareSettings declare,
        WarmUpSettings warmUp,
        BackupSettings backup,
        OidcSettings oidc,
        LdapSettings ldap,
        Config config) {

    static final String ROOT = "flare";
    private static final String ENVIRONMENT = "application.conf";

    /**
     * The minimum commit timeout, which is twice the timeout of one Raft proposal. With a shorter timeout, a write
     * could take effect after the client has received an error for the write.
     */
    private static final Duration MIN_COMMIT_TIMEOUT = Duration.ofSeconds(6);

    public Settings {
        if (object.commitTimeout().compareTo(MIN_COMMIT_TIMEOUT) < 0) {
            throw new InvalidSettingException("flare.commit-timeout = "
                    + object.commitTimeout().toMillis() + "ms is not allowed: expected at least 6s");
        }
        if (!node.disks().isEmpty() && !data.dirs().isEmpty()) {
            throw new InvalidSettingException("flare.disks and flare.data.dirs cannot be used together. Move the"
                    + " directories from flare.data.dirs to flare.disks (docs/growing.md).");
        }
        if (!node.disks().isEmpty() && !node.isData()) {
            throw new InvalidSettingException("flare.disks needs the role data, because each disk is a data node."
                    + " Add it to flare.roles, or use flare.data-dir instead.");
        }
        String publicHost = http.publicUrl().map(URI::getHost).orElse("").toLowerCase(Locale.ROOT);
        if (s3.websiteDomain().stream().anyMatch(domain -> publicHost.endsWith("." + domain))) {
            throw new InvalidSettingException("The host " + publicHost + " in flare.http.public-url is below"
                    + " flare.s3.website-domain, so it would serve a website instead of the S3 API. Give websites a"
                    + " domain of their own, such as web.example.com.");
        }
        if (encryption.automatic()
                && encryption.vault().address().isEmpty()
                && encryption.staticKey().isEmpty()
                && encryption.staticKeyFile().isEmpty()
                && (config.hasPath("flare.encryption.static-key")
                        || config.hasPath("flare.encryption.static-key-file"))) {
            throw new InvalidSettingException(
                    "Automatic encryption is on, but FLARE_STATIC_KEY or FLARE_STATIC_KEY_FILE is empty. Set the key,"
                            + " or remove the variable to let Flare create a key file.");
        }
        if (ldap.isOn() && node.isApi() && !s3.hasCredentials()) {
            throw new InvalidSettingException(
                    "flare.ldap.url is set, but a server without root credentials allows every"
                            + " request. Set FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY.");
        }
        Exposure.check(node, s3, raft);
        admin.bind().ifPresent(bind -> Exposure.checkAdminBind(bind, node, raft));
        Exposure.checkUrls(node, nodesTls);
    }

    /**
     * Loads the settings. In order of precedence, they come from system properties ({@code -Dflare.…}), the environment
     * variables listed in application.conf, the file named by {@code -Dconfig.file}, and reference.conf.
     */
    public static Settings load() {
        return of(stack(ConfigFactory.empty()));
    }

    /** Like {@link #load()}, with overrides in HOCON syntax, such as {@code flare.http.port = 0}. */
    public static Settings load(String overrides) {
        return HoconErrors.explaining(() -> of(stack(ConfigFactory.parseString(overrides))));
    }

    /** Returns true if {@code flare.peers} is set in the overrides or in any other source. */
    public static boolean hasPeers(String overrides) {
        return PeerDefaults.hasPeers(stack(ConfigFactory.parseString(overrides)));
    }

    /**
     * Merges all configuration sources. The environment variables are added explicitly, because their mapping to
     * settings is in application.conf, which is not read if {@code -Dconfig.file} is set.
     */
    static Config stack(Config top) {
        refreshSystemProperties();
        return HoconErrors.explaining(() -> top.withFallback(ConfigFactory.defaultOverrides())
                .withFallback(environment())
                .withFallback(SettingsFile.load())
                .withFallback(ConfigFactory.defaultReferenceUnresolved())
                .resolve(ServiceLinks.hiddenFrom(ConfigFactory.systemEnvironment())));
    }

    /** The library caches the system properties, and a refresh also makes it parse every reference.conf again. */
    private static void refreshSystemProperties() {
        // The library omits the properties below java.version.
        Config cached = ConfigFactory.systemProperties().withoutPath("java.version");
        if (!cached.equals(ConfigFactory.parseProperties(System.getProperties()).withoutPath("java.version"))) {
            ConfigFactory.invalidateCaches();
        }
    }

    /** Returns the settings that are mapped from environment variables, not yet resolved. */
    static Config environment() {
        return ConfigFactory.parseResources(Settings.class.getClassLoader(), ENVIRONMENT);
    }

    /** Validates a configuration. Throws {@link InvalidSettingException} for the first invalid setting. */
    public static Settings of(Config given) {
        return of(given, ConfigFactory.systemEnvironment());
    }

    static Settings of(Config given, Config variables) {
        try {
            return bind(given);
        } catch (InvalidSettingException e) {
            throw VariableHints.addTo(e, given, variables);
        }
    }

    private static Settings bind(Config given) {
        Config config =
                DiskDefaults.apply(PeerDefaults.apply(DeclareSettings.joinBuckets(given), new LocalHost.Actual()));
        return new RecordBinder(config).bind(block(config), Settings.class, ROOT);
    }

    /** Returns true if the operator did not set the key, and its default was derived from {@code flare.disks}. */
    public boolean isDerivedFromDisks(String key) {
        return config.getValue(key).origin().description().equals(DiskDefaults.ORIGIN);
    }

    /** Omits {@link #config}, which contains all system properties and may contain secrets. */
    @Override
    public String toString() {
        return "Settings[" + node + ", " + object + ", " + coding + ", " + http + ", " + admin + ", " + raft + ", "
                + session + ", "
                + data + ", " + placement + ", " + health + ", " + repair + ", " + scrub + ", " + lifecycle + ", " + log
                + "]";
    }

    private static Config block(Config config) {
        try {
            return config.getConfig(ROOT);
        } catch (ConfigException e) {
            throw new InvalidSettingException(
                    "'" + ROOT + "' must be a block of settings, such as flare { http.port = 8000 }");
        }
    }
}
