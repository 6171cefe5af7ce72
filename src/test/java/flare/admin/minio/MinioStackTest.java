package flare.admin.minio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.Flare;
import flare.cli.FlareCommand;
import flare.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the steps of a stack for MinIO on a real server, with the setting that MinIO's variables select. */
@Tag("slow")
class MinioStackTest {
    private static final String METRICS = "/minio/v2/metrics/cluster";

    @TempDir
    private Path directory;

    @Test
    void aNewStoreFollowsMinio() throws Exception {
        Files.createDirectories(directory.resolve("data/chunks"));
        Files.createDirectories(directory.resolve("data/old-files/2026"));
        try (Flare flare = start("auto")) {
            AdminClient root = root(flare);
            assertThat(listBuckets(root)).containsExactly("chunks");
            assertThat(root.s3("PUT", "/chunks//key")).isEqualTo(200);
            assertThat(root.s3("PUT", "/object/key")).isEqualTo(200);
            Files.createDirectory(directory.resolve("data/later"));
            await().until(() -> listBuckets(root).equals(List.of("chunks", "later", "object")));
            checkPolicies(root);
            checkImportedPolicy(root, flare);
            checkTargets(root);
        }
        try (Flare flare = start("auto")) {
            AdminClient root = root(flare);
            assertThat(root.send(root.wire("GET", METRICS), new byte[0]).ok().text())
                    .contains("flare_");
        }
    }

    private static void checkPolicies(AdminClient root) {
        AdminClient app = root.addUser("app", "readonly,diagnostics");
        app.addKey("", "backup1", "").ok();
        assertThat(app.s3("GET", "/chunks/key")).isEqualTo(200);
        assertThat(app.s3("GET", "/chunks")).isEqualTo(403);
        app.call("POST", "service?action=restart", "").isError(403, "AccessDenied", "flare:Administer");

        root.call(
                        "PUT",
                        "add-canned-policy?name=readonly",
                        "{'Statement': [{'Effect': 'Allow', 'Action': 's3:ListBucket', 'Resource': '*'}]}")
                .ok();
        assertThat(app.s3("GET", "/chunks/key")).isEqualTo(403);
        assertThat(app.s3("GET", "/chunks")).isEqualTo(200);

        root.callEncrypted("POST", "idp/builtin/policy/detach", "{'user': 'app', 'policies': ['readonly']}")
                .ok();
        assertThat(app.s3("GET", "/chunks")).isEqualTo(403);
    }

    private void checkImportedPolicy(AdminClient root, Flare flare) throws IOException {
        String statement =
                "'Statement': [{'Effect': 'Allow', 'Action': 's3:GetObject', 'Resource': 'arn:aws:s3:::chunks/*'}]";
        Path file = Files.write(
                directory.resolve("policy.json"),
                AdminClient.quoted("{'Id': 'imported-from-minio:0', " + statement + "}"));
        assertThat(FlareCommand.create()
                        .execute(
                                "policy",
                                "put",
                                "minio-readwrite",
                                "--file",
                                file.toString(),
                                "--admin",
                                flare.admin().toString()))
                .isZero();

        AdminClient user = root.addUser("newcomer", "readwrite");

        assertThat(user.s3("GET", "/chunks/key")).isEqualTo(200);
        assertThat(user.s3("GET", "/object/key")).isEqualTo(403);
        root.call("PUT", "add-canned-policy?name=readwrite", "{" + statement.replace("chunks", "other") + "}")
                .isError(400, "InvalidArgument", "minio-readwrite");
    }

    private static void checkTargets(AdminClient root) {
        configureWebhook(root).ok();
        root.call("POST", "service?action=restart&type=2", "").ok();
        assertThat(root.get("info").json().at("/sqsARN/0").asText()).isEqualTo("arn:minio:sqs::hook:webhook");

        root.callEncrypted("PUT", "set-config-kv", "notify_webhook:hook enable=off")
                .ok();
        assertThat(root.get("info").json().path("sqsARN")).isEmpty();
        root.callEncrypted("PUT", "set-config-kv", "api root_access=off").isError(501, "NotImplemented", "'api'");
    }

    @Test
    void anExistingStoreWidensNoAccessAndHidesNoKey() {
        try (Flare flare = start("false")) {
            assertThat(root(flare).s3("PUT", "/old")).isEqualTo(200);
            assertThat(root(flare).s3("PUT", "/old//key")).isEqualTo(200);
        }
        try (Flare flare = start("auto")) {
            AdminClient root = root(flare);
            assertThat(root.s3("GET", "/old//key")).isEqualTo(200);
            assertThat(root.s3("GET", "/old/key")).isEqualTo(404);
            assertThat(root.send(root.wire("GET", METRICS), new byte[0]).status())
                    .isEqualTo(404);
            configureWebhook(root).isError(501, "NotImplemented", "FLARE_MINIO_COMPATIBLE");
        }
    }

    private static AdminClient.Response configureWebhook(AdminClient root) {
        return root.callEncrypted(
                "PUT",
                "set-config-kv",
                "notify_webhook:hook endpoint='" + root.server() + "/?a=b' auth_token=Bearer x");
    }

    private static List<String> listBuckets(AdminClient client) {
        String xml =
                client.send(client.signer("auto"), "GET", "/", new byte[0]).ok().text();
        return Pattern.compile("<Name>(.*?)</Name>")
                .matcher(xml)
                .results()
                .map(name -> name.group(1))
                .toList();
    }

    private static AdminClient root(Flare flare) {
        return new AdminClient(flare.objects(), "boss", AdminClient.secretOf("boss"), Optional.empty());
    }

    private Flare start(String compatible) {
        return Flare.start(
                Settings.load("""
                flare { data-dir = "%s", http.port = 0, admin.port = 0, raft.port = 0, data.port = 0, data.nodes = 1 }
                flare.s3 { minio-compatible = %s, minio-api = true, minio-public-metrics = true }
                flare.s3 { root-access-key = boss, root-secret-key = %s }
                """.formatted(directory.resolve("data"), compatible, AdminClient.secretOf("boss"))));
    }
}
