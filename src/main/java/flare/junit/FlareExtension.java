package flare.junit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import flare.config.HoconErrors;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives JUnit Jupiter tests an S3 server inside their JVM.
 *
 * <pre>
 * &#64;RegisterExtension
 * static FlareExtension flare = FlareExtension.create();
 * </pre>
 *
 * <p>All extensions with the same settings share one server, so each test should use its own {@link #newBucket}. The
 * server starts on first use, on free loopback ports and in a temporary directory. When the JVM exits, the server stops
 * and the directory is deleted. All methods are thread-safe, and also work in static initializers.
 */
public final class FlareExtension implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {

    private static final int MAX_SERVERS = 10;
    private static final int EXIT_WAIT_SECONDS = 30;

    /** Not in JUnit's store, because a build tool may run JUnit once per class while Spring keeps its S3 clients. */
    private static final Map<Config, TemporaryServer> SERVERS = new HashMap<>();

    private final Config settings;

    /** For {@code @ExtendWith(FlareExtension.class)}. Tests then receive the extension as a parameter. */
    public FlareExtension() {
        this(ConfigFactory.empty());
    }

    private FlareExtension(Config settings) {
        this.settings = settings;
    }

    /** Creates an extension for the server with the default settings. */
    public static FlareExtension create() {
        return create("");
    }

    /**
     * Creates an extension for a server with other settings. Environment variables, system properties and
     * application.conf do not configure the server, so a test cannot open a real store by accident.
     *
     * @param settings text in HOCON syntax, such as {@code flare.s3.region = eu-west-1}
     */
    public static FlareExtension create(String settings) {
        Config parsed = parse(settings);
        for (String key : parsed.root().keySet()) {
            if (!key.equals("flare")) {
                throw new IllegalArgumentException(
                        "Unknown setting '" + key + "': all settings begin with 'flare.', such as flare.s3.region");
            }
        }
        return new FlareExtension(parsed);
    }

    /** Returns the URL of the S3 endpoint, such as {@code http://127.0.0.1:41233}. */
    public URI endpoint() {
        return server().flare().objects();
    }

    /** Returns the URL of the admin API. */
    public URI admin() {
        return server().flare().admin();
    }

    /** Returns the root user's access key. */
    public String accessKey() {
        return server().accessKey();
    }

    /** Returns the root user's secret key, which is random unless the settings specify one. */
    public String secretKey() {
        return server().secretKey();
    }

    /** Returns the region for which clients must sign their requests. */
    public String region() {
        return server().region();
    }

    /** Creates an empty bucket, and returns its unique name. */
    public String newBucket() {
        String name = "test-" + UUID.randomUUID();
        server().createBucket(name);
        return name;
    }

    /** Starts the server, so that its startup does not count toward the timeout of a test. */
    @Override
    public void beforeAll(ExtensionContext context) {
        server().prepareForTest();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        server().prepareForTest();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == FlareExtension.class;
    }

    @Override
    public FlareExtension resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return this;
    }

    private static Config parse(String settings) {
        try {
            return ConfigFactory.parseString(settings);
        } catch (ConfigException e) {
            throw new IllegalArgumentException(
                    "FlareExtension.create expects settings in HOCON syntax, such as 'flare.s3.region = eu-west-1'. "
                            + HoconErrors.describe(e),
                    e);
        }
    }

    private TemporaryServer server() {
        synchronized (SERVERS) {
            return SERVERS.computeIfAbsent(settings, _ -> {
                if (SERVERS.size() >= MAX_SERVERS) {
                    throw new IllegalStateException(
                            "The tests use more than " + MAX_SERVERS
                                    + " different sets of settings, and each keeps a server running until the JVM exits. Share the settings, or use Flare.start for a server that a test closes.");
                }
                return startUntilExit();
            });
        }
    }

    /** Registers the hook first, so that Ctrl-C during the start also deletes the directory. */
    private TemporaryServer startUntilExit() {
        CompletableFuture<Optional<TemporaryServer>> started = new CompletableFuture<>();
        Runnable stop = () -> started.completeOnTimeout(Optional.empty(), EXIT_WAIT_SECONDS, TimeUnit.SECONDS)
                .join()
                .ifPresent(TemporaryServer::close);
        Runtime.getRuntime().addShutdownHook(new Thread(stop, "flare-junit-shutdown"));
        try {
            TemporaryServer server = TemporaryServer.start(settings);
            started.complete(Optional.of(server));
            return server;
        } finally {
            started.complete(Optional.empty());
        }
    }
}
