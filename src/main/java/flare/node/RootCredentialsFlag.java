package flare.node;

import flare.config.Settings;
import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers that a store has run with root credentials, so that a start without them does not go unnoticed. The flag is
 * the pause flag of a worker that does not exist. Every feature level can store it, and older versions ignore it.
 */
final class RootCredentialsFlag {

    static final String WARNING = "this store had root credentials, but was started without them: every program on this"
            + " machine has full access, and requests through a proxy are rejected. Restart it with"
            + " FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY, or with the MinIO variables that it used before";

    static final String UPGRADE_WARNING = "this store runs without root credentials, so every local program and every"
            + " client of a local proxy has full access. The previous version did not record whether it had credentials."
            + " If it had, restart with FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY";

    private static final Logger LOG = LoggerFactory.getLogger(RootCredentialsFlag.class);
    private static final String NAME = "root-credentials";
    private static final Duration READ_LIMIT = Duration.ofSeconds(60);
    private static final Duration WRITE_WAIT = Duration.ofSeconds(5);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(20);

    private RootCredentialsFlag() {}

    /** Sets the flag if the store has or had credentials. Returns true if it had them, but this process has none. */
    static boolean recordOrDetectMissing(Settings settings, Metadata metadata, Set<UUID> ownNodes) {
        boolean isSet = Await.started("Reading the metadata", metadata.readStale(new Query.GetWorker(NAME)), READ_LIMIT)
                .paused();
        boolean hasCredentials = settings.s3().hasCredentials();
        Set<UUID> boundNodes = settings.node().advertise().isEmpty() ? ownNodes : Set.of();
        if (!isSet && (hasCredentials || new CredentialTraces(metadata, boundNodes).exist())) {
            set(metadata);
            return !hasCredentials;
        }
        return isSet && !hasCredentials;
    }

    /**
     * Retries briefly, because the metadata session may not be open yet. A store that cannot write must still start, so a lasting failure
     * is left to the next start.
     */
    private static void set(Metadata metadata) {
        long deadline = System.nanoTime() + WRITE_WAIT.toNanos();
        while (true) {
            try {
                metadata.submit(new Command.ControlWorker(NAME, Command.WorkerAction.PAUSE))
                        .toCompletableFuture()
                        .copy()
                        .orTimeout(WRITE_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
                return;
            } catch (CompletionException e) {
                boolean unavailable =
                        FlareException.unwrap(e) instanceof FlareException error && error.fault() == Fault.UNAVAILABLE;
                if (!unavailable || System.nanoTime() - deadline > 0) {
                    LOG.info("Cannot record yet that this store has root credentials: {}", e.getMessage());
                    return;
                }
            }
            Await.pause(RETRY_PAUSE);
        }
    }
}
