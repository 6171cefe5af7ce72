package flare;

import flare.cli.FlareCommand;
import flare.config.Settings;
import flare.node.Node;
import flare.node.ServerCommand;
import flare.node.process.Await;
import flare.node.process.LibraryVersions;
import flare.node.process.ShutdownStack;
import flare.telemetry.EmbeddedLogging;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Flare instance in this JVM, for embedding and for tests. It runs the same code as the standalone server.
 *
 * <pre>{@code
 * try (Flare flare = Flare.start(Settings.load("flare.data-dir = /var/lib/app/objects, flare.http.port = 0"))) {
 *     URI object = flare.objects().resolve("/object/my-object");
 * }
 * }</pre>
 */
public final class Flare implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Flare.class);

    private final Node node;
    private final CompletionStage<Throwable> failure;

    private Flare(Node node, CompletionStage<Throwable> failure) {
        this.node = node;
        this.failure = failure;
    }

    /** Runs the command line. */
    public static void main(String[] arguments) {
        int status = FlareCommand.create(new ServerCommand()).execute(arguments);
        // Stop the threads of all HTTP clients, because the JVM delays its exit by 300 ms while a thread waits in
        // native code. This is simpler than tracking and closing each client that a command creates.
        Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("HttpClient-"))
                .forEach(Thread::interrupt);
        System.exit(status);
    }

    /**
     * Starts the configured roles and returns once their ports are open. An API node first waits for a Raft leader,
     * without a timeout. {@code /health/ready} reports when enough data nodes are reachable.
     *
     * <p>Throws {@link StartFailedException} with the reason, for example if a port is in use or a directory belongs to
     * another node. An interrupt also causes that exception, and the interrupt flag stays set. On any exception,
     * everything that was started is closed.
     */
    public static Flare start(Settings settings) {
        LibraryVersions libraries = new LibraryVersions();
        try {
            EmbeddedLogging.quietLibraries(!settings.node().disks().isEmpty());
            libraries.describeStorageLibraries().ifPresent(LOG::warn);
            libraries.verifyJackson();
            return startNode(settings);
        } catch (RuntimeException | LinkageError e) {
            Optional<String> conflict = libraries.explain(e);
            if (conflict.isPresent()) {
                throw StartFailedException.misconfigured(conflict.get(), e);
            }
            throw e;
        }
    }

    private static Flare startNode(Settings settings) {
        ShutdownStack shutdown = new ShutdownStack();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        Consumer<Throwable> onFailure = cause -> {
            LOG.error("Flare has failed. Close it and start it again.", cause);
            // Complete on a new thread: a callback may call close(), which waits for the thread that failed.
            failure.completeAsync(() -> cause, task -> new Thread(task, "flare-failure").start());
        };
        return new Flare(
                Await.interruptible(() -> Node.start(settings, shutdown, onFailure), shutdown, failure),
                failure.minimalCompletionStage());
    }

    /**
     * Returns a stage that completes with the cause if this instance fails, for example because its Raft log cannot be
     * written. A failed instance serves no more requests, so close it and start a new one. A callback on this stage may
     * call {@link #close}. The stage never completes if there is no failure.
     */
    public CompletionStage<Throwable> failure() {
        return failure;
    }

    /** Returns the URL of the S3 endpoint, or empty if this process does not have the API role. */
    public Optional<URI> objectPort() {
        return node.objectPort();
    }

    /** Returns the URL of the S3 endpoint. Throws {@link IllegalStateException} if this is not an API process. */
    public URI objects() {
        return objectPort().orElseThrow(() -> new IllegalStateException("This process does not have the API role"));
    }

    /** Returns the URL of the admin API. */
    public URI admin() {
        return node.adminPort();
    }

    /**
     * Shuts down gracefully: stops accepting requests, waits up to {@code flare.shutdown-limit} for transfers in
     * flight, and closes everything. An interrupt does not shorten the shutdown, and the interrupt flag stays set.
     */
    @Override
    public void close() {
        node.close();
    }
}
