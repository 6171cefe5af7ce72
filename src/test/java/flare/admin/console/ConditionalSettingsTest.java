package flare.admin.console;

import static flare.admin.console.ConsoleServer.ROOT_KEY;
import static flare.admin.console.ConsoleServer.ROOT_SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import flare.Flare;
import flare.admin.console.Browser.Page;
import flare.admin.console.Browser.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests If-Match and If-None-Match on bucket settings, users, policies, groups and targets. */
@Tag("slow")
class ConditionalSettingsTest {

    private static final int SAVERS = 8;
    private static final Map<String, String> ABSENT = Map.of("If-None-Match", "*");
    private static final String VERSIONING = "<VersioningConfiguration><Status>%s</Status></VersioningConfiguration>";
    private static final String POLICY =
            "{\"Statement\": {\"Effect\": \"Allow\", \"Action\": \"s3:GetObject\", \"Resource\": \"arn:aws:s3:::b/#\"}}";

    @TempDir
    static Path directory;

    private static Flare flare;
    private static Page page;

    /** A setting with a different value for each number, which replaces the "#" in the query or the body. */
    record Setting(String path, String method, String query, String body) {

        Setting(String path, String body) {
            this(path, "PUT", "", body);
        }

        int write(int number, Map<String, String> condition) throws IOException {
            return send(method, path + query.replace("#", "" + number), condition, body.replace("#", "" + number))
                    .status();
        }

        Response read() throws IOException {
            return page.get("/console/" + path);
        }

        @Override
        public String toString() {
            return path;
        }
    }

    @BeforeAll
    static void start() throws IOException {
        flare = ConsoleServer.withKeys(directory, "");
        page = new Browser().page(flare.admin(), ROOT_KEY);
        page.login(ROOT_KEY, ROOT_SECRET);
        require("PUT", "s3/mine", "");
        require("PUT", "s3/mine?versioning", VERSIONING.formatted("Enabled"));
        require("PUT", "admin/users/anna", "{}");
        require("POST", "admin/targets/hook", """
                {"kind": "webhook", "options": {"url": "%s"}, "buckets": ["mine"]}""".formatted(flare.admin()));
        require("POST", "admin/targets/west", """
                {"kind": "flare", "options": {"url": "%s", "access-key": "nobody", "secret-key": "not a secret"},
                 "pairs": ["mine:copy"]}""".formatted(flare.admin()));
    }

    @AfterAll
    static void stop() {
        flare.close();
    }

    static Stream<Setting> settings() {
        return Stream.of(
                new Setting(
                        "s3/mine?tagging",
                        "<Tagging><TagSet><Tag><Key>k</Key><Value>#</Value></Tag></TagSet></Tagging>"),
                new Setting("s3/mine?policy", """
                        {"Statement": {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject",
                         "Resource": "arn:aws:s3:::mine/#"}}"""),
                new Setting("s3/mine?lifecycle", """
                        <LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/>
                        <Expiration><Days>#</Days></Expiration></Rule></LifecycleConfiguration>"""),
                new Setting("s3/mine?object-lock", """
                        <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>
                        <Mode>GOVERNANCE</Mode><Days>#</Days></DefaultRetention></Rule></ObjectLockConfiguration>"""),
                new Setting("s3/mine?notification", """
                        <NotificationConfiguration><QueueConfiguration><Id>#</Id><Queue>arn:aws:sqs:::hook</Queue>
                        <Event>s3:ObjectCreated:*</Event></QueueConfiguration></NotificationConfiguration>"""),
                new Setting("s3/mine?replication", """
                        <ReplicationConfiguration><Rule><ID>#</ID><Status>Disabled</Status><Priority>1</Priority><Filter/>
                        <Destination><Bucket>arn:minio:replication::west:copy</Bucket></Destination></Rule>
                        </ReplicationConfiguration>"""),
                new Setting(
                        "s3/mine?flare-feed",
                        "<ChangeFeedConfiguration><Retention>#d</Retention></ChangeFeedConfiguration>"),
                new Setting("admin/buckets/quota?bucket=mine", "POST", "&max-objects=#", ""),
                new Setting("admin/policies/shared", POLICY),
                new Setting("admin/users/anna/policies/own", POLICY),
                new Setting("admin/targets/raced", """
                        {"kind": "webhook", "options": {"url": "%s"}, "buckets": ["bucket-#"]}""".formatted(flare.admin())));
    }

    @ParameterizedTest
    @MethodSource("settings")
    void exactlyOneOfSeveralConcurrentSaversWins(Setting setting) throws Exception {
        assertThat(setting.read().header("ETag")).isEmpty();
        assertThat(setting.write(1, Map.of("If-Match", "*"))).isEqualTo(412);
        assertThat(race(setting, 10, ABSENT)).containsOnlyOnce(200).containsOnly(200, 412);

        Map<String, String> shown = Map.of("If-Match", setting.read().header("ETag"));
        List<Integer> statuses = race(setting, 20, shown);
        assertThat(statuses).containsOnlyOnce(200).containsOnly(200, 412);
        Response saved = setting.read();
        assertThat(saved.text()).contains("" + (20 + statuses.indexOf(200)));

        assertThat(setting.write(30, shown)).isEqualTo(412);
        assertThat(setting.read().text()).isEqualTo(saved.text());
        assertThat(setting.write(30, Map.of())).isIn(200, 204);
    }

    @Test
    void removesOnlyTheValueThatWasRead() throws IOException {
        require("PUT", "s3/other", "");
        String cors = "<CORSConfiguration><CORSRule><AllowedOrigin>*</AllowedOrigin>"
                + "<AllowedMethod>%s</AllowedMethod></CORSRule></CORSConfiguration>";
        require("PUT", "s3/other?cors", cors.formatted("GET"));
        assertRemovalIsConditional("s3/other?cors", "s3/other?cors", cors.formatted("PUT"));
        require("PUT", "admin/users/ben", "{}");
        assertRemovalIsConditional("admin/users/ben", "admin/users/ben/attached-policies/readonly", "");
        require("PUT", "admin/groups/ops", "");
        assertThat(send("PUT", "admin/groups/ops", ABSENT, "").status()).isEqualTo(412);
        assertRemovalIsConditional("admin/groups/ops", "admin/groups/ops/policies/readonly", "");
    }

    @Test
    void writesOfObjectsDoNotChangeTheEtagOfASetting() throws IOException {
        require("PUT", "s3/busy", "");
        require("PUT", "s3/busy?versioning", VERSIONING.formatted("Enabled"));
        Map<String, String> shown =
                Map.of("If-Match", page.get("/console/s3/busy?versioning").header("ETag"));
        require("PUT", "s3/busy/key", "content");

        assertThat(send("PUT", "s3/busy?versioning", shown, VERSIONING.formatted("Suspended"))
                        .status())
                .isEqualTo(200);
        assertThat(send("PUT", "s3/busy?versioning", shown, VERSIONING.formatted("Enabled"))
                        .status())
                .isEqualTo(412);
    }

    @Test
    void reportsAMissingBucketInsteadOfAFailedPrecondition() throws IOException {
        Response response = send("DELETE", "s3/missing?cors", Map.of("If-Match", "\"outdated\""), "");

        assertThat(response.status()).isEqualTo(404);
        assertThat(response.text()).contains("NoSuchBucket");
    }

    @Test
    void hidesTheEtagOfATargetFromAViewOnlyAdministrator() throws IOException {
        require("PUT", "admin/users/viewer", "{}");
        require("PUT", "admin/users/viewer/attached-policies/admin", "");
        var key = send("POST", "admin/users/viewer/keys", Map.of(), "{\"expires\": \"1d\"}")
                .json();
        Page viewer = new Browser().page(flare.admin(), key.path("accessKey").asText());
        viewer.login(key.path("accessKey").asText(), key.path("secretKey").asText());

        Response target = viewer.get("/console/admin/targets/west");

        assertThat(target.status()).isEqualTo(200);
        assertThat(target.header("ETag")).isEmpty();
        assertThat(page.get("/console/admin/targets/west").header("ETag")).isNotEmpty();
    }

    private static void assertRemovalIsConditional(String path, String changePath, String change) throws IOException {
        String outdated = page.get("/console/" + path).header("ETag");
        require("PUT", changePath, change);
        assertThat(send("DELETE", path, Map.of("If-Match", outdated), "").status())
                .isEqualTo(412);
        String current = page.get("/console/" + path).header("ETag");
        assertThat(send("DELETE", path, Map.of("If-Match", current), "").status())
                .isIn(200, 204);
        assertThat(page.get("/console/" + path).status()).isEqualTo(404);
    }

    /** Returns the status of each saver, with 200 for every success. */
    private static List<Integer> race(Setting setting, int first, Map<String, String> condition) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(SAVERS);
        try {
            List<Integer> statuses = new ArrayList<>();
            for (Future<Integer> saver : threads.invokeAll(IntStream.range(first, first + SAVERS)
                    .<Callable<Integer>>mapToObj(number -> () -> setting.write(number, condition))
                    .toList())) {
                statuses.add(saver.get() == 204 ? 200 : saver.get());
            }
            return statuses;
        } finally {
            threads.shutdownNow();
        }
    }

    private static void require(String method, String path, String body) throws IOException {
        Response response = send(method, path, Map.of(), body);
        assertThat(response.status()).as(response.text()).isIn(200, 204);
    }

    private static Response send(String method, String path, Map<String, String> condition, String body)
            throws IOException {
        Map<String, String> headers = new HashMap<>(condition);
        headers.put("Content-Type", body.startsWith("<") ? "application/xml" : "application/json");
        return page.send(method, "/console/" + path, headers, body);
    }
}
