package flare.admin.console;

import static flare.admin.console.ConsoleServer.ROOT_KEY;
import static flare.admin.console.ConsoleServer.ROOT_SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import flare.Flare;
import flare.admin.console.Browser.Page;
import flare.admin.console.Browser.Response;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests share links, which work without a login. */
class ShareTest {

    @TempDir
    static Path directory;

    private static Flare flare;
    private static Page page;

    @BeforeAll
    static void start() throws IOException {
        flare = ConsoleServer.withKeys(directory, "");
        page = new Browser().page(flare.admin(), ROOT_KEY);
        page.login(ROOT_KEY, ROOT_SECRET);
        page.send("PUT", "/console/s3/mine", Map.of(), "");
        page.send("PUT", "/console/s3/mine?versioning", Map.of(), """
                <VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>""");
    }

    @AfterAll
    static void stop() {
        flare.close();
    }

    private static Response share(Object... namesAndValues) throws IOException {
        Map<String, Object> wanted = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            wanted.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return page.send(
                "POST",
                "/console/share",
                Map.of("Content-Type", "application/json"),
                new ObjectMapper().writeValueAsString(wanted));
    }

    private static HttpResponse<String> open(String url) throws Exception {
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.txt", "folder/ü & +%2F?.txt", "a/../b", "./x", "//"})
    void linkWorksWithoutLogin(String key) throws Exception {
        String encoded = java.net.URLEncoder.encode(key, java.nio.charset.StandardCharsets.UTF_8)
                .replace("+", "%20");
        assertThat(page.send("PUT", "/console/s3/mine/" + encoded, Map.of(), "bytes of " + key)
                        .status())
                .isEqualTo(200);

        Response link = share("bucket", "mine", "key", key, "seconds", 60);

        assertThat(link.status()).isEqualTo(200);
        String url = link.json().path("url").asText();
        assertThat(url).startsWith("http://127.0.0.1:" + flare.objects().getPort() + "/mine/");
        HttpResponse<String> opened = open(url);
        assertThat(opened.body()).isEqualTo("bytes of " + key);
        assertThat(open(url.replace("X-Amz-Expires=60", "X-Amz-Expires=61")).statusCode())
                .isEqualTo(403);
    }

    @Test
    void linkStopsWorkingWhenItExpires() throws Exception {
        page.send("PUT", "/console/s3/mine/brief", Map.of(), "brief");
        String brief = share("bucket", "mine", "key", "brief", "seconds", 1)
                .json()
                .path("url")
                .asText();
        String lasting = share("bucket", "mine", "key", "brief", "seconds", 600)
                .json()
                .path("url")
                .asText();

        Thread.sleep(2100);

        HttpResponse<String> expired = open(brief);
        assertThat(expired.statusCode()).isEqualTo(403);
        assertThat(expired.body()).contains("expired");
        assertThat(open(lasting).body()).isEqualTo("brief");
    }

    @Test
    void linkOpensTheSharedVersion() throws Exception {
        String first =
                page.send("PUT", "/console/s3/mine/report", Map.of(), "first").header("x-amz-version-id");
        page.send("PUT", "/console/s3/mine/report", Map.of(), "second");

        String old = share("bucket", "mine", "key", "report", "version", first, "seconds", 60)
                .json()
                .path("url")
                .asText();
        String newest = share("bucket", "mine", "key", "report", "seconds", 60)
                .json()
                .path("url")
                .asText();

        assertThat(open(old).body()).isEqualTo("first");
        assertThat(open(newest).body()).isEqualTo("second");
    }

    @Test
    void rejectsInvalidLinkRequests() throws IOException {
        assertThat(share("bucket", "mine", "key", "a", "seconds", 0).status()).isEqualTo(400);
        assertThat(share("bucket", "mine", "key", "a", "seconds", 7 * 86_400 + 1)
                        .status())
                .isEqualTo(400);
        assertThat(share("bucket", "mine", "seconds", 60).status()).isEqualTo(400);
        assertThat(share("bucket", "No Bucket", "key", "a", "seconds", 60).status())
                .isEqualTo(400);
        assertThat(share("bucket", "mine", "key", "a", "version", "x", "seconds", 60)
                        .status())
                .isEqualTo(400);
        assertThat(page.get("/console/share").status()).isEqualTo(405);
        assertThat(new Browser()
                        .page(flare.admin(), "")
                        .send("POST", "/console/share", Map.of(), "{}")
                        .status())
                .isEqualTo(401);
    }

    /** Ignoring the field would share the current version instead of the requested one. */
    @Test
    void rejectsMisspelledField() throws Exception {
        String body = "{\"bucket\": \"mine\", \"key\": \"a\", \"versionId\": \"null\", \"seconds\": 60}";
        assertThat(page.send("POST", "/console/share", Map.of(), body).status()).isEqualTo(400);
    }

    @Test
    void linkHasNoMorePermissionsThanItsCreator() throws Exception {
        page.send(
                "PUT",
                "/console/admin/users/stranger",
                Map.of("Content-Type", "application/json"),
                "{\"accessKey\": \"stranger-key\", \"secretKey\": \"stranger secret\"}");
        page.send("PUT", "/console/s3/mine/secret", Map.of(), "secret");
        Page stranger = new Browser().page(flare.admin(), "stranger-key");
        stranger.login("stranger-key", "stranger secret");

        Response link = stranger.send(
                "POST", "/console/share", Map.of(), "{\"bucket\": \"mine\", \"key\": \"secret\", \"seconds\": 60}");

        assertThat(open(link.json().path("url").asText()).statusCode()).isEqualTo(403);
    }
}
