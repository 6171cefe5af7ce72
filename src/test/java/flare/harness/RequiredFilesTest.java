package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import flare.http.tls.TlsFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damages or deletes files that are read only at startup, while the server is running. */
@Tag("slow")
class RequiredFilesTest {

    @TempDir
    private Path directory;

    @Test
    void theDoctorAndTheMetricReportEachFileUntilItIsRestored() throws IOException {
        Path root = Files.writeString(directory.resolve("root"), "root-secret-123\n");
        Path certificate = Files.copy(TlsFiles.path("ec.crt"), directory.resolve("tls.crt"));
        // Windows PowerShell's redirection writes UTF-16.
        Path key = Files.writeString(
                directory.resolve("tls.key"),
                "\uFEFF" + Files.readString(TlsFiles.path("ec.key")).replace("\n", "\r\n"),
                StandardCharsets.UTF_16LE);
        Path ca = Files.copy(TlsFiles.path("nodes-ca.crt"), directory.resolve("ca.crt"));
        String settings =
                """
                flare.s3 { root-access-key = admin, root-secret-key-file = "%s" }
                flare.http.tls { certificate = "%s", key = "%s" }
                flare.nodes-tls { ca = "%s", certificate = "%s", key = "%s" }
                """.formatted(root, certificate, key, ca, TlsFiles.path("node.crt"), TlsFiles.path("node.key"));
        Path data = directory.resolve("data");
        try (EmbeddedServer server = new EmbeddedServer(data, settings)) {
            Path secret = data.resolve("cluster-secret");
            Path identity = data.resolve("data-1/identity");
            Map<Path, byte[]> originals = new HashMap<>();
            for (Path file : List.of(root, key, ca, secret, identity)) {
                originals.put(file, Files.readAllBytes(file));
            }

            Files.writeString(root, "another-secret-123\n");
            Files.delete(key);
            Files.writeString(ca, "damaged");
            Files.delete(secret);
            Files.writeString(identity, "damaged");

            assertThat(problems(server))
                    .satisfiesExactlyInAnyOrder(
                            found ->
                                    assertThat(found).startsWith("warn " + root).contains("different root secret"),
                            found -> assertThat(found).startsWith("fail").contains(key + ": no such file"),
                            found -> assertThat(found).startsWith("fail").contains(ca + ": no PEM data found"),
                            found -> assertThat(found).startsWith("fail").contains("Cannot read " + secret),
                            found -> assertThat(found)
                                    .startsWith("fail " + identity)
                                    .contains("flare node drain"));
            assertThat(server.admin("/metrics").body()).contains("\nflare_required_files_problems 5");

            for (Map.Entry<Path, byte[]> original : originals.entrySet()) {
                Files.write(original.getKey(), original.getValue());
            }
            assertThat(problems(server)).isEmpty();
            assertThat(server.admin("/metrics").body()).contains("\nflare_required_files_problems 0");
        }
    }

    @Test
    void aByteOrderMarkIsNotPartOfASecretKeyOrTheAdminToken() throws IOException {
        Path secret = Files.writeString(directory.resolve("bob.secret"), "\uFEFFbobsecret123\r\n");
        String settings =
                "flare.s3 { root-access-key = admin, root-secret-key = root-secret-123 }, flare.admin.token = token";
        try (EmbeddedServer server = new EmbeddedServer(directory.resolve("data"), settings)) {
            EmbeddedServer.Result added = server.command(
                    "user", "add", "bob", "--access-key=BOB", "--secret-key-file=" + secret, "--token=\uFEFFtoken\r");

            assertThat(added.status()).as(added.output()).isZero();
            assertThat(added.output()).contains("bobsecret123").doesNotContain("\uFEFF");
        }
    }

    private static List<String> problems(EmbeddedServer server) throws IOException {
        List<String> problems = new ArrayList<>();
        for (JsonNode finding : server.json("/admin/doctor").path("findings")) {
            if (finding.path("check").asText().equals("next start") && finding.hasNonNull("wayOut")) {
                problems.add(finding.path("severity").asText().toLowerCase(Locale.ROOT) + " "
                        + finding.path("subject").asText() + " " + finding);
            }
        }
        return problems;
    }
}
