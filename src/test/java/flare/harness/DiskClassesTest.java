package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import flare.config.Settings;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a server with three SSDs and some hard disks. */
@Tag("slow")
class DiskClassesTest {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String STORAGE_CLASS = "x-amz-storage-class";
    private static final int LARGE = 2_000_000;
    private static final int SMALL = 200_000;
    private static final String TRANSITIONS = """
            <LifecycleConfiguration><Rule><ID>cold</ID><Filter><And><Prefix>old/</Prefix>\
            <ObjectSizeGreaterThan>100000</ObjectSizeGreaterThan></And></Filter><Status>Enabled</Status>\
            <Transition><Days>0</Days><StorageClass>STANDARD_IA</StorageClass></Transition>\
            <NoncurrentVersionTransition><NoncurrentDays>1</NoncurrentDays><StorageClass>GLACIER_IR</StorageClass>\
            </NoncurrentVersionTransition></Rule></LifecycleConfiguration>""";

    private static final String MINIMUM_SIZE = "x-amz-transition-default-minimum-object-size";
    private static final byte[] ALL_COLD = """
            <LifecycleConfiguration><Rule><Filter/><Status>Enabled</Status>
            <Transition><Days>0</Days><StorageClass>STANDARD_IA</StorageClass></Transition></Rule></LifecycleConfiguration>
            """.getBytes(StandardCharsets.UTF_8);

    @TempDir
    private Path root;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, byte[]> objects = new HashMap<>();

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private EmbeddedServer server;

    @AfterEach
    void stop() {
        http.close();
        if (server != null) {
            server.close();
        }
    }

    @Test
    void keepsEachObjectInItsClassThroughCopiesRebuildsAndRecodes() throws Exception {
        start(5);
        await().atMost(LIMIT)
                .untilAsserted(() ->
                        assertThat(command("status")).contains("ssd (default): 3 disks, 2+1", "hdd: 5 disks, 3+2"));
        send("PUT", "/archive", new byte[0]);
        command("bucket", "set", "archive", "class", "hdd");
        put("/object/warm", LARGE);
        put("/object/warm-small", SMALL);
        put("/archive/large", LARGE);
        put("/archive/small", SMALL);
        put("/object/labeled", LARGE, STORAGE_CLASS, "STANDARD_IA");
        copy("/object/warm", "/archive/copied");
        copy("/archive/large", "/object/copied");
        uploadInParts("/archive/parts");
        requireClasses();
        assertThat(command("space")).contains("coding=2+1 in the class ssd", "coding=3+2 in the class hdd");
        assertThat(server.admin("/metrics").body()).contains("flare_class_usable_free_bytes{class=\"ssd\"}");
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(command("raft", "status")).contains("ssd1", "ssd2", "ssd3"));

        Files.move(root.resolve("hdd2"), root.resolve("old-hdd"));
        await().atMost(LIMIT).untilAsserted(() -> assertThat(command("status")).contains("rebuild   finished at "));
        command("settings", "set", "coding=off");
        command("recode", "start");
        await().atMost(LIMIT)
                .untilAsserted(
                        () -> assertThat(command("object", "locate", "warm")).doesNotContain("stripe"));

        assertThat(command("object", "locate", "large", "--bucket", "archive")).contains("(3+2)");
        requireClasses();
        command("fsck", "--disks");
    }

    @Test
    void aDrainNarrowsTheSchemeOfItsClass() throws Exception {
        start(5);
        await().atMost(LIMIT).untilAsserted(() -> assertThat(command("status")).contains("hdd: 5 disks, 3+2"));
        // Uploads use cached settings, which can lag behind the status.
        await().atMost(LIMIT).untilAsserted(() -> {
            put("/object/labeled", LARGE, STORAGE_CLASS, "STANDARD_IA");
            assertThat(command("object", "locate", "labeled")).contains("(3+2)");
        });
        String node = Admin.status(server.flare.admin())
                .path("nodes")
                .valueStream()
                .filter(each -> each.has("diskClass"))
                .findFirst()
                .orElseThrow()
                .path("id")
                .asText();

        assertThat(server.command("node", "drain", node).output()).contains("need 5 hdd disks");
        server.command("node", "drain", node, "--force");
        await().atMost(LIMIT).untilAsserted(() -> assertThat(command("status")).contains("hdd: 4 disks, 2+2"));
        command("recode", "start");

        await().atMost(LIMIT)
                .untilAsserted(
                        () -> assertThat(command("object", "locate", "labeled")).contains("(2+2)"));
        requireClasses();
    }

    private void requireClasses() throws Exception {
        for (String path : objects.keySet()) {
            assertThat(classesOf(path))
                    .as(path)
                    .containsExactly(path.startsWith("/archive") || path.endsWith("labeled") ? "hdd" : "ssd");
            assertThat(send("GET", path, new byte[0]).body()).isEqualTo(objects.get(path));
        }
    }

    @Test
    void aTransitionMovesOnlyTheDataAndLeavesSharedDataAlone() throws Exception {
        start(4);
        command("bucket", "set", "object", "versioning", "on");
        String replaced = header(put("/object/old/large", LARGE + 1), "x-amz-version-id");
        byte[] replacedBytes = objects.get("/object/old/large");
        HttpResponse<byte[]> written = put("/object/old/large", LARGE);
        put("/object/old/small", SMALL);
        put("/object/old/tiny", 50_000);
        put("/object/old/shared", LARGE);
        copy("/object/old/shared", "/object/new/shared");
        // Transitions go on although recoding is canceled.
        server.command("recode", "cancel");

        assertThat(send("PUT", "/object?lifecycle", TRANSITIONS.getBytes(StandardCharsets.UTF_8))
                        .statusCode())
                .isEqualTo(200);

        assertThat(text(send("GET", "/object?lifecycle", new byte[0])))
                .contains(TRANSITIONS.replaceAll("</?LifecycleConfiguration>", ""));
        await().atMost(LIMIT).untilAsserted(() -> {
            assertThat(classesOf("/object/old/large")).containsExactly("hdd");
            assertThat(classesOf("/object/old/small")).containsExactly("hdd");
            HttpResponse<byte[]> older = send("GET", "/object/old/large?versionId=" + replaced, new byte[0]);
            assertThat(header(older, STORAGE_CLASS)).isEqualTo("GLACIER_IR");
            assertThat(older.body()).isEqualTo(replacedBytes);
        });
        HttpResponse<byte[]> moved = send("GET", "/object/old/large", new byte[0]);
        assertThat(moved.body()).isEqualTo(objects.get("/object/old/large"));
        assertThat(header(moved, STORAGE_CLASS)).isEqualTo("STANDARD_IA");
        for (String name : List.of("etag", "x-amz-version-id")) {
            assertThat(header(moved, name)).isEqualTo(header(written, name)).isNotEmpty();
        }
        assertThat(header(send("HEAD", "/object/old/tiny", new byte[0]), STORAGE_CLASS))
                .isEmpty();
        // This object was written last, so it may become due one lifecycle day after the others.
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(header(send("HEAD", "/object/old/shared", new byte[0]), STORAGE_CLASS))
                        .isEqualTo("STANDARD_IA"));
        assertThat(classesOf("/object/old/shared")).containsExactly("ssd");
        // The SSDs keep only the shared and the tiny object.
        await().atMost(LIMIT).untilAsserted(() -> assertThat(storedOnSsds()).isBetween(1.5 * LARGE, 1.7 * LARGE));
        command("fsck", "--disks");
    }

    @Test
    void aRuleMovesEarlierColdObjectsAndObeysARequestedMinimumSize() throws Exception {
        start(0, "");
        put("/object/labeled", LARGE, STORAGE_CLASS, "GLACIER_IR");
        put("/object/small", 50_000);
        put("/object/large", SMALL);
        server.close();
        start(3);
        await().atMost(LIMIT).untilAsserted(() -> assertThat(command("status")).contains("hdd: 3 disks, 2+1"));

        HttpResponse<byte[]> set = send("PUT", "/object?lifecycle", ALL_COLD, MINIMUM_SIZE, "all_storage_classes_128K");
        assertThat(set.statusCode()).isEqualTo(200);
        await().atMost(LIMIT).untilAsserted(() -> {
            assertThat(classesOf("/object/labeled")).containsExactly("hdd");
            assertThat(classesOf("/object/large")).containsExactly("hdd");
        });
        assertThat(header(send("HEAD", "/object/labeled", new byte[0]), STORAGE_CLASS))
                .isEqualTo("GLACIER_IR");
        assertThat(header(send("HEAD", "/object/small", new byte[0]), STORAGE_CLASS))
                .isEmpty();
        assertThat(server.admin("/metrics").body()).contains("flare_lifecycle_transitions_total 2.0");

        assertThat(header(send("PUT", "/object?lifecycle", ALL_COLD), MINIMUM_SIZE))
                .isEqualTo("all_storage_classes_128K");
        send("DELETE", "/object?lifecycle", new byte[0]);
        send("PUT", "/object?lifecycle", ALL_COLD);
        assertThat(send("GET", "/object?lifecycle", new byte[0]).headers().firstValue(MINIMUM_SIZE))
                .isEmpty();
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(classesOf("/object/small")).containsExactly("hdd"));
        assertThat(server.admin("/metrics").body()).contains("flare_lifecycle_transitions_total 3.0");

        server.close();
        start(4, "");
        await().atMost(LIMIT)
                .untilAsserted(
                        () -> assertThat(server.command("status").output()).contains("hdd4 is not added"));
        assertThat(server.command("status").output()).contains("ssd (default): 3 disks");
    }

    @Test
    void exportsAndDeclarationsCarryTheMinimumSize() throws Exception {
        start(3);
        send("PUT", "/object?lifecycle", ALL_COLD);
        Files.writeString(root.resolve("any.xml"), command("bucket", "show", "object", "lifecycle"));
        send("PUT", "/object?lifecycle", ALL_COLD, MINIMUM_SIZE, "varies_by_storage_class");
        Files.writeString(root.resolve("varies.xml"), command("bucket", "show", "object", "lifecycle"));
        assertThat(text(send("GET", "/object?lifecycle", new byte[0]))).doesNotContain("MinimumObjectSize");
        String rules = "Rules = [{ Filter {}, Status = Enabled, Transitions = [{ StorageClass = STANDARD_IA }] }]";

        assertThat(declareLifecycle("file = varies.xml")).isEqualTo("varies_by_storage_class");
        assertThat(declareLifecycle(rules)).isEqualTo("varies_by_storage_class");
        assertThat(declareLifecycle(rules + ", TransitionDefaultMinimumObjectSize = all_storage_classes_128K"))
                .isEqualTo("all_storage_classes_128K");
        assertThat(command("bucket", "show", "copy")).contains("1 rule, minimum size all_storage_classes_128K");
        assertThat(declareLifecycle("file = any.xml")).isEmpty();

        command("bucket", "set", "copy", "lifecycle", root.resolve("varies.xml").toString());
        assertThat(header(send("GET", "/copy?lifecycle", new byte[0]), MINIMUM_SIZE))
                .isEqualTo("varies_by_storage_class");
        assertThatThrownBy(() -> declareLifecycle(rules + ", TransitionDefaultMinimumObjectSize = 128K"))
                .hasMessageContaining("TransitionDefaultMinimumObjectSize must be");
    }

    /** Applies a declaration twice, of which only the first may be a change. Returns the bucket's minimum size. */
    private String declareLifecycle(String fields) throws Exception {
        Path file = Files.writeString(root.resolve("state.conf"), "buckets.copy.lifecycle { " + fields + " }");
        assertThat(command("apply", file.toString())).contains("set lifecycle");
        assertThat(command("apply", file.toString())).doesNotContain("set lifecycle");
        return header(send("GET", "/copy?lifecycle", new byte[0]), MINIMUM_SIZE);
    }

    @Test
    void refusesAClassWithTooFewDisks() throws Exception {
        start(2);

        assertThat(server.command("bucket", "set", "object", "class", "hdd").output())
                .contains("The class hdd needs 3 disks", "but has 2");
        assertThat(text(send("PUT", "/object/cold", new byte[SMALL], STORAGE_CLASS, "STANDARD_IA")))
                .contains("needs 3 disks");
        assertThat(text(send("PUT", "/object?lifecycle", TRANSITIONS.getBytes(StandardCharsets.UTF_8))))
                .contains("needs 3 disks");
        assertThat(server.command("bucket", "set", "object", "class", "tape").output())
                .contains("ssd, hdd or none");
        assertThat(server.command("doctor").output()).contains("The class hdd needs 3 disks");
    }

    @Test
    void aStoreWithoutClassesOnlyRecordsTheStorageClass() throws Exception {
        server = new EmbeddedServer(root.resolve("data"), "");

        put("/object/labeled", SMALL, STORAGE_CLASS, "STANDARD_IA");
        HttpResponse<byte[]> rules = send("PUT", "/object?lifecycle", TRANSITIONS.getBytes(StandardCharsets.UTF_8));

        assertThat(rules.statusCode()).isEqualTo(501);
        assertThat(text(rules)).contains("no disk classes");
        assertThat(server.command("bucket", "set", "object", "class", "hdd").output())
                .contains("no disk classes");
    }

    @Test
    void rejectsInvalidDeclarations() {
        String disks = "flare.disks = \"/mnt/d{1...4}\", ";
        assertThatThrownBy(() -> Settings.load(disks + "flare.hdd-disks = /mnt/d5"))
                .hasMessageContaining("also listed as disks");
        assertThatThrownBy(() -> Settings.load(disks + "flare.hdd-disks = \"/mnt/d{2...4}\""))
                .hasMessageContaining("flare.metadata-dirs");
        assertThatThrownBy(() -> Settings.load(disks + "flare.hdd-disks = /mnt/d1, flare.ssd-disks = /mnt/d2"))
                .hasMessageContaining("count as SSDs");
        assertThat(Settings.load(disks + "flare.ssd-disks = \"/mnt/d{1...2}\"")
                        .object()
                        .copies())
                .isEqualTo(2);
    }

    private void start(int hardDisks) {
        start(hardDisks, "flare.hdd-disks = \"%s/hdd{1...%d}\"".formatted(root, hardDisks));
    }

    private void start(int hardDisks, String declaration) {
        String hard = hardDisks == 0 ? "" : "\"%s/hdd{1...%d}\", ".formatted(root, hardDisks);
        server = new EmbeddedServer(root.resolve("data"), """
                flare.disks = [%s"%s/ssd{1...3}"]
                %s
                flare { data.disk-check-interval = 100ms, data.disk-check-timeout = 1m, repair.interval = 200ms, lifecycle.day = 1s }
                flare { health.interval = 200ms, health.timeout = 30s, session.renew-every = 200ms, raft.read-timeout = 30s }
                """.formatted(hard, root, declaration));
        await().atMost(LIMIT).until(() -> server.admin("/health/ready").statusCode() == 200);
    }

    private String command(String... arguments) {
        EmbeddedServer.Result result = server.command(arguments);
        assertThat(result.status())
                .as(result.output())
                .isIn(arguments[0].equals("status") ? List.of(0, 1) : List.of(0));
        return result.output();
    }

    private HttpResponse<byte[]> put(String path, int size, String... headers) throws Exception {
        byte[] bytes = new byte[size];
        new SplittableRandom(size + path.hashCode()).nextBytes(bytes);
        HttpResponse<byte[]> response = send("PUT", path, bytes, headers);
        assertThat(response.statusCode()).as(text(response)).isEqualTo(200);
        objects.put(path, bytes);
        return response;
    }

    private void copy(String from, String to) throws Exception {
        assertThat(text(send("PUT", to, new byte[0], "x-amz-copy-source", from)))
                .contains("CopyObjectResult");
        objects.put(to, objects.get(from));
    }

    /** Completes an upload whose only part is copied from the other class. */
    private void uploadInParts(String path) throws Exception {
        String upload = path + "?uploadId=" + element(send("POST", path + "?uploads", new byte[0]), "UploadId");
        String etag = element(
                send("PUT", upload + "&partNumber=1", new byte[0], "x-amz-copy-source", "/object/warm"), "ETag");
        String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                + "</ETag></Part></CompleteMultipartUpload>";
        assertThat(text(send("POST", upload, parts.getBytes(StandardCharsets.UTF_8))))
                .contains("CompleteMultipartUploadResult");
        objects.put(path, objects.get("/object/warm"));
    }

    private HttpResponse<byte[]> send(String method, String path, byte[] body, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        server.flare.objects().resolve(path))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        return http.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofByteArray());
    }

    private Set<String> classesOf(String path) throws IOException {
        Map<Integer, String> byNode = new HashMap<>();
        Admin.status(server.flare.admin())
                .path("nodes")
                .forEach(node -> byNode.put(
                        node.path("id").asInt(), node.path("diskClass").asText("ssd")));
        String[] name = path.split("/", 3);
        JsonNode located =
                new ObjectMapper().readTree(command("object", "locate", name[2], "--bucket", name[1], "--json"));
        return located.findValues("node").stream()
                .map(node -> byNode.get(node.asInt()))
                .collect(Collectors.toSet());
    }

    private double storedOnSsds() throws IOException {
        return Admin.status(server.flare.admin())
                .path("nodes")
                .valueStream()
                .filter(node -> !node.has("diskClass"))
                .mapToLong(node -> node.path("bytes").asLong())
                .sum();
    }

    private static String element(HttpResponse<byte[]> response, String name) {
        return text(response).replaceFirst("(?s).*<" + name + ">(.*)</" + name + ">.*", "$1");
    }

    private static String header(HttpResponse<byte[]> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    private static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }
}
