package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import flare.model.BucketName;
import java.io.IOException;
import java.time.Clock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a server without credentials serves only the programs of its own machine. */
class OpenServerTest {

    private static final String CORS = """
            <CORSConfiguration><CORSRule>
              <AllowedOrigin>https://app.example</AllowedOrigin><AllowedMethod>GET</AllowedMethod><AllowedMethod>PUT</AllowedMethod>
            </CORSRule></CORSConfiguration>""";

    private static TestPort port;

    @BeforeAll
    static void start() throws IOException {
        port = new TestPort(EndpointAccess.open(Clock.systemUTC()), "flare.s3.domain = s3.example");
        assertThat(port.send("PUT", "/object/kept", "original").statusCode()).isEqualTo(200);
        port.send("PUT", "/shared", "");
        port.operator
                .putConfig(new BucketName("shared"), "cors", SignedClient.bytes(CORS))
                .toCompletableFuture()
                .join();
    }

    @AfterAll
    static void stop() {
        port.close();
    }

    private static RawClient.Response send(String request, String... fields) throws IOException {
        return port.send(RawClient.head(request, fields));
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://pages.example", "http://localhost:3000", "null"})
    void aPageCannotPostAForm(String origin) throws IOException {
        String form = FormUploadTest.form("key", "kept");
        var response = port.send("POST", "/object", form, "Content-Type", FormUploadTest.FORM_TYPE, "Origin", origin);
        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(response.body()).contains("CORS", "FLARE_ROOT_ACCESS_KEY");
        assertThat(port.get("/object/kept").body()).isEqualTo("original");
    }

    @ParameterizedTest
    @CsvSource({
        "PUT /shared/new, https://app.example, 200",
        "GET /shared, https://app.example, 200",
        "DELETE /shared/new, https://app.example, 403",
        "PUT /shared/new, https://pages.example, 403",
        "GET /object/kept, https://app.example, 403",
        "GET /, https://app.example, 403"
    })
    void aPageMayDoWhatTheCorsRulesAllow(String request, String origin, int status) throws IOException {
        assertThat(send(request, "Origin: " + origin, "Content-Length: 0").status())
                .isEqualTo(status);
    }

    @Test
    void aPageCannotCopyFromAnotherBucket() throws IOException {
        String origin = "Origin: https://app.example";
        assertThat(send("PUT /shared/copy", origin, "x-amz-copy-source: /object/kept", "Content-Length: 0")
                        .status())
                .isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({
        "/object/kept, cross-site, script, https://pages.example/, 403",
        "/object/kept, cross-site, iframe, '', 403",
        "/object/kept, cross-site, image, http://localhost.example/, 403",
        "/object/kept, cross-site, image, http://localhost:3000/, 200",
        "/object/kept, cross-site, document, https://pages.example/, 200",
        "/object/kept, none, document, '', 200",
        "/shared, cross-site, image, https://app.example/page, 200"
    })
    void otherSitesCanLinkToObjectsButNotEmbedThem(
            String path, String site, String destination, String referer, int status) throws IOException {
        assertThat(send(
                                "GET " + path,
                                "Sec-Fetch-Site: " + site,
                                "Sec-Fetch-Dest: " + destination,
                                "Referer: " + referer)
                        .status())
                .isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "pages.example:8000, 403",
        "localhost.example, 403",
        "127.0.0.1.example, 403",
        "localhost:8000, 200",
        "s3.localhost, 200",
        "'[::1]:8000', 200",
        "flare:8000, 200",
        "host.docker.internal:8000, 200",
        "s3.example, 200"
    })
    void rejectsHostNamesThatAWebSiteCouldOwn(String host, int status) throws IOException {
        assertThat(port.send("GET /object/kept HTTP/1.1\r\nHost: " + host + "\r\n\r\n")
                        .status())
                .isEqualTo(status);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1\r\nX-Forwarded-For: 203.0.113.9",
                "HTTP/1.1\r\nForwarded: for=203.0.113.9",
                "HTTP/1.1\r\nVia: 1.1 proxy",
                "HTTP/1.0"
            })
    void rejectsAProxyThatIsNotListed(String sign) throws IOException {
        String request = "GET /object " + sign + "\r\nHost: 127.0.0.1\r\n\r\n";
        assertThat(port.send(request).body()).contains("AccessDenied", "flare.http.trusted-proxies");
        try (TestPort trusting =
                new TestPort(EndpointAccess.open(Clock.systemUTC()), "flare.http.trusted-proxies = [\"127.0.0.1\"]")) {
            assertThat(trusting.send(request).status()).isEqualTo(200);
        }
    }
}
