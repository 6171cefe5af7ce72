package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.cli.FlareCommand;
import flare.metadata.Command;
import flare.metadata.NewCluster;
import flare.metadata.Query;
import flare.metadata.RaftPeerView;
import flare.metadata.files.StoppedPeer;
import flare.metadata.group.RaftTransport;
import flare.model.BucketName;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the offline commands on copies of the directories of three stopped voters. Peer a stopped early. Peers b and c
 * have a later write, which b has only in its log, as after a crash.
 */
class MetadataRecoveryTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String CONFIRM = "--accept-data-loss";

    @TempDir
    static Path original;

    private static RaftCluster cluster;

    @TempDir
    Path root;

    private String output = "";

    @BeforeAll
    static void writeAndStop() throws Exception {
        cluster = new RaftCluster(original, 3);
        startAll("a", "b", "c");
        NewCluster.initialize(peer("a"));
        write(peer("a"), "early");
        cluster.stopAll();
        copy(meta(original, "b"), original.resolve("b-early"));

        startAll("b", "c");
        write(peer("b"), "late");
        // Copy b before it stops, because its final snapshot purges the log. Without c, the log stops changing.
        cluster.stop("c");
        await().atMost(LIMIT).until(() -> peer("b").status().leader().isEmpty());
        copy(meta(original, "b").resolve("raft"), original.resolve("b-raft"));
        cluster.stopAll();
        DurableFiles.deleteTree(meta(original, "b").resolve("raft"));
        copy(original.resolve("b-raft"), meta(original, "b").resolve("raft"));
        Path group = StoppedPeer.read(meta(original, "b"))
                .map(peer -> Path.of("raft", peer.identity().group().toString()))
                .orElseThrow();
        for (Path part : List.of(Path.of("state"), group.resolve("sm"))) {
            DurableFiles.deleteTree(meta(original, "b").resolve(part));
            copy(original.resolve("b-early").resolve(part), meta(original, "b").resolve(part));
        }
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @BeforeEach
    void copyDisks() throws IOException {
        for (String peer : List.of("a", "b", "c")) {
            copy(original.resolve(peer), root.resolve(peer));
        }
    }

    @Test
    @Tag("slow")
    void exportsTheLogTailAndLeavesThePeerUnchanged() throws Exception {
        Map<Path, Integer> before = contents(disk("b"));
        Path backup = root.resolve("backup.tar");
        assertThat(flare("export", "--dir", meta(root, "b"), backup)).as(output).isZero();
        assertThat(contents(disk("b"))).isEqualTo(before);
        assertThat(children(root)).containsExactly("a", "b", "backup.tar", "c");

        assertThat(flare(
                        "import",
                        "--replace",
                        backup,
                        disk("a"),
                        disk("b"),
                        disk("missing"),
                        "--peer",
                        "b@127.0.0.1:1"))
                .as(output)
                .isZero();
        assertThat(output).contains("missing is missing or unreadable");
        assertThat(children(disk("b"))).singleElement().asString().startsWith("meta.retired-");
        assertThat(children(disk("a"))).hasSize(2);
        assertThat(bucketsOf("b", "a")).contains("early", "late");
    }

    @Test
    @Tag("full")
    void exportsFromTheSnapshotIfTheStateIsDamaged() throws Exception {
        for (Path file : DurableFiles.files(meta(root, "b").resolve("state"))) {
            Files.writeString(file, "damaged");
        }
        Path backup = root.resolve("backup.tar");
        assertThat(flare("export", "--dir", disk("b"), backup)).as(output).isZero();
        assertThat(output).contains("Cannot read the state in");
        assertThat(flare("import", backup, "--dir", disk("new"), "--peer", "b@127.0.0.1:1"))
                .isZero();
        assertThat(bucketsOf("b", "new")).contains("early", "late");
    }

    @Test
    @Tag("slow")
    void refusesWhileAMajorityMayExistOrWithoutConfirmation() throws Exception {
        Map<Path, Integer> before = contents(root);
        assertThat(flare("recover", CONFIRM, disk("a"), disk("b"))).isEqualTo(1);
        assertThat(output).contains("no recovery is needed");
        assertThat(flare("recover", CONFIRM, disk("b"), "--lost", "a")).isEqualTo(1);
        assertThat(output).contains("A majority may still exist", "--lost c");
        assertThat(flare("recover", disk("b"), "--lost", "a,c")).isEqualTo(1);
        assertThat(output).contains("voter b in", "The last writes may be missing", CONFIRM);
        assertThat(flare("recover", CONFIRM, disk("missing"))).isEqualTo(1);
        assertThat(output).contains("None of the directories contains a metadata peer");
        assertThat(contents(root)).isEqualTo(before);
    }

    @Test
    @Tag("full")
    void refusesWhileAPeerRunsAndReportsThatPeersLocation() throws Exception {
        assertThat(flare("recover", CONFIRM, disk("b"), "--lost", "a,c"))
                .as(output)
                .isZero();
        try (RaftMetadata running = start("b", meta(root, "b"))) {
            await().atMost(LIMIT).until(() -> running.status().sessionLive());
            assertThat(get(running.peers().list()))
                    .extracting(RaftPeerView::directory)
                    .containsExactly(meta(root, "b").toString());
            assertThat(flare("recover", CONFIRM, disk("b"))).isEqualTo(1);
            assertThat(output).contains("in use by a running server");
            assertThat(flare("export", "--dir", disk("b"), root.resolve("backup.tar")))
                    .isEqualTo(1);
            assertThat(output).contains("in use by a running server");
        }
    }

    @Test
    @Tag("full")
    void recoversFromTheMostAdvancedPeerAndIgnoresTheOldGroupAfterward() throws Exception {
        // Without its vote file, b cannot start and does not count toward a majority.
        for (Path file : DurableFiles.files(disk("b"))) {
            if (file.endsWith("raft-meta")) {
                Files.delete(file);
            }
        }
        assertThat(flare("recover", CONFIRM, disk("a"), disk("b"), "--lost", "c"))
                .as(output)
                .isZero();
        assertThat(children(disk("b"))).singleElement().asString().startsWith("meta.retired-");
        assertThat(bucketsOf("b", "a")).contains("early", "late");

        assertThat(flare("recover", CONFIRM, disk("c"), disk("a"), "--lost", "a,b"))
                .isEqualTo(1);
        assertThat(output).contains("A majority of the voters [b] is still on these disks");
    }

    @Test
    @Tag("full")
    void completesARecoveryThatCrashedBetweenItsTwoRenames() throws Exception {
        assertThat(flare("recover", CONFIRM, disk("b"), "--lost", "a,c"))
                .as(output)
                .isZero();
        Files.move(meta(root, "b"), disk("b").resolve("meta.restoring"));

        assertThat(flare("recover", CONFIRM, disk("b"), "--lost", "a,c"))
                .as(output)
                .isZero();
        assertThat(bucketsOf("b", "b")).contains("early", "late");
    }

    @Test
    @Tag("full")
    void startsOverAfterACrashWhileTheNewPeerWasBuilt() throws Exception {
        Files.createDirectories(disk("b").resolve("meta.restoring/import/state"));
        Files.createDirectories(disk("b").resolve("meta.work/state-1"));

        assertThat(flare("recover", CONFIRM, disk("b"), "--lost", "a,c"))
                .as(output)
                .isZero();
        assertThat(children(disk("b"))).hasSize(2);
        assertThat(bucketsOf("b", "b")).contains("early", "late");
    }

    private int flare(Object... arguments) {
        StringWriter text = new StringWriter();
        String[] line = Stream.concat(
                        Stream.of("metadata"), Arrays.stream(arguments).map(Object::toString))
                .toArray(String[]::new);
        PrintWriter both = new PrintWriter(text, true);
        int status = FlareCommand.create().setOut(both).setErr(both).execute(line);
        output = text.toString();
        return status;
    }

    private List<String> bucketsOf(String peer, String disk) throws Exception {
        try (RaftMetadata metadata = start(peer, meta(root, disk))) {
            await().atMost(LIMIT).until(() -> metadata.status().sessionLive());
            return get(metadata.read(new Query.ListBuckets(Set.of(), "", "", 10))).buckets().stream()
                    .map(bucket -> bucket.name().toString())
                    .toList();
        }
    }

    private static RaftMetadata peer(String id) {
        return Objects.requireNonNull(cluster.running.get(id));
    }

    private static void write(RaftMetadata metadata, String bucket) throws Exception {
        get(metadata.submit(new Command.CreateBucket(new BucketName(bucket))));
    }

    private static void startAll(String... peers) throws InterruptedException {
        List<Thread> starts = Arrays.stream(peers)
                .map(peer -> new Thread(() -> {
                    try {
                        cluster.running.put(peer, start(peer, meta(original, peer)));
                    } catch (IOException e) {
                        cluster.failures.put(peer, e);
                    }
                }))
                .toList();
        starts.forEach(Thread::start);
        for (Thread start : starts) {
            start.join();
        }
        assertThat(cluster.failures).isEmpty();
        await().atMost(LIMIT)
                .until(() -> cluster.running.values().stream()
                        .allMatch(peer -> peer.status().sessionLive()));
    }

    private static RaftMetadata start(String peer, Path directory) throws IOException {
        return OneDirectory.start(
                cluster.system,
                new RaftMetadata.Options(
                        cluster.settings(peer),
                        RaftCluster.sessions(),
                        directory,
                        "127.0.0.1",
                        OptionalInt.empty(),
                        RaftTransport.plain()),
                Clock.systemUTC(),
                failure -> cluster.failures.put(peer, failure));
    }

    private static <T> T get(CompletionStage<T> result) throws Exception {
        return result.toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private Path disk(String name) {
        return root.resolve(name);
    }

    private static Path meta(Path parent, String disk) {
        return parent.resolve(disk).resolve("meta");
    }

    private static List<String> children(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.map(child -> directory.relativize(child).toString())
                    .filter(name -> !name.startsWith("meta.index-"))
                    .sorted()
                    .toList();
        }
    }

    private static Map<Path, Integer> contents(Path directory) throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        for (Path file : DurableFiles.files(directory)) {
            hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
        }
        return hashes;
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to.resolve("..").normalize());
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }
}
