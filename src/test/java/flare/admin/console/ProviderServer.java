package flare.admin.console;

import static flare.admin.console.ConsoleServer.ROOT_KEY;
import static flare.admin.console.ConsoleServer.ROOT_SECRET;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import flare.Flare;
import flare.admin.console.Browser.Page;
import flare.admin.console.Browser.Response;
import flare.auth.oidc.MockProvider;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;

/**
 * A server with two mock providers: {@code corp} for people and {@code k8s} for workloads. A third provider,
 * {@code broken}, is down from the start. The group {@code writers} has full access to all buckets.
 */
final class ProviderServer implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();

    final MockProvider corp = new MockProvider(Clock.systemUTC());
    final MockProvider k8s = new MockProvider(Clock.systemUTC());
    final MockProvider broken = new MockProvider(Clock.systemUTC());
    final Flare flare;
    final Page root;
    final Path auditFile;

    ProviderServer(Path directory) throws IOException {
        broken.setDown(true);
        auditFile = directory.resolve("audit.log");
        flare = ConsoleServer.withKeys(
                directory,
                settings("corp", corp) + settings("broken", broken) + """
                flare.oidc.k8s { issuer = "%s", audience = flare }
                flare.http.access-log = true
                flare.http.trusted-proxies = ["127.0.0.1"]
                flare.audit.file = "%s"
                """.formatted(k8s.issuer(), auditFile));
        root = new Browser().page(flare.admin(), ROOT_KEY);
        root.login(ROOT_KEY, ROOT_SECRET);
        require(root.send("PUT", "/console/s3/photos", Map.of(), ""));
        require(root.send("PUT", "/console/s3/photos/a", Map.of(), "text"));
        admin("PUT", "groups/writers", "");
        admin("PUT", "groups/writers/policies/readwrite", "");
    }

    static String settings(String name, MockProvider provider) {
        return """
                flare.oidc.%s {
                  issuer = "%s", client-id = %s, client-secret = "%s"
                  groups = ["/staff=writers", "/gone=missing"], policy-claim = policy
                }
                """.formatted(name, provider.issuer(), MockProvider.CLIENT_ID, MockProvider.CLIENT_SECRET);
    }

    JsonNode admin(String method, String path, String body) throws IOException {
        return require(root.send(method, "/console/admin/" + path, Map.of("Content-Type", "application/json"), body))
                .json();
    }

    static Response require(Response response) {
        assertThat(response.status()).as(response.text()).isBetween(200, 204);
        return response;
    }

    static Response post(Page page, String path, Map<String, ?> json) throws IOException {
        return page.send("POST", "/console/" + path, Map.of(), JSON.writeValueAsString(json));
    }

    static Response begin(Page page, String provider) throws IOException {
        return post(page, "login/oidc", Map.of("provider", provider, "page", "https://flare.example.com/console/"));
    }

    /** Begins a login, and returns the parameters with which the provider sends the browser back. */
    Map<String, String> authorize(Page page, Map<String, ?> claims, Map<String, ?> userInfo) throws IOException {
        return corp.authorize(require(begin(page, "corp")).json().path("url").asText(), claims, userInfo);
    }

    static Response finish(Page page, Map<String, String> returned) throws IOException {
        return post(page, "login/oidc/finish", returned);
    }

    Page loginPage(Browser browser) {
        return browser.page(flare.admin(), "");
    }

    Response tryLogin(Browser browser, Map<String, ?> claims) throws IOException {
        Page page = loginPage(browser);
        return finish(page, authorize(page, claims, Map.of()));
    }

    /** Logs in, and returns the page as the console would use it afterward. */
    Page logIn(Browser browser, Map<String, ?> claims) throws IOException {
        require(tryLogin(browser, claims));
        return browser.page(
                flare.admin(), me(loginPage(browser)).path("accessKey").asText());
    }

    static JsonNode me(Page page) throws IOException {
        return require(page.get("/console/me")).json();
    }

    /** Sends a request without cookies to the S3 endpoint. */
    Response open(String url) throws IOException {
        URI uri = URI.create(url);
        return new Browser().page(uri, "").from("").get(uri.getRawPath() + "?" + uri.getRawQuery());
    }

    /** Calls AssumeRoleWithWebIdentity. An empty role is omitted. */
    Response assumeRole(String role, String token, String moreParameters) throws IOException {
        String form = "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&WebIdentityToken="
                + URLEncoder.encode(token, UTF_8)
                + (role.isEmpty() ? "" : "&RoleArn=arn:aws:iam::123456789012:role/" + role)
                + moreParameters;
        return new Browser()
                .page(flare.objects(), "")
                .from("")
                .send("POST", "/", Map.of("Content-Type", "application/x-www-form-urlencoded"), form);
    }

    @Override
    public void close() {
        flare.close();
        corp.close();
        k8s.close();
        broken.close();
    }
}
