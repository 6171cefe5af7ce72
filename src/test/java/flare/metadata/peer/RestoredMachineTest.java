package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.cli.FlareCommand;
import flare.metadata.StoreFlag;
import flare.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports a backup on one of two machines, while the other machine keeps the old metadata. */
@Tag("slow")
class RestoredMachineTest {

    private static final String OUTDATED = "this machine still has the old metadata";

    @TempDir
    Path root;

    private final int port = FreePorts.run(20);
    private DiskProcess restored;
    private DiskProcess old;

    @BeforeEach
    void createCluster() throws Exception {
        String peers =
                "election-timeout-min = 300ms, election-timeout-max = 600ms, peers = [\"a@127.0.0.1:%d\", \"b@127.0.0.1:%d\"], port = "
                        .formatted(port, port + 10);
        restored = new DiskProcess(root.resolve("a"), 1, peers + port);
        old = new DiskProcess(root.resolve("b"), 1, peers + (port + 10));
        FutureTask<Boolean> first = new FutureTask<>(() -> {
            restored.startWithoutDisks();
            return true;
        });
        new Thread(first).start();
        old.startWithoutDisks();
        first.get();
        restored.stop();
        Path retired = Files.move(restored.formerDirectory(), root.resolve("retired"));
        run("metadata", "export", "--dir", retired.toString(), root + "/backup.tar");
    }

    @AfterEach
    void stop() throws IOException {
        restored.close();
        old.close();
    }

    @Test
    void aMistakenImportStopsNoOtherMachineUntilItAcceptsWrites() throws Exception {
        old.abandon();
        Files.move(old.formerDirectory(), old.meta(0));
        old.advertise = Optional.of("127.0.0.1");
        importInto(restored.disks.directories().get(0));
        restored.start();
        old.open();

        await().during(Duration.ofSeconds(2)).atMost(DiskProcess.LIMIT).until(old.failures::isEmpty);

        DiskProcess.get(restored.metadata().submit(StoreFlag.RESTORED_STORE.clear()));
        awaitFailureAndStopBoth();
        assertThatThrownBy(old::open).hasMessageContaining(OUTDATED);

        Files.delete(old.meta(0).resolve("superseded"));
        old.open();
        old.abandon();
    }

    @Test
    @Tag("full")
    void aManualPeerStopsAndStaysStoppedWithoutTheRestoredMachine() throws Exception {
        importInto(root.resolve("a/data"));
        restored.startWithoutDisks();

        awaitFailureAndStopBoth();
        assertThatThrownBy(old::startWithoutDisks).hasMessageContaining(OUTDATED);
    }

    private void awaitFailureAndStopBoth() throws IOException {
        await().atMost(DiskProcess.LIMIT).until(() -> !old.failures.isEmpty());
        assertThat(old.failures.get(0)).hasMessageContaining(OUTDATED);
        assertThat(restored.failures).isEmpty();
        old.abandon();
        restored.stop();
    }

    private void importInto(Path directory) {
        run("metadata", "import", root + "/backup.tar", "--dir", directory.toString(), "--peer", "a@127.0.0.1:" + port);
    }

    private static void run(String... arguments) {
        assertThat(FlareCommand.create().execute(arguments)).isZero();
    }
}
