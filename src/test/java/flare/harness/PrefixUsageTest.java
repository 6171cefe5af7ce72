package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.Command;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests declared prefixes on a real server, through the command line, the admin API and the metrics. */
@Tag("slow")
class PrefixUsageTest {

    private static EmbeddedServer server;

    @BeforeAll
    static void start(@TempDir Path directory) {
        server = new EmbeddedServer(directory, "flare.admin.bucket-metrics = 5");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void countsExistingObjectsAndEnforcesTheQuotaOfEachFolder() throws IOException {
        put("/data", 0);
        // Each pattern scans these objects, so that the command leaves some of the count to the worker.
        int objects = Command.SetPrefixes.PAGE_ROWS / 15;
        for (int i = 0; i < objects; i++) {
            put("/data/teams/red/" + i, 10);
        }
        String others = IntStream.range(0, 18).mapToObj(i -> "*/" + i + "/").collect(Collectors.joining(","));
        run("bucket set data prefixes " + others + ",logs/,teams/*/");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(run("space"))
                        .containsPattern("data +teams/\\*/ +teams/red/ +" + objects + " ")
                        .doesNotContain("being counted"));

        run("bucket quota data --prefix teams/*/ --max-bytes 2000");
        assertThat(run("bucket quota data --prefix teams/*/ --max-objects 500"))
                .containsPattern("teams/red/ .* 500 .* 2.0 KiB");
        HttpResponse<String> refused = put("/data/teams/red/large", 1000);
        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.body()).contains("QuotaExceeded", "Prefix teams/red/ of bucket data would exceed its quota");
        assertThat(put("/data/teams/%22blue%1B/large", 1000).statusCode()).isEqualTo(200);
        assertThat(run("space --bucket data --limit 1")).contains("teams/\"blue\\x1b/", "has 1 more folder");
        assertThat(server.admin("/metrics").body())
                .contains(
                        "flare_prefix_bytes{bucket=\"data\",folder=\"teams/red/\",prefix=\"teams/*/\"} " + objects * 10,
                        "flare_prefix_quota_ratio{bucket=\"data\",folder=\"teams/\\\"blue\033/\",prefix=\"teams/*/\"} 0.5");
        run("fsck");

        assertThat(runFailing("bucket set data prefixes logs/")).contains("teams/*/ of bucket data has a quota");
        assertThat(run("bucket set data prefixes none --weaken")).contains("no declared prefixes");
        assertThat(put("/data/teams/red/large", 1000).statusCode()).isEqualTo(200);
        assertThat(server.admin("/metrics").body()).doesNotContain("teams/red/");
    }

    @Test
    void keepsAllQuotasThatAreSetAtTheSameTime() throws Exception {
        put("/shared", 0);
        List<String> prefixes =
                IntStream.range(0, 8).mapToObj(i -> "team" + i + "/").toList();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Callable<String>> commands = prefixes.stream()
                    .<Callable<String>>map(
                            prefix -> () -> run("bucket quota shared --max-objects 5 --prefix " + prefix))
                    .toList();
            for (Future<String> command : threads.invokeAll(commands)) {
                command.get();
            }
        }
        assertThat(run("bucket show shared prefixes")).contains(prefixes);
    }

    @Test
    void appliesADeclaration(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("flare.conf");
        Files.writeString(file, """
                buckets.declared.prefixes { "logs/" {}, "v1.2/*/" { quota { max-objects = 1 } } }
                """);
        assertThat(run("apply " + file)).contains("set prefixes to logs/, v1.2/*/ with quota 1 objects");
        assertThat(put("/declared/v1.2/a/1", 1).statusCode()).isEqualTo(200);
        assertThat(put("/declared/v1.2/a/2", 1).statusCode()).isEqualTo(403);

        Files.writeString(file, "buckets.declared.prefixes = [\"v1.2/*/\", \"logs/\"]");
        assertThat(run("apply " + file)).doesNotContain("set prefixes");
        Files.writeString(file, "buckets.declared.prefixes = \"logs\"");
        assertThat(runFailing("apply " + file)).contains("flare.conf", "Invalid prefix 'logs'");
        Files.writeString(file, "buckets.declared.prefixes = none");
        run("apply " + file);
        assertThat(run("bucket show declared prefixes")).contains("no declared prefixes");
    }

    @Test
    void namesTheCauseOfBadInput() {
        assertThat(runFailing("bucket set object prefixes teams/*")).contains("must end with a slash");
        assertThat(runFailing("bucket set object prefixes a/,a/")).contains("listed twice");
        assertThat(runFailing("bucket set object prefixes /logs/")).contains("without a leading slash");
        assertThat(runFailing("bucket set object prefixes s3://object/logs/")).contains("or the bucket");
        assertThat(runFailing("bucket quota object --prefix typo/ --none")).contains("has no prefix typo/");
        assertThat(runFailing("bucket set nowhere prefixes a/")).contains("'nowhere' does not exist");
        assertThat(runFailing("bucket quota object --prefix a/ --max-objects 0"))
                .contains("at least 1");
    }

    private static HttpResponse<String> put(String path, int size) throws IOException {
        return server.objects.send("PUT", path, new byte[size]);
    }

    private static String run(String command) {
        EmbeddedServer.Result result = server.command(command.split(" "));
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    private static String runFailing(String command) {
        EmbeddedServer.Result result = server.command(command.split(" "));
        assertThat(result.status()).as(result.output()).isNotZero();
        return result.output();
    }
}
