package flare.node;

import flare.admin.http.AdminAccess;
import flare.config.AdminSettings;
import flare.config.Settings;
import flare.http.token.ClusterSecret;
import flare.node.process.Hosts;
import flare.node.process.ShutdownStack;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The tokens that the admin port accepts. Unless a token is configured, a server with {@code flare.peers} or with root
 * credentials derives them from the cluster secrets, and keeps the current one in a file for the command line.
 */
final class AdminTokens {

    private static final Logger LOG = LoggerFactory.getLogger(AdminTokens.class);

    private final Settings settings;
    private final ClusterSecret secret;
    private final boolean derived;
    private final Path directory;
    private String attempted = "";
    private boolean stored;

    AdminTokens(Settings settings, ClusterSecret secret, Launch launch) {
        this.settings = settings;
        this.secret = secret;
        this.derived = settings.admin().token().isEmpty()
                && (isPeer() || (launch.standalone() && settings.s3().hasCredentials()));
        this.directory = settings.node().dataDir().toAbsolutePath().normalize();
    }

    /** Stores a derived token, and keeps its file up to date. */
    void start(ShutdownStack shutdown) {
        if (derived) {
            store();
            Duration interval = settings.node().clusterSecretReloadInterval();
            shutdown.repeat("admin token", interval, interval, this::store);
        }
    }

    /** @param port returns the number of the admin port once it is bound */
    AdminAccess access(IntSupplier port) {
        boolean loopback = Hosts.isLoopback(settings.node().bind());
        return derived
                ? new AdminAccess(
                        secret::adminTokens,
                        loopback,
                        Optional.of(new AdminAccess.StoredToken(() -> ownFile(current()), port, !isPeer())))
                : new AdminAccess(settings.admin().token(), loopback);
    }

    private boolean isPeer() {
        return !settings.node().peers().isEmpty();
    }

    private String current() {
        return secret.adminTokens().get(0);
    }

    /** Stores with disks can share a data directory, so each of them also has a file that no other store replaces. */
    private Path ownFile(String token) {
        return directory.resolve(AdminSettings.TOKEN_FILE
                + (isPeer() || settings.node().disks().isEmpty()
                        ? ""
                        : "-" + UUID.nameUUIDFromBytes(token.getBytes(StandardCharsets.US_ASCII))));
    }

    synchronized void store() {
        String token = current();
        Path own = ownFile(token);
        boolean isRepeated = token.equals(attempted);
        // Write the same token again only if the last write failed or the file was deleted.
        // A missing directory is not recreated, because its disk may have been unmounted.
        if (isRepeated && ((stored && Files.exists(own)) || !Files.isDirectory(directory))) {
            return;
        }
        Level level = isRepeated && !stored ? Level.DEBUG : Level.WARN;
        Path usual = directory.resolve(AdminSettings.TOKEN_FILE);
        byte[] content = (token + "\n").getBytes(StandardCharsets.US_ASCII);
        attempted = token;
        stored = false;
        try {
            DurableFiles.replacePrivate(own, content);
            if (!own.equals(usual)) {
                DurableFiles.replacePrivate(usual, content);
            }
            stored = true;
        } catch (IOException e) {
            LOG.atLevel(level)
                    .log(
                            "Cannot store the admin token in {}: {}. The flare commands may not find it. Free some space, set"
                                    + " FLARE_DATA_DIR to a writable directory, or set FLARE_ADMIN_TOKEN.",
                            usual,
                            IoReason.of(e));
        }
    }
}
