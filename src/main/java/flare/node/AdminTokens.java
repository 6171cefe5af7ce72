package flare.node;

import flare.config.AdminSettings;
import flare.config.Settings;
import flare.http.token.ClusterSecret;
import flare.node.process.Hosts;
import flare.node.process.ShutdownStack;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tokens that the admin port accepts. Unless a token is configured, a server with {@code flare.peers} derives them
 * from the cluster secrets, and keeps the current one in a file for the command line.
 */
final class AdminTokens {

    private static final Logger LOG = LoggerFactory.getLogger(AdminTokens.class);

    private final ClusterSecret secret;
    private final Path file;
    private String attempted = "";

    private AdminTokens(ClusterSecret secret, Path file) {
        this.secret = secret;
        this.file = file;
    }

    static boolean exist(Settings settings) {
        return settings.admin().token().isPresent() || !settings.node().peers().isEmpty();
    }

    /** Returns false if the admin port is exposed without a token, and therefore denies every request. */
    static boolean isAdminApiUsable(Settings settings) {
        return exist(settings) || Hosts.isLoopback(settings.node().bind());
    }

    static Supplier<List<String>> start(
            ActorSystem<?> system, Settings settings, ClusterSecret secret, ShutdownStack shutdown) {
        if (settings.admin().token().isPresent() || settings.node().peers().isEmpty()) {
            List<String> configured = settings.admin().token().stream().toList();
            return () -> configured;
        }
        AdminTokens tokens = new AdminTokens(
                secret, settings.node().dataDir().toAbsolutePath().resolve(AdminSettings.TOKEN_FILE));
        Duration interval = settings.node().clusterSecretReloadInterval();
        Cancellable updates = system.scheduler()
                .scheduleWithFixedDelay(
                        Duration.ZERO,
                        interval,
                        tokens::store,
                        system.dispatchers().lookup(DispatcherSelector.blocking()));
        shutdown.add("admin token", updates::cancel);
        return secret::adminTokens;
    }

    private synchronized void store() {
        String token = secret.adminTokens().get(0);
        if (token.equals(attempted)) {
            return;
        }
        attempted = token;
        try {
            DurableFiles.replacePrivate(file, (token + "\n").getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            LOG.warn(
                    "Cannot store the admin token in {}: {}. The flare commands will not find it. Set FLARE_DATA_DIR"
                            + " to a writable directory, or set FLARE_ADMIN_TOKEN.",
                    file,
                    IoReason.of(e));
        }
    }
}
