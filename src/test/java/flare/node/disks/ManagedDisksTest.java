package flare.node.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.config.Settings;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.util.io.DiskSet;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses real directories and stores. Each existing directory counts as a mounted disk unless the test unmounts it. */
@Tag("full")
class ManagedDisksTest {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir
    private Path root;

    private final Set<Path> unmounted = ConcurrentHashMap.newKeySet();
    private final Map<Path, CompletableFuture<Void>> hangs = new ConcurrentHashMap<>();
    private final List<ManagedDisks> running = new ArrayList<>();
    private String moreSettings = "";
    private volatile boolean areMountPoints = true;

    @AfterEach
    void stop() {
        hangs.values().forEach(hang -> hang.complete(null));
        running.forEach(ManagedDisks::close);
        running.clear();
    }

    @Test
    void leavesAnEmptyMountPointUntouchedAndFormatsItsReplacement() throws Exception {
        ManagedDisks disks = start("a", "b");
        UUID old = node(disks, 1);

        unmount("b");
        awaitReason(disks, 1, "empty mount point");
        stop();
        ManagedDisks restarted = start("a", "b");

        assertThat(restarted.states().get(1).reason()).contains("empty mount point");
        assertThat(path("b")).isEmptyDirectory();
        unmounted.clear();
        await(() -> restarted.healthy().size() == 2);
        assertThat(replaces(restarted, 1)).containsExactly(old);
    }

    @Test
    void usesAReturningDiskAgainWithANewGeneration() throws Exception {
        ManagedDisks disks = start("a", "b");
        UUID node = node(disks, 1);
        long generation = disks.healthy().get(1).generation();

        unmount("b");
        awaitReason(disks, 1, "empty mount point");
        mountAgain("b");

        await(() -> disks.healthy().size() == 2);
        assertThat(node(disks, 1)).isEqualTo(node);
        assertThat(disks.healthy().get(1).generation()).isGreaterThan(generation);
        assertThat(replaces(disks, 1)).isEmpty();
    }

    @Test
    void replacesARemovedDirectoryAndKeepsTheRemainsOfAnIncompleteWipe() throws Exception {
        areMountPoints = false;
        ManagedDisks disks = start("a", "b", "c");
        List<UUID> old = List.of(node(disks, 1), node(disks, 2));
        stop();
        DurableFiles.deleteTree(path("c"));
        Files.createDirectories(path("c/chunks/07"));
        Files.writeString(path("c/chunks/07/chunk"), "written during the wipe");
        Files.createFile(path("c/.hidden"));

        ManagedDisks restarted = start("a", "b", "c");
        Files.move(path("b"), path("b.removed"));

        await(() -> restarted.healthy().size() == 3 && !node(restarted, 1).equals(old.get(0)));
        assertThat(replaces(restarted, 1)).containsExactly(old.get(0));
        assertThat(replaces(restarted, 2)).containsExactly(old.get(1));
        assertThat(path("c")).isDirectoryRecursivelyContaining("glob:**/disks.leftovers-*/chunks/07/chunk");
    }

    @Test
    void takesAHungDiskOutOfServiceUntilItResponds() throws Exception {
        moreSettings = "flare.data.disk-check-timeout = 2s";
        ManagedDisks disks = start("a", "b");

        CompletableFuture<Void> hang = new CompletableFuture<>();
        hangs.put(path("a"), hang);
        awaitReason(disks, 0, "does not respond");
        assertThat(disks.healthy()).map(DiskSet.Disk::index).doesNotContain(0);
        hang.complete(null);

        await(() -> disks.healthy().size() == 2);
    }

    @Test
    void recognizesSwappedAddedAndRemovedDisks() throws Exception {
        ManagedDisks disks = start("a", "b", "c");
        List<UUID> nodes = List.of(node(disks, 0), node(disks, 1));
        NodeInfo left =
                new NodeInfo(new NodeId(3), node(disks, 2), URI.create("http://c:1"), "", 1, 1, NodeState.ACTIVE);
        stop();
        Files.move(path("a"), path("swap"));
        Files.move(path("b"), path("a"));
        Files.move(path("swap"), path("b"));
        Map<Path, String> unlisted = snapshot("c");

        assertThatThrownBy(() -> start("a", "b", "d")).hasMessageContaining("may be mistyped");
        Files.createDirectory(path("d"));
        disks = start("a", "b", "d");

        assertThat(disks.describeUnlisted(left).orElseThrow())
                .contains(path("c").toString(), "'flare node lost 3'");
        assertThat(disks.healthy()).hasSize(3);
        assertThat(List.of(node(disks, 1), node(disks, 0))).isEqualTo(nodes);
        assertThat(List.of(replaces(disks, 0), replaces(disks, 1), replaces(disks, 2)))
                .allMatch(List::isEmpty);
        assertThat(snapshot("c")).isEqualTo(unlisted);
    }

    @Test
    void leavesForeignAndDamagedDisksUntouched() throws Exception {
        start("a", "b", "c", "d");
        moreSettings = "flare.data-dir = \"" + path("other-data-dir") + "\"";
        start("x", "y");
        moreSettings = "";
        stop();
        DurableFiles.deleteTree(path("b"));
        Files.move(path("x"), path("b"));
        DurableFiles.deleteTree(path("c"));
        Files.createDirectories(path("c/.minio.sys"));
        Files.delete(path("d/identity"));
        Files.writeString(path("d/chunks/00/chunk"), "data");
        Map<Path, String> before = snapshot("b", "c", "d");

        List<DiskState> states = start("a", "b", "c", "d").states();

        assertThat(states.get(1).reason()).contains("another cluster");
        assertThat(states.get(2).reason()).contains(".minio.sys");
        assertThat(states.get(3).reason()).contains("no identity file");
        assertThat(snapshot("b", "c", "d")).isEqualTo(before);
    }

    @Test
    void waitsWhileNoDiskIsPresent() throws Exception {
        UUID cluster = start("a", "b").cluster().orElseThrow();
        stop();
        unmount("a");
        unmount("b");

        CompletableFuture<ManagedDisks> starting = startWaiting("a", "b");
        assertThat(path("a")).isEmptyDirectory();
        mountAgain("a");

        assertThat(starting).succeedsWithin(LIMIT);
        assertThat(starting.join().cluster()).contains(cluster);
        assertThat(path("b")).isEmptyDirectory();
    }

    @Test
    void createsANewStoreOnceTheRecordOfADeletedOneIsDeleted() throws Exception {
        start("a", "b");
        stop();
        DurableFiles.deleteTree(path("a"));
        DurableFiles.deleteTree(path("b"));

        CompletableFuture<ManagedDisks> starting = startWaiting("a", "b");
        assertThat(path("a")).doesNotExist();
        DurableFiles.deleteTree(path("data-dir"));

        assertThat(starting).succeedsWithin(LIMIT);
        assertThat(starting.join().cluster()).isEmpty();
    }

    @Test
    void needsNoDataDirectory() throws Exception {
        Files.createFile(path("data-dir"));
        UUID cluster = start("a", "b").cluster().orElseThrow();
        stop();

        assertThat(start("a", "b").cluster()).contains(cluster);
    }

    @Test
    void aRejectedFirstStartFormatsNothing() throws Exception {
        Files.createDirectories(path("foreign/photos"));
        Files.createSymbolicLink(path("link"), Files.createDirectory(path("a")));
        assertThatThrownBy(() -> start("a", "foreign")).hasMessageContainingAll("'photos'", "first start");
        assertThatThrownBy(() -> start("a", "link")).hasMessageContaining("the same directory");
        assertThatThrownBy(() -> start("a", "link/inner")).hasMessageContaining("inside");
        moreSettings = "flare.coding = \"4+2\"";
        assertThatThrownBy(() -> start("a", "b", "c")).hasMessageContaining("4+2 needs 6 disks");
        Files.createDirectories(path("data-dir/meta"));
        assertThatThrownBy(() -> start("a", "b")).hasMessageContaining("holds the metadata of a store");
        Files.createFile(Files.createDirectory(path("data-dir/data-1")).resolve("identity"));
        assertThatThrownBy(() -> start("a", "b")).hasMessageContaining("also list");

        assertThat(path("a")).isEmptyDirectory();
    }

    @Test
    void rejectsASecondProcessAndAStartWithoutTheList() {
        start("a", "b");

        assertThatThrownBy(() -> start("a", "b")).hasMessageContaining("in use by another Flare process");
        for (String directory : List.of("a", "data-dir")) {
            Settings plain = Settings.load("flare.data-dir = \"" + path(directory) + "\"");
            assertThatThrownBy(() -> DataDirRecords.rejectStoreWithDisks(plain)).hasMessageContaining("'flare server");
        }
    }

    private ManagedDisks create(String... names) {
        String list = Stream.of(names).map(name -> "\"" + path(name) + "\"").collect(Collectors.joining(","));
        Settings settings = Settings.load("""
                flare { data-dir = "%s", disks = [%s], data { disk-check-interval = 20ms, disk-check-timeout = 1m } }
                %s
                """.formatted(path("data-dir"), list, moreSettings));
        ManagedDisks disks = new ManagedDisks(
                settings,
                path -> unmounted.contains(path)
                        ? new Mount("root", Path.of("/"), true)
                        : new Mount(path.toString(), areMountPoints && Files.exists(path) ? path : root, false),
                path -> hangs.getOrDefault(path, CompletableFuture.completedFuture(null))
                        .join());
        running.add(disks);
        return disks;
    }

    private ManagedDisks start(String... names) {
        ManagedDisks disks = create(names).start();
        disks.adoptCluster(UUID.randomUUID());
        disks.awaitRecordStored();
        return disks;
    }

    private CompletableFuture<ManagedDisks> startWaiting(String... names) {
        CompletableFuture<ManagedDisks> starting =
                CompletableFuture.supplyAsync(create(names)::start, work -> new Thread(work).start());
        Awaitility.await().during(Duration.ofMillis(500)).atMost(LIMIT).until(() -> !starting.isDone());
        return starting;
    }

    private void unmount(String name) throws IOException {
        unmounted.add(path(name));
        Files.move(path(name), path(name + ".away"));
        Files.createDirectory(path(name));
    }

    private void mountAgain(String name) throws IOException {
        Files.delete(path(name));
        Files.move(path(name + ".away"), path(name));
        unmounted.remove(path(name));
    }

    private Map<Path, String> snapshot(String... names) throws IOException {
        Map<Path, String> times = new TreeMap<>();
        for (String name : names) {
            try (Stream<Path> paths = Files.walk(path(name))) {
                for (Path path : paths.toList()) {
                    times.put(path, Files.getLastModifiedTime(path).toString());
                }
            }
        }
        return times;
    }

    private Path path(String name) {
        return root.resolve(name);
    }

    private static UUID node(ManagedDisks disks, int index) {
        return disks.states().get(index).node().orElseThrow();
    }

    private static List<UUID> replaces(ManagedDisks disks, int index) {
        await(() -> disks.states().get(index).online().isPresent());
        return disks.states()
                .get(index)
                .online()
                .orElseThrow()
                .store()
                .health()
                .toCompletableFuture()
                .join()
                .slot()
                .replaces();
    }

    private static void awaitReason(ManagedDisks disks, int index, String text) {
        await(() -> disks.states().get(index).reason().contains(text));
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().pollInterval(Duration.ofMillis(10)).atMost(LIMIT).until(condition);
    }
}
