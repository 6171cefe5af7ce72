package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Restores a whole-store backup onto empty disks as an operator would, and kills a process meanwhile. */
final class RestoredStore implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final String BEGUN = "Restoring backup";

    enum Layout {
        ONE_DISK,
        SIX_DISKS,
        CLUSTER
    }

    enum Kill {
        NONE,
        /** Kills the command while it fetches the metadata. */
        AT_METADATA,
        /** Kills the command when it has written the metadata, and starts its server. */
        AT_START,
        /** Kills the command while it fetches the object data. */
        AT_DATA,
        /** Kills another machine while the command fetches the object data. */
        OTHER_MACHINE
    }

    private final Topology topology;
    private final ServerProcess first;

    RestoredStore(Layout layout, Path directory) throws IOException {
        Files.createDirectories(directory);
        topology = switch (layout) {
            case ONE_DISK -> new Topology(List.of(new ServerProcess("server", directory.resolve("server"))));
            case SIX_DISKS -> Topology.sixDisks(directory);
            case CLUSTER -> Topology.threeMachines(directory);
        };
        topology.all().forEach(SignedStore::configure);
        first = BackupDestination.withCredentials(topology.api(1));
    }

    /** Runs the command until it succeeds, and starts the store. */
    void restore(List<String> command, Kill kill) throws IOException {
        first.start(command);
        topology.all().stream().skip(1).forEach(ServerProcess::start);
        switch (kill) {
            case NONE -> awaitWithClosedPorts(this::hasChunk);
            case AT_METADATA -> killAndRepeat(command, () -> hasFile("meta.work") || hasFile("meta"));
            case AT_START -> killAndRepeat(command, () -> hasFile("meta"));
            case AT_DATA -> killAndRepeat(command, this::hasChunk);
            case OTHER_MACHINE -> {
                awaitWithClosedPorts(this::hasChunk);
                topology.api(2).kill();
                topology.api(2).start();
            }
        }
        assertThat(first.awaitExit(LIMIT)).as(first::logTail).isZero();
        first.start();
        topology.awaitReady();
    }

    private void killAndRepeat(List<String> command, Callable<Boolean> moment) throws IOException {
        awaitWithClosedPorts(moment);
        first.kill();
        assertThat(first.log()).as("the output before the kill").doesNotContain("Restored backup");
        first.start(command);
        awaitWithClosedPorts(() -> first.log().indexOf(BEGUN) < first.log().lastIndexOf(BEGUN));
    }

    /** Waits for a moment at which data is still missing. No machine may open its S3 port until then. */
    private void awaitWithClosedPorts(Callable<Boolean> moment) {
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(20)).until(() -> {
            List<String> open = topology.all().stream()
                    .filter(RestoredStore::hasOpenPort)
                    .map(ServerProcess::name)
                    .toList();
            assertThat(open).as("machines with an open S3 port").isEmpty();
            assertThat(first.isAlive()).as(first::logTail).isTrue();
            return moment.call();
        });
    }

    private static boolean hasOpenPort(ServerProcess machine) {
        URI endpoint = machine.object("/");
        try (Socket _ = new Socket(endpoint.getHost(), endpoint.getPort())) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private boolean hasFile(String name) {
        return Files.exists(first.disks().getFirst().resolve(name));
    }

    private boolean hasChunk() throws IOException {
        for (Path disk : first.disks()) {
            try (Stream<Path> files = Files.walk(disk)) {
                if (files.anyMatch(file -> file.toString().contains("/chunks/") && Files.isRegularFile(file))) {
                    return true;
                }
            } catch (UncheckedIOException | NoSuchFileException e) {
                // The restore creates and renames directories during the walk. The next poll sees the result.
                return false;
            }
        }
        return false;
    }

    List<ServerProcess> machines() {
        return topology.all();
    }

    void assertConsistent() throws IOException {
        RunningCommand.run(first, "fsck");
        RunningCommand.run(first, "fsck --disks");
    }

    @Override
    public void close() {
        topology.close();
    }
}
