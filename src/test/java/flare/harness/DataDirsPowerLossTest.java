package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Shuts down file systems without flushing while the store writes to them. Killing the process and remounting simulates
 * a power loss. Leaving the process running simulates a dead disk, on which every later write and fsync fails. Needs
 * root and loop devices.
 */
@Tag("long")
class DataDirsPowerLossTest {

    private static final int CYCLES = Integer.getInteger("storm.power-cycles", 5);
    private static final int CHUNK_BYTES = 256 * 1024;
    private static final int IMAGES = 4;
    private static final int WRITERS = 6;
    private static final int WRITING_MILLIS = 3_000;
    /** The exit status of {@code ./flare server} after a fatal metadata failure. */
    private static final int HALTED = 70;

    private final long seed = Seed.VALUE;

    @TempDir
    Path directory;

    private final Ledger ledger = new Ledger();
    private final List<LoopImage> images = new ArrayList<>();

    @BeforeEach
    void mount() {
        try {
            for (int i = 0; i < IMAGES; i++) {
                // Use both ext4 and xfs, because they lose different data in a power cut.
                images.add(LoopImage.create(directory, "disk-" + i, i % 2 == 0 ? "ext4" : "xfs"));
            }
        } catch (IOException e) {
            System.out.println("A2 power loss: SKIPPED, this host does not support loop images: " + e.getMessage());
            assumeTrue(false, "this host does not support loop images: " + e.getMessage());
        }
    }

    @AfterEach
    void unmount() {
        images.forEach(LoopImage::close);
    }

    @Test
    @Tag("full")
    void losesNothingAcknowledgedOnPowerLoss() throws IOException {
        assertSurvivesPowerLoss("A2 power loss", "off");
    }

    @Test
    @Tag("full")
    void losesNoAcknowledgedStripeOnPowerLoss() throws IOException {
        assertSurvivesPowerLoss("A2 power loss with stripes", "2+1");
    }

    private void assertSurvivesPowerLoss(String name, String coding) throws IOException {
        Ledger other = new Ledger();
        // The metadata is on ext4 in half of the cycles and on xfs in the others.
        List<String> wrong = new ArrayList<>(losePower(0, (CYCLES + 1) / 2, ledger, coding));
        wrong.addAll(losePower(1, CYCLES / 2, other, coding));
        Results.of(name)
                .with("seed", seed)
                .with("cycles", CYCLES)
                .with("acknowledged", ledger.acknowledged() + other.acknowledged())
                .with("of unknown outcome", ledger.unknown() + other.unknown())
                .with("lost or torn", wrong.size())
                .record();
        assertThat(wrong).isEmpty();
    }

    /** Runs the power loss cycles and returns the violations. */
    private List<String> losePower(int metadataImage, int cycles, Ledger written, String coding) throws IOException {
        List<String> wrong = new ArrayList<>();
        try (ServerProcess server = server(metadataImage).set("flare.coding", coding)) {
            ObjectClient client = new ObjectClient(() -> server.object("/"));
            for (int cycle = 0; cycle < cycles; cycle++) {
                server.start().awaitReady();
                wrong.addAll(KillStormTest.verifyAll(written, client));
                try (Writers writers = new Writers(written, Writers.sizesAround(CHUNK_BYTES))) {
                    writers.start(WRITERS, seed + cycle, client);
                    Sleep.millis(WRITING_MILLIS);
                    images.forEach(LoopImage::cutPower);
                    server.kill();
                }
                images.forEach(LoopImage::mountAgain);
            }
            server.start().awaitReady();
            wrong.addAll(KillStormTest.verifyAll(written, client));
            assertThat(Admin.storesParity(server)).isEqualTo(cycles > 0 && !coding.equals("off"));
            assertThat(server.stop()).isZero();
        }
        return wrong;
    }

    @Test
    void stopsWhenMetadataDiskFails() throws IOException {
        try (ServerProcess server = server(0)) {
            server.start().awaitReady();
            ObjectClient client = new ObjectClient(() -> server.object("/"));
            try (Writers writers = new Writers(ledger, Writers.sizesAround(CHUNK_BYTES))) {
                writers.start(WRITERS, 1, client);
                await().until(() -> ledger.acknowledged() > 50);
                assertThat(server.libraryMappings())
                        .isNotEmpty()
                        .noneMatch(mapping -> mapping.contains(directory.toString()));
                images.get(0).cutPower();
                assertThat(server.awaitExit(Duration.ofSeconds(20)))
                        .as(server::logTail)
                        .isEqualTo(HALTED);
            }
            images.get(0).mountAgain();
            server.start().awaitReady();
            assertThat(KillStormTest.verifyAll(ledger, client)).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void continuesWhenDataDiskFails() throws IOException {
        try (ServerProcess server = server(0)) {
            server.start().awaitReady();
            ObjectClient client = new ObjectClient(() -> server.object("/"));
            try (Writers writers = new Writers(ledger, Writers.sizesAround(CHUNK_BYTES))) {
                writers.start(WRITERS, 2, client);
                await().until(() -> ledger.acknowledged() > 50);
                images.get(IMAGES - 1).cutPower();
                int before = ledger.acknowledged();
                await().atMost(Duration.ofSeconds(30)).until(() -> ledger.acknowledged() > before + 200);
            }
            assertThat(KillStormTest.verifyAll(ledger, client)).isEmpty();
            await().atMost(Duration.ofSeconds(10))
                    .untilAsserted(() -> assertThat(Admin.status(server).path("nodes"))
                            .filteredOn(node -> !node.path("usable").asBoolean())
                            .singleElement()
                            .satisfies(node ->
                                    assertThat(node.path("reason").asText()).contains("disk failed")));
        }
    }

    /** Creates a server with one data node on each disk except the metadata disk. */
    private ServerProcess server(int metadataImage) {
        ServerProcess server = new ServerProcess(
                "power-" + metadataImage, images.get(metadataImage).mountPoint().resolve("flare"));
        server.set("flare.copies", 2)
                .set("flare.chunk-size", CHUNK_BYTES)
                .logTo(directory.resolve("power-" + metadataImage + ".log"));
        int number = 0;
        for (int i = 0; i < IMAGES; i++) {
            if (i != metadataImage) {
                server.set(
                        "flare.data.dirs." + number++,
                        images.get(i).mountPoint().resolve("data-of-" + metadataImage));
            }
        }
        return server;
    }
}
