package flare.admin.console;

import static org.assertj.core.api.Assertions.assertThat;

import flare.Flare;
import flare.admin.console.Browser.Page;
import flare.admin.console.Browser.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stored content must never run as part of the console. The test server has no credentials, so anyone can upload. */
class StoredBytesTest {

    private static final String SCRIPT = "<script>fetch('/console/admin/users')</script>";

    @TempDir
    static Path directory;

    private static Flare flare;
    private static Page page;

    @BeforeAll
    static void start() throws IOException {
        flare = ConsoleServer.open(directory);
        page = new Browser().page(flare.admin(), "");
        assertThat(page.send("PUT", "/console/s3/bucket", Map.of(), "").status())
                .isEqualTo(200);
    }

    @AfterAll
    static void stop() {
        flare.close();
    }

    private static void assertSealed(Response response) {
        assertThat(response.header("Content-Security-Policy")).isEqualTo("sandbox; default-src 'none'");
        assertThat(response.header("X-Content-Type-Options")).isEqualTo("nosniff");
        assertThat(response.header("Cache-Control")).isEqualTo("no-store");
        assertThat(response.headers().keySet()).noneMatch(name -> name.startsWith("access-control-"));
    }

    @ParameterizedTest
    @CsvSource({
        "text/html, application/octet-stream",
        "Text/HTML;charset=utf-8, application/octet-stream",
        "image/svg+xml, application/octet-stream",
        "application/xhtml+xml, application/octet-stream",
        "text/xml, application/octet-stream",
        "application/pdf, application/octet-stream",
        "text/javascript, text/plain; charset=UTF-8",
        "application/javascript, text/plain; charset=UTF-8",
        "text/css, text/plain; charset=UTF-8",
        "application/json, text/plain; charset=UTF-8",
        "image/png, image/png",
        "image/png;a=<script>, image/png",
        "video/mp4, video/mp4",
        "no type at all, application/octet-stream"
    })
    void servesObjectsWithHarmlessContentType(String stored, String answered) throws IOException {
        Map<String, String> headers = Map.of(
                "Content-Type", stored, "Content-Disposition", "inline", "X-Flare-Cache-Control", "public, max-age=99");
        assertThat(page.send("PUT", "/console/s3/bucket/x.pdf", headers, SCRIPT).status())
                .isEqualTo(200);

        Response response = page.get("/console/s3/bucket/x.pdf");

        assertThat(response.text()).isEqualTo(SCRIPT);
        assertThat(response.header("Content-Type")).isEqualTo(answered);
        assertThat(response.header("Content-Disposition")).startsWith("attachment");
        assertThat(response.header("X-Flare-Content-Type")).isEqualTo(stored);
        assertThat(response.header("X-Flare-Content-Disposition")).isEqualTo("inline");
        assertThat(response.header("X-Flare-Cache-Control")).isEqualTo("public, max-age=99");
        assertSealed(response);
    }

    @Test
    void usesLastKeySegmentAsFileName() throws IOException {
        page.send("PUT", "/console/s3/bucket/a%2Fb%20%22%C3%BC%22%0D%0A.txt", Map.of(), "x");

        Response response = page.get("/console/s3/bucket/a%2Fb%20%22%C3%BC%22%0D%0A.txt");

        assertThat(response.header("Content-Disposition"))
                .isEqualTo("attachment; filename*=UTF-8''b%20%22%C3%BC%22%0D%0A.txt");
    }

    @Test
    void rejectsResponseHeaderOverrides() throws IOException {
        page.send("PUT", "/console/s3/bucket/page", Map.of(), SCRIPT);

        for (String parameter : new String[] {"response-content-type=text/html", "response%2Dcache-control=public"}) {
            Response response = page.get("/console/s3/bucket/page?" + parameter);
            assertThat(response.status()).isEqualTo(400);
            assertSealed(response);
        }
    }

    @Test
    void errorResponsesAreHarmlessToo() throws IOException {
        Response missing = page.get("/console/s3/bucket/%3Cimg%20src%3Dx%20onerror%3Dalert(1)%3E");

        assertThat(missing.status()).isEqualTo(404);
        assertThat(missing.text()).contains("<Code>NoSuchKey</Code>").doesNotContain("<img");
        assertSealed(missing);
        assertSealed(page.get("/console/s3/no-such-bucket"));
        assertSealed(page.get("/console/s3/bucket?unknown=%ZZ"));
        assertSealed(page.get("/console/admin/nothing"));
        assertSealed(page.from("cross-site").get("/console/s3/bucket"));
    }

    /** The requesting page may be one that the bucket's CORS rules allow. */
    @Test
    void ignoresBucketCorsRules() throws IOException {
        String origin = "http://" + flare.objects().getRawAuthority();
        String rules = "<CORSConfiguration><CORSRule><AllowedOrigin>" + origin + "</AllowedOrigin>"
                + "<AllowedMethod>GET</AllowedMethod></CORSRule></CORSConfiguration>";
        assertThat(page.send("PUT", "/console/s3/bucket?cors", Map.of(), rules).status())
                .isEqualTo(200);
        page.send("PUT", "/console/s3/bucket/shared", Map.of(), "x");
        Map<String, String> from = Map.of("Origin", origin);

        Response own = page.send("GET", "/console/s3/bucket/shared", from, "");
        Response other = page.from("same-site").send("GET", "/console/s3/bucket/shared", from, "");
        Response before = page.from("same-site")
                .send(
                        "OPTIONS",
                        "/console/s3/bucket/shared",
                        Map.of("Origin", origin, "Access-Control-Request-Method", "GET"),
                        "");

        assertThat(own.status()).isEqualTo(200);
        assertSealed(own);
        assertThat(other.status()).isEqualTo(403);
        assertSealed(other);
        assertThat(before.status()).isEqualTo(405);
        assertSealed(before);
    }

    /** The bucket is never derived from the host name. */
    @Test
    void usesPathStyleForAnyHost() throws IOException {
        page.send("PUT", "/console/s3/bucket/by-path", Map.of(), "x");

        assertThat(page.at("localhost").get("/console/s3/bucket/by-path").text())
                .isEqualTo("x");
    }

    /** In a DNS rebinding attack, the attacker's host name resolves to this server, so the browser sees one origin. */
    @Test
    void rejectsDnsRebinding() throws IOException {
        Page rebound = page.at("rebound.example:" + flare.admin().getPort());

        assertThat(rebound.get("/console/s3/").status()).isEqualTo(403);
        assertThat(rebound.get("/console/admin/users").status()).isEqualTo(403);
        assertThat(rebound.send("PUT", "/console/s3/taken", Map.of(), "").status())
                .isEqualTo(403);
        assertThat(page.get("/console/s3/").text()).doesNotContain("taken");
    }
}
