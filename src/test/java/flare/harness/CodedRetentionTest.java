package flare.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lifecycle rules free all shards of an expired version, and object lock keeps all shards of a locked one. */
@Tag("full")
class CodedRetentionTest {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int SHARDS = 4;
    private static final byte[] NO_BODY = {};
    private static final Body BODY = new Body(1, 700_000);
    private static final String EXPIRE_ALL = """
            <LifecycleConfiguration><Rule><ID>all</ID><Status>Enabled</Status><Filter/>
            <Expiration><Days>1</Days></Expiration>
            <NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>
            </Rule></LifecycleConfiguration>""";

    @TempDir
    Path directory;

    @Test
    void expiryFreesEveryShardExceptThoseOfALockedVersion() throws IOException {
        try (EmbeddedServer server = new EmbeddedServer(directory, """
                flare.coding = "2+2", flare.data.nodes = 4, flare.data.packs = false, flare.lifecycle.day = 1s
                flare.copy-lag-time = 1m, flare.health.timeout = 30s, flare.repair.interval = 200ms
                """)) {
            await().atMost(LIMIT).until(() -> server.admin("/health/ready").statusCode() == 200);
            S3Exchange s3 = new S3Exchange(server.flare::objects);
            s3.send("PUT", "/kept", NO_BODY, "x-amz-bucket-object-lock-enabled", "true")
                    .is(200);
            String free = put(s3, "/kept/free", "OFF");
            String held = put(s3, "/kept/held", "ON");
            awaitShards(server, 2 * SHARDS);

            s3.send("PUT", "/kept?lifecycle", EXPIRE_ALL.getBytes(UTF_8)).is(200);

            await().atMost(LIMIT)
                    .until(() -> s3.send("GET", free, NO_BODY).response().statusCode() == 404);
            awaitShards(server, SHARDS);
            s3.send("GET", "/kept/held", NO_BODY).is(404);
            s3.send("DELETE", held, NO_BODY).is(403);
            for (Path shard : DiskCensus.chunkFiles(directory.resolve("data-1/chunks"))) {
                Files.delete(shard);
            }
            assertThat(BODY.is(s3.send("GET", held, NO_BODY).is(200).body())).isTrue();
            server.command("fsck", "--disks", "--repair");
            awaitShards(server, SHARDS);

            s3.send("PUT", held + "&legal-hold", "<LegalHold><Status>OFF</Status></LegalHold>".getBytes(UTF_8))
                    .is(200);

            awaitShards(server, 0);
            assertThat(server.json("/admin/status").at("/stripes/parityBytes").asLong(-1))
                    .isZero();
        }
    }

    /** Returns the target that names the new version. */
    private static String put(S3Exchange s3, String path, String legalHold) throws IOException {
        return path + "?versionId="
                + s3.send("PUT", path, BODY.bytes(), "x-amz-object-lock-legal-hold", legalHold)
                        .is(200)
                        .header("x-amz-version-id");
    }

    private void awaitShards(EmbeddedServer server, int shards) {
        await().atMost(LIMIT).ignoreExceptionsInstanceOf(IOException.class).until(() -> {
            Admin.reclaim(server.flare.admin());
            int files = 0;
            for (int node = 1; node <= SHARDS; node++) {
                files += DiskCensus.chunkFiles(directory.resolve("data-" + node + "/chunks"))
                        .size();
            }
            return files == shards;
        });
    }
}
