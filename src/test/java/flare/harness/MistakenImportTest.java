package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.Flare;
import flare.cli.FlareCommand;
import flare.config.Settings;
import flare.testing.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts the only machine on which a backup was imported. {@code RestoredMachineTest} covers the other machines. */
@Tag("slow")
class MistakenImportTest {

    @Test
    void keepsTheS3PortClosedWhileAListedMachineHasNotJoined(@TempDir Path root) throws Exception {
        int port = FreePorts.run(20);
        String backup = root.resolve("backup.tar").toString();
        Path disk = Files.createDirectory(root.resolve("disk"));
        try (EmbeddedServer original = new EmbeddedServer(root.resolve("original"), "")) {
            assertThat(original.command("metadata", "export", backup).status()).isZero();
        }
        assertThat(FlareCommand.create()
                        .execute(
                                "metadata",
                                "import",
                                backup,
                                "--peer",
                                "127.0.0.1@127.0.0.1:" + (port + 2),
                                disk.toString()))
                .isZero();
        Settings settings = Settings.load("""
                flare {
                  data-dir = "%s", disks = ["%s"], data.require-mounts = false, cluster-secret = %s
                  peers = ["127.0.0.1", "127.0.0.2"], advertise = "127.0.0.1", bind = "127.0.0.1"
                  http.port = %d, admin.port = %d, raft.port = %d, data.port = %d
                }""".formatted(
                root.resolve("state"), disk, "b7e1c9a40f6d4328a5c3e98d17f2064b", port, port + 1, port + 2, port + 16));
        ObjectClient admin = new ObjectClient(() -> URI.create("http://127.0.0.1:" + (port + 1)));

        FutureTask<Boolean> start = new FutureTask<>(() -> Flare.start(settings).close(), true);
        Thread thread = new Thread(start);
        thread.start();
        try {
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .failFast("the server has started", () -> start.isDone() && start.get())
                    .untilAsserted(() -> assertThat(admin.send(
                                            "GET",
                                            "/health/ready",
                                            new byte[0],
                                            "Authorization",
                                            authorization(settings))
                                    .body())
                            .contains("[127.0.0.2] have not joined"));
            assertThatThrownBy(() -> new Socket(settings.node().bind(), port).close())
                    .isInstanceOf(ConnectException.class);
        } finally {
            thread.interrupt();
            thread.join();
        }
    }

    private static String authorization(Settings settings) throws IOException {
        return "Bearer "
                + Files.readString(settings.node().dataDir().resolve("admin-token"))
                        .strip();
    }
}
