package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Uses strace to fail every read on one data node's disk with EIO. Concurrent client reads must succeed, and the
 * cluster must recover without an operator.
 */
@Tag("full")
class ReadErrorsTest {

    private static final int COPIES = 3;
    private static final int CHUNK_BYTES = 64 * 1024;
    private static final int OBJECTS = 100;
    private static final int OBJECT_BYTES = 2 * CHUNK_BYTES;
    private static final Duration TELL_LIMIT = Duration.ofSeconds(10);
    private static final Duration HEAL_LIMIT = Duration.ofSeconds(60);
    private static final Duration DRAIN_AFTER = Duration.ofSeconds(10);
    private static final Duration REMOVE_LIMIT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    @Test
    void readsSucceedWhileDiskIsReportedFailedAndHealed() throws Exception {
        long seed = Seed.VALUE;
        try (Topology topology = new Topology(directory, 1, 4, COPIES)) {
            topology.set("flare.chunk-size", CHUNK_BYTES)
                    .set("flare.data.packs", false)
                    .set("flare.repair.interval", "500ms")
                    .set("flare.repair.drain-after", DRAIN_AFTER.toSeconds() + "s")
                    .start();
            ServerProcess api = topology.api(1);
            ServerProcess node = topology.data(2);
            ObjectClient client = new ObjectClient(() -> api.object("/"));
            Map<String, Optional<Body>> fixed = new TreeMap<>();
            for (int i = 0; i < OBJECTS; i++) {
                Body body = new Body(seed + i, OBJECT_BYTES);
                assertThat(client.put("fixed/" + i, body.bytes())).isEqualTo(200);
                fixed.put("fixed/" + i, Optional.of(body));
            }
            long copies = copiesOn(api, node);
            Path trace = directory.resolve("trace");
            try (Readers readers = new Readers(client, fixed)) {
                readers.start(2, seed);
                try (Strace strace = failReads(node, trace)) {
                    long began = System.nanoTime();
                    await().atMost(TELL_LIMIT)
                            .pollInterval(Duration.ofMillis(50))
                            .until(() -> Admin.nodeOf(api, node)
                                    .path("reason")
                                    .asText()
                                    .contains("disk failed"));
                    long reported = System.nanoTime();
                    await().atMost(DRAIN_AFTER.plus(TELL_LIMIT))
                            .pollInterval(Duration.ofMillis(50))
                            .until(() -> Admin.nodeOf(api, node)
                                    .path("state")
                                    .asText()
                                    .equals("draining"));
                    long drained = System.nanoTime();
                    long left = copiesOn(api, node);
                    await().atMost(HEAL_LIMIT)
                            .pollInterval(Duration.ofMillis(200))
                            .until(() -> copiesOn(api, node) == 0 && Admin.left(api, "heal") == 0);
                    long healed = System.nanoTime();
                    readers.stop();
                    assertThat(strace.isAttached()).isTrue();
                    Results.of("A7 read errors")
                            .with("seed", seed)
                            .with("reported as failed after (s)", (reported - began) / 1e9)
                            .with("drained after (s)", (drained - began) / 1e9)
                            .with("copies", copies)
                            .with("given up by then", copies - left)
                            .with("the others made elsewhere within (s)", (healed - drained) / 1e9)
                            .with("reads", readers.reads())
                            .with("failed reads", readers.failures().size())
                            .record();
                }
                try (Stream<String> calls = Files.lines(trace)) {
                    assertThat(calls.filter(call -> call.contains("EIO") && call.contains("(INJECTED)")))
                            .hasSizeGreaterThan(1);
                }
                assertThat(readers.failures()).as("seed %d", seed).isEmpty();
                assertFullCopies(topology, node);
                remove(api, node);
            }
        }
    }

    /**
     * Removes the node as 'flare doctor' advises. The disk cannot confirm deletes, which a LOST node does not have to
     * do.
     */
    private static void remove(ServerProcess api, ServerProcess node) throws IOException {
        String orders = "/admin/nodes/" + Admin.nodeOf(api, node).path("id").asInt();
        Admin.post(api, orders + "/lost");
        await().atMost(REMOVE_LIMIT)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(Admin.post(api, orders + "/removed")
                                .path("state")
                                .asText())
                        .isEqualTo("removed"));
    }

    /** Fails reads of the existing chunk files only, because the JVM loads classes with the same system call. */
    private static Strace failReads(ServerProcess node, Path trace) throws IOException {
        List<String> options = new ArrayList<>(List.of("-y", "-e", "trace=pread64", "-e", "inject=pread64:error=EIO"));
        for (Path file : DiskCensus.chunkFiles(node.directory())) {
            options.addAll(List.of("-P", file.toRealPath().toString()));
        }
        return Strace.attach("A7 read errors", node.pid(), trace, options.toArray(String[]::new));
    }

    private static long copiesOn(ServerProcess api, ServerProcess node) throws IOException {
        return Admin.nodeOf(api, node).path("copies").asLong();
    }

    /** Checks the number of copies on the other nodes' disks, without consulting the metadata. */
    private static void assertFullCopies(Topology topology, ServerProcess failed) throws IOException {
        Map<String, Integer> copies = new HashMap<>();
        for (ServerProcess node : topology.datas()) {
            if (node != failed) {
                DiskCensus.chunkFiles(node.directory()).stream()
                        .filter(file -> file.toString().contains("/chunks/"))
                        .forEach(file -> copies.merge(file.getFileName().toString(), 1, Integer::sum));
            }
        }
        assertThat(copies).hasSize(OBJECTS * OBJECT_BYTES / CHUNK_BYTES);
        assertThat(List.copyOf(copies.values())).containsOnly(COPIES);
    }
}
