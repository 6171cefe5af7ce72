package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.Flare;
import flare.StartFailedException;
import flare.config.Settings;
import flare.testing.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests startup and shutdown, including graceful stops, restarts and rejected directories. */
@Tag("slow")
class LifecycleTest {

    private static final int CHUNK_BYTES = 64 * 1024;
    private static final Body LARGE = new Body(1, 40 * CHUNK_BYTES);
    private static final Body SMALL = new Body(2, 100);

    @TempDir
    Path directory;

    private static Flare start(Path directory, String more) {
        return Flare.start(Settings.load("""
                flare.data-dir = "%s", flare.http.port = 0, flare.admin.port = 0, flare.raft.port = 0, flare.data.port = 0
                flare.chunk-size = 64KiB, flare.data.packs = false, flare.data.nodes = 2, flare.copies = 2, flare.shutdown-limit = 20s
                %s
                """.formatted(directory, more)));
    }

    private static ObjectClient client(Flare flare) {
        return new ObjectClient(flare::objects);
    }

    private static void assertHolds(Flare flare, String key, Body body) throws IOException {
        Optional<byte[]> found = client(flare).get(key);
        assertThat(found.isPresent() && body.is(found.get())).as(key).isTrue();
    }

    @Test
    void gracefulStopFinishesTransfersRejectsNewOnesAndKeepsData() throws Exception {
        Flare flare = start(directory, "");
        URI objects = flare.objects();
        assertThat(client(flare).put("small", SMALL.bytes())).isEqualTo(200);
        assertThat(client(flare).put("large", LARGE.bytes())).isEqualTo(200);
        try (RawPut upload = new RawPut(objects, "late", LARGE.bytes());
                SlowGet download = new SlowGet(objects, "large")) {
            upload.sendUpTo(3 * CHUNK_BYTES);
            await().until(() ->
                    DiskCensus.chunkFiles(directory.resolve("data-1/chunks")).size() > 40);
            CompletableFuture<Void> stopped = CompletableFuture.runAsync(flare::close);
            await().until(() -> isRefused(objects));
            assertThat(stopped.isDone()).as("stopped with transfers in flight").isFalse();
            assertThat(upload.finish()).isEqualTo(200);
            assertThat(LARGE.is(download.readOver(200, LARGE.length()))).isTrue();
            stopped.get(15, TimeUnit.SECONDS);
        }
        try (Flare again = start(directory, "")) {
            assertHolds(again, "small", SMALL);
            assertHolds(again, "large", LARGE);
            assertHolds(again, "late", LARGE);
            assertThat(client(again).put("small", LARGE.bytes())).isEqualTo(200);
            assertHolds(again, "small", LARGE);
        }
    }

    @Test
    void withCredentialsListensOnAllAddressesExceptForSinglePeerRaftPort() throws Exception {
        int raftPort = FreePorts.one();
        String open = "flare.bind = 0.0.0.0, flare.raft.port = " + raftPort
                + ", flare.s3 { root-access-key = root, root-secret-key = a-root-secret }";
        try (Flare flare = start(directory, open)) {
            URI object = URI.create("http://127.0.0.2:" + flare.objects().getPort() + "/object/key");
            HttpRequest unsigned = HttpRequest.newBuilder(object).build();
            assertThat(HttpClient.newHttpClient()
                            .send(unsigned, HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(403);
            new Socket(InetAddress.getLoopbackAddress(), raftPort).close();
            InetAddress elsewhere = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
            assertThatThrownBy(() -> new Socket(elsewhere, raftPort).close()).isInstanceOf(ConnectException.class);
        }
    }

    @Test
    void wildcardBindAdvertisesDataNodesAtPeerAddress() throws Exception {
        int raftPort = FreePorts.one();
        String open = """
                flare.bind = 0.0.0.0, flare.raft { port = %1$d, peers = ["here@127.0.0.2:%1$d"], insecure = true }
                flare.s3 { root-access-key = root, root-secret-key = a-root-secret }
                flare.cluster-secret = "a secret for tests only, 32 bytes and more", flare.admin.token = swordfish
                """.formatted(raftPort);
        try (Flare flare = start(directory, open)) {
            assertThat(Admin.send(HttpRequest.newBuilder(flare.admin().resolve("/admin/nodes"))
                                    .header("Authorization", "Bearer swordfish"))
                            .findValuesAsText("url"))
                    .isNotEmpty()
                    .allMatch(url -> url.startsWith("http://127.0.0.2:"));
        }
    }

    @Test
    void abortsUnfinishedTransferAtShutdownTimeoutAndLeavesNothing() throws Exception {
        Flare flare = start(directory, "flare.shutdown-limit = 300ms");
        try (RawPut upload = new RawPut(flare.objects(), "never", LARGE.bytes())) {
            upload.sendUpTo(3 * CHUNK_BYTES);
            await().until(() ->
                    !DiskCensus.chunkFiles(directory.resolve("data-1/chunks")).isEmpty());
            CompletableFuture.runAsync(flare::close).get(15, TimeUnit.SECONDS);
        }
        try (Flare again = start(directory, "flare.session.renew-every = 100ms, flare.session.expire-after = 1s")) {
            assertThat(client(again).get("never")).isEmpty();
            await().atMost(Duration.ofSeconds(20)).until(() -> {
                Admin.reclaim(again.admin());
                return DiskCensus.chunkFiles(directory.resolve("data-1/chunks")).isEmpty()
                        && DiskCensus.chunkFiles(directory.resolve("data-2/chunks"))
                                .isEmpty();
            });
        }
    }

    @Test
    void blockedDataPortsShareOneShutdownTimeout() throws Exception {
        int first = FreePorts.run(4);
        Flare flare =
                start(directory, "flare.data.nodes = 4, flare.data.port = " + first + ", flare.shutdown-limit = 4s");
        List<Socket> held = new ArrayList<>();
        for (int port = first; port < first + 4; port++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.getOutputStream().write("GET /health".getBytes(StandardCharsets.US_ASCII));
            held.add(socket);
        }
        long begun = System.nanoTime();
        flare.close();
        assertThat(Duration.ofNanos(System.nanoTime() - begun))
                .as("sequential timeouts would take 16 s")
                .isBetween(Duration.ofMillis(3900), Duration.ofSeconds(12));
        for (Socket socket : held) {
            socket.close();
        }
    }

    @Test
    void stopAbortsStartupThatWaitsForPeers() {
        try (ServerProcess alone = new ServerProcess("alone", directory.resolve("data"))) {
            alone.set("flare.cluster-secret", "a secret for tests only, 32 bytes and more");
            alone.set("flare.raft.peer", "a");
            alone.set("flare.raft.peers.0", "a@127.0.0.1:" + alone.ports().raft());
            alone.set("flare.raft.peers.1", "b@127.0.0.1:" + FreePorts.one());
            alone.start().awaitLive();
            assertThat(alone.stop()).isZero();
            assertThat(alone.logTail()).contains("flare: Stopping").doesNotContain("Stopped during startup", "ERROR");
        }
    }

    @Test
    void secondProcessRejectsDirectoryInUseWithoutStackTrace() {
        try (Flare flare = start(directory.resolve("data"), "");
                ServerProcess second = new ServerProcess("second", directory.resolve("data"))) {
            assertThat(flare.objectPort()).isPresent();
            second.start();
            assertThat(second.awaitExit(Duration.ofSeconds(30))).isEqualTo(1);
            assertThat(second.logTail()).contains("flare: ").contains("in use by another");
            assertThat(second.logTail()).doesNotContain("\tat ");
        }
    }

    @Test
    void sameProcessRejectsDirectoryInUse() throws IOException {
        try (Flare flare = start(directory, "")) {
            assertThatThrownBy(() -> start(directory, ""))
                    .isInstanceOf(StartFailedException.class)
                    .hasMessageContaining("in use by another");
            assertThat(client(flare).put("small", SMALL.bytes())).isEqualTo(200);
            assertHolds(flare, "small", SMALL);
        }
    }

    @Test
    void rejectsDataDirectoryOfAnotherClusterWithoutChangingIt() throws IOException {
        Path own = directory.resolve("own");
        try (Flare flare = start(own, "")) {
            assertThat(client(flare).put("large", LARGE.bytes())).isEqualTo(200);
        }
        try (Flare other = start(directory.resolve("other"), "")) {
            assertThat(other.objectPort()).isPresent();
        }
        String mixed = "flare.data.dirs = [\"%s\", \"%s\"]"
                .formatted(own.resolve("data-1"), directory.resolve("other").resolve("data-2"));
        assertThatThrownBy(() -> start(own, mixed))
                .isInstanceOf(StartFailedException.class)
                .hasMessageContaining("cluster");
        // The rejected directory was released, so its own cluster can open it.
        String foreign = "flare.data.dirs = [\"%s\"]".formatted(own.resolve("data-1"));
        assertThatThrownBy(() -> start(directory.resolve("other"), foreign))
                .isInstanceOf(StartFailedException.class)
                .hasMessageContaining("cluster");
        try (Flare flare = start(own, "")) {
            assertHolds(flare, "large", LARGE);
        }
    }

    @Test
    void doesNotReinitializeMissingMetadata() throws IOException {
        try (Flare flare = start(directory, "")) {
            assertThat(client(flare).put("large", LARGE.bytes())).isEqualTo(200);
        }
        Path metadata = directory.resolve("meta");
        Path away = Files.move(metadata, directory.resolve("away"));
        assertThatThrownBy(() -> start(directory, ""))
                .isInstanceOf(StartFailedException.class)
                .hasMessageContainingAll("is not in " + metadata, "Put the metadata directory back");
        Files.move(away, metadata);
        try (Flare flare = start(directory, "")) {
            assertHolds(flare, "large", LARGE);
        }
    }

    @Test
    @Tag("full") // A server whose disks are full waits for a usable disk before it reports that it has started.
    void fullDiskRejectsWritesWith507ButAllowsReadsAndDeletes() throws IOException {
        try (Flare flare = start(directory, "")) {
            assertThat(client(flare).put("large", LARGE.bytes())).isEqualTo(200);
            assertThat(client(flare).put("doomed", LARGE.bytes())).isEqualTo(200);
        }
        // Reserve almost the entire disk, so that it counts as full.
        try (Flare full = start(directory, "flare.data.reserve = 0.99999")) {
            assertThat(client(full).put("more", LARGE.bytes())).isEqualTo(507);
            assertThat(client(full).get("more")).isEmpty();
            assertHolds(full, "large", LARGE);
            assertThat(client(full).delete("doomed")).isEqualTo(204);
            assertThat(client(full).get("doomed")).isEmpty();
            Admin.reclaim(full.admin());
            assertThat(DiskCensus.chunkFiles(directory.resolve("data-1/chunks")))
                    .hasSize(40);
        }
        try (Flare flare = start(directory, "")) {
            assertThat(client(flare).put("more", LARGE.bytes())).isEqualTo(200);
            assertHolds(flare, "more", LARGE);
        }
    }

    private static boolean isRefused(URI server) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.getPort())) {
            return !socket.isConnected();
        } catch (IOException e) {
            return true;
        }
    }
}
