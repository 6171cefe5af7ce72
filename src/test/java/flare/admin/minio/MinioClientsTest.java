package flare.admin.minio;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import flare.Flare;
import flare.config.Settings;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the parts of the responses that particular clients of MinIO's admin API depend on. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MinioClientsTest {

    private static final int ALGORITHM_OFFSET = 32;

    private Flare flare;
    private AdminClient root;

    @BeforeAll
    void start(@TempDir Path directory) {
        flare = Flare.start(Settings.load("""
                flare.data-dir = "%s", flare.http.port = 0, flare.admin.port = 0, flare.raft.port = 0, flare.data.port = 0
                flare.data.nodes = 2, flare.s3.minio-api = true
                flare.s3.root-access-key = boss, flare.s3.root-secret-key = %s
                """.formatted(directory, AdminClient.secretOf("boss"))));
        root = new AdminClient(flare.objects(), "boss", AdminClient.secretOf("boss"), Optional.empty());
    }

    @AfterAll
    void stop() {
        flare.close();
    }

    @Test
    void clientsOtherThanMcGetArgon2() {
        root.addUser("anna");

        AdminClient.Response python = root.getAs("MinIO (Linux; x86_64) minio-py/7.2.20", "list-users");
        AdminClient.Response mc = root.getAs("MinIO (linux; amd64) madmin-go/3.0.70", "list-users");

        assertThat(python.ok().body()[ALGORITHM_OFFSET]).isZero();
        assertThat(mc.ok().body()[ALGORITHM_OFFSET]).isEqualTo((byte) 2);
        assertThat(root.decrypt(python).has("anna")).isTrue();
    }

    @Test
    void reportsTheUsageOfEachBucket() {
        assertThat(root.s3("PUT", "/docs")).isEqualTo(200);
        root.send(root.signer("us-east-1"), "PUT", "/docs/a", new byte[2048]).ok();

        JsonNode docs = root.get("datausageinfo").json().at("/bucketsUsageInfo/docs");

        assertThat(docs.path("objectsCount").asLong()).isOne();
        assertThat(docs.path("size").asLong()).isEqualTo(2048);
    }

    @Test
    void listsTheDataNodesAsDrives() {
        JsonNode info = root.get("info").json();

        assertThat(info.at("/backend/onlineDisks").asInt()).isEqualTo(2);
        assertThat(info.at("/servers/0/drives")).hasSize(2).allSatisfy(drive -> {
            assertThat(drive.path("state").asText()).isEqualTo("ok");
            assertThat(drive.path("totalspace").asLong()).isPositive();
        });
    }
}
