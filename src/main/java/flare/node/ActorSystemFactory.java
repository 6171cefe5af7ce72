package flare.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import flare.config.Settings;
import flare.node.process.Await;
import flare.node.process.LibraryVersions;
import flare.node.process.ShutdownStack;
import java.io.IOException;
import java.net.URL;
import java.time.Duration;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.jar.JarFile;
import org.apache.pekko.Done;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Starts the actor system of a process. */
final class ActorSystemFactory {

    private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

    private ActorSystemFactory() {}

    static ActorSystem<Void> start(Settings settings, ShutdownStack shutdown, Consumer<Throwable> onFailure) {
        BootstrapSetup setup = BootstrapSetup.create(pekko(settings)).withClassloader(new PekkoManifestsOnly());
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "flare", setup);
        shutdown.add("actor system", () -> {
            system.terminate();
            Await.stopped(system.getWhenTerminated(), STOP_LIMIT);
        });
        reportTermination(system, shutdown, onFailure);
        return system;
    }

    private static Config pekko(Settings settings) {
        return settings.config()
                .withoutPath("pekko")
                .withFallback(ConfigFactory.defaultOverrides())
                .withFallback(ConfigFactory.parseResources(Node.class.getClassLoader(), "flare-pekko.conf"))
                .withFallback(settings.config())
                .resolve();
    }

    /**
     * Calls {@code onFailure} if a fatal error in an actor terminates the actor system. The call is made as soon as
     * termination begins, because the actor system then waits forever for the failed actor to stop.
     */
    private static void reportTermination(
            ActorSystem<Void> system, ShutdownStack shutdown, Consumer<Throwable> onFailure) {
        CoordinatedShutdown.get(system)
                .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "report-fatal-error", () -> {
                    if (!shutdown.hasBegun()) {
                        onFailure.accept(
                                new IllegalStateException("A fatal error terminated Flare's actor system; see the log"
                                        + new LibraryVersions()
                                                .describeAll()
                                                .map(". If it shows a linkage error: "::concat)
                                                .orElse("")));
                    }
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
    }

    /**
     * Limits Pekko's check for mixed versions to its own jars. It would otherwise read the manifest of every jar, for which
     * the JVM verifies the signatures of large libraries that most servers never use.
     */
    private static final class PekkoManifestsOnly extends ClassLoader {

        PekkoManifestsOnly() {
            super(Objects.requireNonNullElse(
                    Thread.currentThread().getContextClassLoader(), Node.class.getClassLoader()));
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            List<URL> found = Collections.list(super.getResources(name));
            found.removeIf(
                    url -> name.equals(JarFile.MANIFEST_NAME) && !url.getPath().contains("pekko"));
            return Collections.enumeration(found);
        }
    }
}
