package flare.node.process;

import flare.metadata.group.RaftTransport;
import flare.metadata.peer.RaftMetadata;
import flare.telemetry.Metrics;
import flare.util.DaemonThreads;
import flare.util.Lazy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.LoggerFactory;

/**
 * Initializes the classes that the metadata needs while another thread starts the actor system (decision 0090). It runs once
 * per JVM, and opens no store or port.
 */
public final class Preloader {

    private static final Lazy<CompletableFuture<Void>> FINISHED = new Lazy<>(() -> CompletableFuture.allOf(
            run(RaftTransport::preload), run(RaftMetadata::preloadState), run(() -> new Metrics().close())));

    private Preloader() {}

    /** Starts the work unless it has already been started. Logging must be configured first. */
    public static void start() {
        var _ = FINISHED.get();
    }

    /**
     * Waits for the work. Call this before using Netty, whose class initializers depend on each other and can deadlock on two
     * threads. Throws the error of a failed initializer, because later uses of its class would not show the cause.
     */
    public static void await() {
        try {
            FINISHED.get().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof LinkageError error) {
                throw error;
            }
            LoggerFactory.getLogger(Preloader.class).debug("Cannot initialize the libraries in advance", e);
        }
    }

    private static CompletableFuture<Void> run(Runnable task) {
        return CompletableFuture.runAsync(task, running -> DaemonThreads.start("flare-preload", running));
    }
}
