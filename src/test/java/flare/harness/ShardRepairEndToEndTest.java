package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damages the shard files of a running server with 4+2 on seven disks, and compares the files that repair writes. */
@Tag("full")
class ShardRepairEndToEndTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int DISKS = 7;

    @Test
    void repairsShardsThatAReadFindsDamagedAndThoseOfALostDisk(@TempDir Path data) throws IOException {
        try (EmbeddedServer server = new EmbeddedServer(data, """
                flare.coding = "4+2", flare.data.nodes = %d, flare.copy-lag-time = 1m, flare.health.timeout = 30s
                flare.repair.interval = 100ms, flare.scrub.enabled = false
                """.formatted(DISKS))) {
            await().atMost(TIMEOUT).until(() -> server.admin("/health/ready").statusCode() == 200);
            S3Exchange s3 = new S3Exchange(server.flare::objects);
            byte[] content = new byte[5 * 1024 * 1024 + 17];
            new Random(1).nextBytes(content);
            s3.send("PUT", "/object/key", content).is(200);
            List<Path> shards = shardFiles(data, Set.of());
            assertThat(shards).hasSize(6);

            byte[] corrupt = Files.readAllBytes(shards.get(0));
            corrupt[corrupt.length / 2] ^= 1;
            Files.write(shards.get(0), corrupt);
            assertThat(s3.send("GET", "/object/key", new byte[0]).is(200).body())
                    .isEqualTo(content);
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> !DiskCensus.quarantined(data).isEmpty());
            awaitRepair(server, data, Set.of());
            assertThat(Files.readAllBytes(shardFiles(data, Set.of()).get(0))).isNotEqualTo(corrupt);

            // The short last data shard is the special case of reconstruction.
            String disk = data.relativize(shardFiles(data, Set.of()).get(3))
                    .getName(0)
                    .toString();
            EmbeddedServer.Result lost = server.command("node", "lost", disk.substring("data-".length()), "--force");
            assertThat(lost.status()).as(lost.output()).isZero();
            awaitRepair(server, data, Set.of(disk));

            // Without these shards, the object can only be read with the help of both rebuilt ones.
            shards = shardFiles(data, Set.of(disk));
            Files.delete(shards.get(1));
            Files.delete(shards.get(2));
            assertThat(server.command("repair", "pause").status()).isZero();
            assertThat(s3.send("GET", "/object/key", new byte[0]).is(200).body())
                    .isEqualTo(content);

            Files.delete(shards.get(5));
            EmbeddedServer.Result fsck = server.command("fsck", "--disks");
            assertThat(fsck.status()).isNotZero();
            assertThat(fsck.output()).contains("only 3 of its 6 shards are left", "damaged: object/key");
        }
    }

    private static void awaitRepair(EmbeddedServer server, Path data, Set<String> lostDisks) {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .untilAsserted(() -> {
                    assertThat(shardFiles(data, lostDisks)).hasSize(6);
                    assertThat(server.command("object", "locate", "key", "--bucket", "object")
                                    .output())
                            .contains("healthy");
                });
    }

    /** Returns the chunk files outside the lost disks, except quarantined ones, in the order of their ordinals. */
    private static List<Path> shardFiles(Path data, Set<String> lostDisks) throws IOException {
        List<Path> shards = new ArrayList<>();
        for (int disk = 1; disk <= DISKS; disk++) {
            if (!lostDisks.contains("data-" + disk)) {
                try (Stream<Path> files =
                        Files.walk(data.resolve("data-" + disk).resolve("chunks"))) {
                    files.filter(file -> Files.isRegularFile(file)
                                    && !file.toString().endsWith(".corrupt"))
                            .forEach(shards::add);
                }
            }
        }
        shards.sort(Comparator.comparing(Path::getFileName));
        return shards;
    }
}
