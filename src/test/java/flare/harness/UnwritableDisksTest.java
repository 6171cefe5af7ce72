package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Disks that another program has filled, or that have become read-only. Needs root and loop devices. */
@Tag("slow")
class UnwritableDisksTest {

    private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("peers.limit", 120));
    private static final int[] SIZES = {100, 100_000, 9_000_000};

    @TempDir
    Path directory;

    private final List<LoopImage> images = new ArrayList<>();
    private final List<ServerProcess> servers = new ArrayList<>();

    @AfterEach
    void cleanUp() throws IOException {
        for (ServerProcess server : servers) {
            server.close();
            System.out.println(server.log());
        }
        images.forEach(LoopImage::close);
    }

    @Test
    void startsReadsAndDeletesWithOneDirectoryOnAFullDisk() throws Exception {
        startsReadsAndDeletesOnAFullDisk(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 6})
    @Tag("full")
    void startsReadsAndDeletesOnAFullDisk(int directories) throws Exception {
        LoopImage image = mount("disk", 512);
        ServerProcess server = create(IntStream.range(0, directories)
                .mapToObj(number -> image.mountPoint().resolve("d" + number))
                .toList());
        ObjectClient client = startWithObjects(server);
        assertThat(client.put("large", new Body(9, 40_000_000).bytes())).isEqualTo(200);

        server.kill();
        image.fill("other");
        server.start();
        awaitObjects(server, client);
        // These requests need a new log segment.
        for (int request = 0; request < 5; request++) {
            eventually(server, () -> deleteLongKeys(client));
        }

        assertThat(client.delete("large")).isEqualTo(204);
        eventually(server, () -> client.put("fits", new byte[10_000]) == 200);

        if (directories == 1) {
            servesReadsWithoutTheReserve(image, server, client);
        }
    }

    private static void servesReadsWithoutTheReserve(LoopImage image, ServerProcess server, ObjectClient client)
            throws IOException {
        // The other program also takes the reserved space.
        server.kill();
        for (Path file : DurableFiles.files(image.mountPoint())) {
            if (file.endsWith(".reserve/blocks")
                    || file.endsWith("packs/spare")
                    || file.toString().contains("/trash/")) {
                Files.delete(file);
            }
        }
        Programs.run("sync", "-f", image.mountPoint().toString());
        Path other = image.fill("other");
        server.start();
        awaitObjects(server, client);
        assertThat(client.put("rejected", new byte[1])).isIn(503, 507);
        Files.delete(other);
        eventually(server, () -> client.put("later", new byte[10_000]) == 200);
    }

    @Test
    void oneReadOnlyDirectoryServesReadsBeforeAndAfterARestart() throws Exception {
        LoopImage image = mount("disk", 256);
        ServerProcess server = create(List.of(image.mountPoint().resolve("data")));
        ObjectClient client = startWithObjects(server);

        makeReadOnly(image);
        eventually(server, () -> server.log().contains("serves only reads"));
        awaitObjects(server, client);
        server.kill();
        server.start();
        awaitObjects(server, client);
        assertThat(client.send("DELETE", "/object/object-100", new byte[0]).body())
                .contains("read-only");
        ObjectClient admin = new ObjectClient(() -> server.admin("/"));
        eventually(
                server, () -> admin.send("GET", "/health/serving", new byte[0]).statusCode() == 200);
        assertThat(admin.send("GET", "/admin/status", new byte[0]).body()).contains("serves only reads");
    }

    @Test
    @Tag("full")
    void aMachineWithoutAWritableDiskReadsThroughTheOthers() throws Exception {
        Topology cluster = Topology.threeMachines(directory);
        servers.addAll(cluster.all());
        ServerProcess server = cluster.api(3);
        for (Path disk : server.disks()) {
            images.add(LoopImage.small(
                    Objects.requireNonNull(disk.getParent()), disk.getFileName().toString(), 512));
        }
        cluster.all().forEach(ServerProcess::start);
        ObjectClient healthy = new ObjectClient(() -> cluster.api(1).object("/"));
        ObjectClient client = new ObjectClient(() -> server.object("/"));
        for (int size : SIZES) {
            eventually(server, () -> client.put("object-" + size, new Body(size, size).bytes()) == 200);
        }

        for (LoopImage image : images) {
            makeReadOnly(image);
        }
        eventually(server, () -> server.log().contains("serves only reads"));
        awaitObjects(server, client);
        server.kill();
        server.start();
        awaitObjects(server, client);

        eventually(server, () -> healthy.put("later", new byte[] {7}) == 200);
        assertThat(client.get("later").orElseThrow()).containsExactly(7);
        assertThat(client.get("missing")).isEmpty();
        assertThat(client.send("GET", "/object?list-type=2", new byte[0]).body())
                .contains("later");
        assertThat(client.put("rejected", new byte[1])).isEqualTo(503);
        assertThat(new ObjectClient(() -> server.admin("/"))
                        .send("GET", "/health/serving", new byte[0])
                        .statusCode())
                .isEqualTo(503);
    }

    @Test
    void readOnlyDisksServeTheLastShardsAndReturnToService() throws Exception {
        List<Path> disks = IntStream.range(0, 6)
                .mapToObj(number -> mount("d" + number, 256).mountPoint())
                .toList();
        ServerProcess server = create(disks);
        ObjectClient client = startWithObjects(server);
        server.kill();

        images.subList(0, 2).forEach(LoopImage::close);
        for (Path disk : disks.subList(2, 6)) {
            Programs.run("mount", "-o", "remount,ro", disk.toString());
        }
        server.start();
        awaitObjects(server, client);

        for (Path disk : disks.subList(2, 6)) {
            Programs.run("mount", "-o", "remount,rw", disk.toString());
        }
        eventually(server, () -> client.put("later", new byte[1]) == 200);
        int logged = server.log().length();
        for (LoopImage image : images.subList(3, 6)) {
            makeReadOnly(image);
        }
        eventually(server, () -> server.log().indexOf("serves only reads", logged) > 0);
        awaitObjects(server, client);
        assertThat(client.get("later")).isPresent();
    }

    @Test
    void startsAndDeletesWithoutFreeInodes() throws Exception {
        LoopImage image = mount("disk", 256, "-N", "3000");
        ServerProcess server = create(List.of(image.mountPoint().resolve("data")));
        ObjectClient client = startWithObjects(server);
        server.kill();
        Path other = Files.createDirectory(image.mountPoint().resolve("other"));
        assertThatThrownBy(() -> {
                    for (int number = 0; ; number++) {
                        Files.createFile(other.resolve("file-" + number));
                    }
                })
                .hasMessageContaining("No space left");

        server.start();
        awaitObjects(server, client);
        eventually(server, () -> client.put("rejected", new byte[10_000]) == 507);
        assertThat(client.delete("object-100000")).isEqualTo(204);
        eventually(server, () -> Admin.get(server, "/admin/doctor").toString().contains("inodes free"));
        DurableFiles.deleteTree(other);
        eventually(server, () -> client.put("later", new byte[10_000]) == 200);
    }

    private LoopImage mount(String name, int mebibytes, String... options) {
        try {
            LoopImage image = LoopImage.small(directory, name, mebibytes);
            images.add(image);
            if (options.length > 0) {
                String file = directory.resolve(name + ".img").toString();
                Programs.run("umount", image.mountPoint().toString());
                Programs.run(Stream.concat(Stream.of("mkfs.ext4", "-qF", file), Stream.of(options))
                        .toArray(String[]::new));
                Programs.run("mount", "-o", "loop", file, image.mountPoint().toString());
            }
            return image;
        } catch (IOException e) {
            return Assumptions.abort("this host does not support loop images: " + e.getMessage());
        }
    }

    /** Lets ext4 turn read-only as it does after an error. A remount would fail while files are open. */
    private static void makeReadOnly(LoopImage image) throws IOException {
        Programs.run(
                "mount",
                "-o",
                "remount,errors=remount-ro,abort",
                image.mountPoint().toString());
        assumeTrue(
                String.valueOf(catchThrowable(
                                () -> Files.createFile(image.mountPoint().resolve("probe"))))
                        .contains("Read-only"),
                "this kernel shuts an aborted file system down");
    }

    private ServerProcess create(List<Path> disks) {
        ServerProcess server = disks.size() == 1
                ? new ServerProcess("server", disks.get(0))
                : new ServerProcess("server", directory.resolve("data"))
                        .withPortsForDisks(disks.size())
                        .arguments(disks.stream().map(Path::toString).toList());
        servers.add(server);
        return server.logTo(directory.resolve("server.log"))
                .set("flare.session.renew-every", "500ms")
                .set("flare.session.expire-after", "5s");
    }

    private static ObjectClient startWithObjects(ServerProcess server) throws IOException {
        server.start().awaitReady();
        ObjectClient client = new ObjectClient(() -> server.object("/"));
        for (int size : SIZES) {
            eventually(server, () -> client.put("object-" + size, new Body(size, size).bytes()) == 200);
        }
        return client;
    }

    private static void awaitObjects(ServerProcess server, ObjectClient client) {
        for (int size : SIZES) {
            eventually(
                    server,
                    () -> Arrays.equals(client.get("object-" + size).orElseThrow(), new Body(size, size).bytes()));
        }
    }

    private static boolean deleteLongKeys(ObjectClient client) throws Exception {
        byte[] body = IntStream.range(0, 1000)
                .mapToObj(number -> "<Object><Key>" + "k".repeat(1000) + number + "</Key></Object>")
                .collect(Collectors.joining("", "<Delete><Quiet>true</Quiet>", "</Delete>"))
                .getBytes(StandardCharsets.UTF_8);
        String md5 = Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("MD5").digest(body));
        var response = client.send("POST", "/object?delete", body, "Content-MD5", md5);
        return response.statusCode() == 200 && !response.body().contains("<Error>");
    }

    private static void eventually(ServerProcess server, Callable<Boolean> condition) {
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(IOException.class)
                .failFast("the server has exited", () -> !server.isAlive())
                .until(condition);
    }
}
