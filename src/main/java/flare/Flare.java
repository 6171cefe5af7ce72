package flare;

import flare.cli.FlareCommand;
import flare.config.Settings;
import flare.node.Await;
import flare.node.Node;
import flare.node.ServerCommand;
import flare.node.ShutdownStack;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running Flare in this JVM: the same code as the server, for embedding and for tests.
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

    /** The command line. */
    public static void main(String[] arguments) {
        System.exit(FlareCommand.create(new ServerCommand()).execute(arguments));
    }

    /**
     * Starts the roles that the settings name and returns once their ports are open; an API node has a leader by then, for
     * which it waits as long as that takes, and {@code /health/ready} tells when enough data nodes answer.
     *
     * <p>Throws {@link StartFailedException} with a sentence saying what is in the way: a port taken, a directory of
     * another node. So does an interrupt, which stays set. Whatever is thrown, all that was started is closed.
     */
    public static Flare start(Settings settings) {
        ShutdownStack closing = new ShutdownStack();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        Consumer<Throwable> onFailure = cause -> {
            LOG.error("Flare can't go on; close it and start it again", cause);
            // The thread that failed is one of those that closing waits for.
            failure.completeAsync(() -> cause, telling -> new Thread(telling, "flare-failure").start());
        };
        return new Flare(
                Await.interruptible(() -> Node.start(settings, closing, onFailure), closing, failure),
                failure.minimalCompletionStage());
    }

    /**
     * Completes, with the reason, when this Flare can't go on, as when its log can't be written any more: it serves nothing
     * from then on. Close it, which what follows this stage may do, and start another. Never completes where all goes well.
     */
    public CompletionStage<Throwable> failure() {
        return failure;
    }

    /** The object port's address; empty without the API role. */
    public Optional<URI> objectPort() {
        return node.objectPort();
    }

    /** The object port's address of a process with the API role. */
    public URI objects() {
        return objectPort().orElseThrow(() -> new IllegalStateException("this process has no API role"));
    }

    /** The admin port's address. */
    public URI admin() {
        return node.adminPort();
    }

    /**
     * Drains and stops: no new requests, transfers under way end within the shutdown limit, everything is closed. An interrupt
     * cuts nothing of it short, and stays set.
     */
    @Override
    public void close() {
        node.close();
    }
}
