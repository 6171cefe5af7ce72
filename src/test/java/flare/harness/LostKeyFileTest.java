package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The encryption key file disappears while the server runs, as it does when its disk is unmounted. */
@Tag("slow")
class LostKeyFileTest {

    private static final byte[] BODY = "encrypted content".getBytes(StandardCharsets.UTF_8);
    private static final String[] SSE_S3 = {"x-amz-server-side-encryption", "AES256"};

    @TempDir
    private Path directory;

    @Test
    void reportsLossRejectsEncryptedWritesAndRestoresFileOnCommand() throws IOException {
        Path keyFile = Files.createDirectory(directory.resolve("key-disk")).resolve("encryption-key");
        String settings = "flare.encryption.key-file = \"" + keyFile + "\"";
        try (EmbeddedServer server = new EmbeddedServer(directory.resolve("data"), settings)) {
            assertThat(putEncrypted(server, "before").statusCode()).isEqualTo(200);
            String upload = server.objects
                    .send("POST", "/object/parts?uploads", new byte[0], SSE_S3)
                    .body()
                    .replaceAll("(?s).*<UploadId>(.*)</UploadId>.*", "/object/parts?uploadId=$1");
            String partTag = server.objects
                    .send("PUT", upload + "&partNumber=1", BODY)
                    .headers()
                    .firstValue("ETag")
                    .orElseThrow();
            byte[] parts = ("<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + partTag
                            + "</ETag></Part></CompleteMultipartUpload>")
                    .getBytes(StandardCharsets.UTF_8);

            Files.delete(keyFile);
            assertThat(putEncrypted(server, "at-once").statusCode()).isEqualTo(503);

            await().untilAsserted(() ->
                    assertThat(server.admin("/metrics").body()).contains("\nflare_encryption_keys_memory_only 1"));
            HttpResponse<String> refused = putEncrypted(server, "meanwhile");
            assertThat(refused.statusCode()).isEqualTo(503);
            assertThat(refused.body()).contains("key file").doesNotContain(directory.toString());
            assertThat(server.objects
                            .send("PUT", upload + "&partNumber=2", BODY)
                            .statusCode())
                    .isEqualTo(503);
            assertThat(server.objects.send("POST", upload, parts).body()).contains("<Error>", "key file");
            assertThat(server.objects.put("plain", BODY)).isEqualTo(200);
            assertThat(server.objects.get("before")).contains(BODY);
            // A supervisor must have no reason to restart the process.
            assertThat(server.admin("/health/ready").statusCode()).isEqualTo(200);
            assertThat(server.json("/admin/encryption").path("missing")).hasSize(1);
            assertThat(server.admin("/admin/encryption/file-key?fingerprint=ab").statusCode())
                    .isEqualTo(404);
            assertThat(server.command("encryption", "status").status()).isEqualTo(1);
            assertThat(server.command("status").output()).contains("Do not restart", "flare encryption restore-key");
            assertThat(server.command("doctor").output()).containsPattern("FAIL +encryption key, .*only in memory");
            assertThat(server.command("encryption", "rotate-key", "--new-file-key")
                            .output())
                    .contains("flare encryption restore-key");
            assertThat(keyFile).doesNotExist();

            assertThat(server.command("encryption", "restore-key").status()).isZero();

            assertThat(putEncrypted(server, "after").statusCode()).isEqualTo(200);
            assertThat(server.objects.send("POST", upload, parts).body()).doesNotContain("<Error>");
        }
        try (EmbeddedServer restarted = new EmbeddedServer(directory.resolve("data"), settings)) {
            assertThat(restarted.objects.get("before")).contains(BODY);
            assertThat(restarted.objects.get("parts")).contains(BODY);
            assertThat(restarted.objects.get("after")).contains(BODY);
        }
    }

    private static HttpResponse<String> putEncrypted(EmbeddedServer server, String key) throws IOException {
        return server.objects.send("PUT", "/object/" + key, BODY, SSE_S3);
    }
}
