package flare.admin.console;

import static flare.admin.console.ConsoleServer.ROOT_KEY;
import static flare.admin.console.ConsoleServer.ROOT_SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import flare.Flare;
import flare.admin.console.Browser.Page;
import flare.admin.console.Browser.Response;
import flare.auth.iam.LoginFailures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which users and pages can use the console of a server with credentials. */
class LoginTest {

    private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");

    @TempDir
    static Path directory;

    private static Flare flare;

    private final Browser browser = new Browser();
    private Page page;

    @BeforeAll
    static void start() {
        flare = ConsoleServer.withKeys(directory, "flare.http.trusted-proxies = [\"127.0.0.1\"]");
    }

    @AfterAll
    static void stop() {
        flare.close();
    }

    @BeforeEach
    void openPage() {
        page = browser.page(flare.admin(), ROOT_KEY);
    }

    private Page rootPage() throws IOException {
        assertThat(page.login(ROOT_KEY, ROOT_SECRET).status()).isEqualTo(204);
        return page;
    }

    /** Creates a user with an access key and, if one is given, a policy. */
    private void user(String name, String policy) throws IOException {
        Page root = new Browser().page(flare.admin(), ROOT_KEY);
        root.login(ROOT_KEY, ROOT_SECRET);
        String body = "{\"accessKey\": \"%s-key\", \"secretKey\": \"%s secret key\"}".formatted(name, name);
        assertThat(root.send("PUT", "/console/admin/users/" + name, JSON, body).status())
                .isEqualTo(200);
        if (!policy.isEmpty()) {
            assertThat(root.send("PUT", "/console/admin/users/" + name + "/policies/" + policy, JSON, "")
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void revealsNothingBeforeLogin() throws IOException {
        for (String path : new String[] {"me", "s3/", "s3/bucket/key", "admin/status"}) {
            Response response = page.get("/console/" + path);
            assertThat(response.status()).as(path).isEqualTo(401);
            assertThat(response.error()).contains("Log in");
            assertThat(response.header("Cache-Control")).isEqualTo("no-store");
        }
        assertThat(page.get("/console/").status()).isEqualTo(200);
    }

    @Test
    void storesLoginInHttpOnlyCookie() throws IOException {
        Response login = page.login(ROOT_KEY, ROOT_SECRET);

        assertThat(login.status()).isEqualTo(204);
        Response me = page.get("/console/me");
        assertThat(me.status()).isEqualTo(200);
        assertThat(me.json().path("login").asText()).isEqualTo("key");
        assertThat(me.json().path("accessKey").asText()).isEqualTo(ROOT_KEY);
        assertThat(me.json().path("administrator").asBoolean()).isTrue();
        String cluster = me.json().path("cluster").asText();
        assertThat(login.header("Set-Cookie"))
                .startsWith("flare-" + cluster.substring(0, 8) + "=")
                .contains("; Path=/console/; HttpOnly; SameSite=Strict")
                .doesNotContain("Secure", ROOT_SECRET);
        assertThat(page.get("/console/s3/").text()).contains("ListAllMyBucketsResult");
        assertThat(page.get("/console/admin/status")
                        .json()
                        .path("cluster")
                        .path("id")
                        .asText())
                .isEqualTo(cluster);
    }

    /** Browsers send the cookie to every port of a host, so a page stored as an object can make these requests. */
    @Test
    void neverReturnsTheLoginCookieInAnError() throws IOException {
        rootPage();
        String token = String.join("", browser.cookies().values()).split("=", 2)[1];
        String tokenBytes = HexFormat.ofDelimiter(" ").formatHex(token.getBytes(StandardCharsets.UTF_8));
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
        String target = "/console/x?X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=" + ROOT_KEY + "%2F"
                + now.substring(0, 8) + "%2Fus-east-1%2Fs3%2Faws4_request&X-Amz-Date=" + now
                + "&X-Amz-Expires=600&X-Amz-SignedHeaders=cookie%3Bhost&X-Amz-Signature=0";

        assertThat(browser.page(flare.objects(), "").get(target).text())
                .contains("SignatureDoesNotMatch")
                .doesNotContain(token, tokenBytes);
        Map<String, String> bearer = Map.of("Authorization", "Bearer " + token);
        for (String path : new String[] {target, target.replace("/x", "/s3/none/x"), "/admin/none", "/admin/%zz"}) {
            Response error = page.send("GET", path, bearer, "");
            assertThat(error.status()).as(path).isGreaterThanOrEqualTo(400);
            assertThat(error.text()).as(path).doesNotContain(token, tokenBytes);
        }
    }

    @Test
    void logsOut() throws IOException {
        rootPage();

        assertThat(page.send("DELETE", "/console/login", Map.of(), "").status()).isEqualTo(204);

        assertThat(browser.cookies()).isEmpty();
        assertThat(page.get("/console/me").status()).isEqualTo(401);
    }

    @Test
    void rejectsWrongCredentialsAndThenLocksOut() throws IOException {
        user("patient", "");
        for (int i = 0; i < LoginFailures.FREE_ATTEMPTS; i++) {
            Response rejected = page.login("patient-key", "another secret");
            assertThat(rejected.status()).isEqualTo(401);
            assertThat(rejected.error()).isEqualTo("The access key or the secret key is incorrect");
        }

        Response waiting = page.login("patient-key", "patient secret key");

        assertThat(waiting.status()).isEqualTo(429);
        assertThat(Integer.parseInt(waiting.header("Retry-After"))).isBetween(1, 6);
        assertThat(page.login("no such key", "another secret").status()).isEqualTo(401);
        assertThat(page.login(ROOT_KEY, ROOT_SECRET).status()).isEqualTo(204);
    }

    @Test
    void explainsThatTemporaryCredentialsCannotLogIn() throws IOException {
        Response rejected = page.login("FTMP6KSSGLFSXUSKRA7P", "another secret");

        assertThat(rejected.status()).isEqualTo(401);
        assertThat(rejected.error()).contains("does not accept temporary credentials");
    }

    /** A counted attempt would stay in memory with its key, and would lead to status 429. */
    @Test
    void doesNotCountAttemptsWithAMalformedAccessKey() throws IOException {
        for (String key : new String[] {"k".repeat(65_000) + "€", "k".repeat(129), "€"}) {
            for (int i = 0; i <= LoginFailures.FREE_ATTEMPTS; i++) {
                Response rejected = page.login(key, "another secret");
                assertThat(rejected.status()).isEqualTo(401);
                assertThat(rejected.error()).isEqualTo("The access key or the secret key is incorrect");
            }
        }
    }

    /** Each label value is a time series that stays in memory. */
    @Test
    void createsNoMetricLabelsFromUnauthenticatedInput() throws IOException {
        String word = "made-up";
        Page s3 = browser.page(flare.objects(), "").at(word + ".example");
        for (String target : new String[] {
            "/" + word, "/" + word + "/" + word + "?" + word, "/a?AWSAccessKeyId=" + word + "&Signature=a&Expires=1"
        }) {
            assertThat(s3.get(target).status()).isGreaterThanOrEqualTo(400);
            assertThat(page.get(target).status()).isGreaterThanOrEqualTo(400);
            assertThat(page.get("/console" + target).status()).isGreaterThanOrEqualTo(400);
        }
        assertThat(page.login(word, word).status()).isEqualTo(401);

        assertThat(page.get("/metrics").text())
                .contains("flare_requests_total{")
                .doesNotContain(word);
    }

    @Test
    void rejectsMalformedLogin() throws IOException {
        assertThat(page.send("POST", "/console/login", JSON, "{").status()).isEqualTo(400);
        assertThat(page.send("POST", "/console/login", JSON, "{}").status()).isEqualTo(400);
        assertThat(page.get("/console/login").status()).isEqualTo(405);
        assertThat(page.get("/console/login").header("allow")).isEqualTo("POST, DELETE");
        assertThat(page.send("POST", "/console/login", JSON, "x".repeat(70_000)).status())
                .isEqualTo(400);
    }

    /** A page on another port counts as the same site, so the browser sends the cookie. */
    @Test
    void rejectsPagesFromAnotherPort() throws IOException {
        rootPage();
        page.send("PUT", "/console/s3/mine", Map.of(), "");
        Page other = page.from("same-site");
        Map<String, String> form = Map.of(
                "Content-Type",
                "text/plain",
                "Origin",
                "http://" + flare.objects().getRawAuthority());

        assertThat(other.send("POST", "/console/s3/mine", form, "key=x").status())
                .isEqualTo(403);
        assertThat(other.send("PUT", "/console/s3/mine/x", form, "x").status()).isEqualTo(403);
        assertThat(other.send("POST", "/console/login", form, "{}").status()).isEqualTo(403);
        assertThat(other.get("/console/s3/mine").status()).isEqualTo(403);
        assertThat(other.get("/console/me").error()).contains("only from the console's own page");
        assertThat(page.from("cross-site").get("/console/me").status()).isEqualTo(403);
        assertThat(page.from("none").get("/console/s3/mine/x").status()).isEqualTo(403);
        assertThat(page.get("/console/s3/mine").text())
                .contains("<ListBucketResult")
                .doesNotContain("<Key>");
    }

    @Test
    void fallsBackToOriginHeader() throws IOException {
        rootPage();
        Page old = page.from("");
        String own = "http://" + flare.admin().getRawAuthority();
        Map<String, String> headers = Map.of("Origin", own, "X-Flare-Console", ROOT_KEY);

        assertThat(old.send("PUT", "/console/s3/of-old-browsers", headers, "").status())
                .isEqualTo(200);
        assertThat(old.send("GET", "/console/me", Map.of("Origin", own), "").status())
                .isEqualTo(200);
        for (String origin :
                new String[] {"http://" + flare.objects().getRawAuthority(), "https" + own.substring(4), "null"}) {
            assertThat(old.send("GET", "/console/me", Map.of("Origin", origin), "")
                            .status())
                    .as(origin)
                    .isEqualTo(403);
        }
        assertThat(old.get("/console/me").status()).isEqualTo(403);
    }

    @Test
    void requiresConsoleHeaderForChanges() throws IOException {
        user("other", "readwrite");
        rootPage();
        Response unsaid =
                page.from("same-site").send("PUT", "/console/s3/unsaid", Map.of("Sec-Fetch-Site", "same-origin"), "");
        assertThat(unsaid.status()).isEqualTo(403);
        assertThat(unsaid.error()).contains("X-Flare-Console");

        browser.page(flare.admin(), "other-key").login("other-key", "other secret key");

        Response stale = page.send("PUT", "/console/s3/of-nobody", Map.of(), "");
        assertThat(stale.status()).isEqualTo(409);
        assertThat(stale.error()).contains("Another user has logged in");
        assertThat(page.send("DELETE", "/console/login", Map.of(), "").status()).isEqualTo(409);
        assertThat(page.get("/console/me").json().path("accessKey").asText()).isEqualTo("other-key");
    }

    @Test
    void rejectsRemotePlainHttp() throws IOException {
        rootPage();
        Response far = page.at("flare.example.com:8001").get("/console/me");

        assertThat(far.status()).isEqualTo(403);
        assertThat(far.error()).contains("https://", "flare.http.trusted-proxies");
        assertThat(page.at("flare.example.com:8001")
                        .login(ROOT_KEY, ROOT_SECRET)
                        .status())
                .isEqualTo(403);
        assertThat(page.at("localhost:4711").get("/console/me").status()).isEqualTo(200);
    }

    @Test
    void acceptsHttpsReportedByTrustedProxy() throws IOException {
        Page far = page.at("flare.example.com");
        String body = "{\"accessKey\": \"" + ROOT_KEY + "\", \"secretKey\": \"" + ROOT_SECRET + "\"}";
        Map<String, String> https = Map.of("X-Forwarded-For", "192.0.2.1", "X-Forwarded-Proto", "https");
        Map<String, String> http = Map.of("X-Forwarded-For", "192.0.2.1", "X-Forwarded-Proto", "http");

        assertThat(far.send("POST", "/console/login", http, body).status()).isEqualTo(403);
        Response login = far.send("POST", "/console/login", https, body);

        assertThat(login.status()).isEqualTo(204);
        assertThat(login.header("Set-Cookie")).contains("; Secure");
        assertThat(far.send("GET", "/console/me", https, "").status()).isEqualTo(200);
        assertThat(far.send("GET", "/console/me", http, "").status()).isEqualTo(403);
    }

    @Test
    void endsLoginWhenKeyIsDeletedDisabledOrChanged() throws IOException {
        user("leaver", "readwrite");
        Page leaver = new Browser().page(flare.admin(), "leaver-key");
        assertThat(leaver.login("leaver-key", "leaver secret key").status()).isEqualTo(204);
        assertThat(leaver.get("/console/me").status()).isEqualTo(200);
        rootPage();

        page.send("PUT", "/console/admin/users/leaver/disable", Map.of(), "");
        assertThat(leaver.get("/console/me").status()).isEqualTo(401);
        assertThat(leaver.login("leaver-key", "leaver secret key").error()).contains("User leaver is disabled");
        page.send("PUT", "/console/admin/users/leaver/enable", Map.of(), "");
        assertThat(leaver.get("/console/me").status()).isEqualTo(401);
        assertThat(leaver.login("leaver-key", "leaver secret key").status()).isEqualTo(204);

        page.send("DELETE", "/console/admin/users/leaver/keys/leaver-key", Map.of(), "");
        assertThat(leaver.get("/console/me").status()).isEqualTo(401);

        String pair = "{\"accessKey\": \"leaver-key\", \"secretKey\": \"quite another one\"}";
        assertThat(page.send("POST", "/console/admin/users/leaver/keys", JSON, pair)
                        .status())
                .isEqualTo(200);
        assertThat(leaver.get("/console/me").status()).isEqualTo(401);
    }

    @Test
    void appliesTheUsersS3Permissions() throws IOException {
        user("reader", "readonly");
        rootPage();
        page.send("PUT", "/console/s3/shared", Map.of(), "");
        page.send("PUT", "/console/s3/shared/a.txt", Map.of(), "text");
        Page reader = new Browser().page(flare.admin(), "reader-key");
        reader.login("reader-key", "reader secret key");

        assertThat(reader.get("/console/s3/shared/a.txt").text()).isEqualTo("text");
        Response rejected = reader.send("PUT", "/console/s3/shared/b.txt", Map.of(), "text");
        assertThat(rejected.status()).isEqualTo(403);
        assertThat(rejected.text()).contains("<Code>AccessDenied</Code>");
        assertThat(reader.get("/console/me").json().path("administrator").asBoolean())
                .isFalse();
        assertThat(reader.get("/console/admin/status").error()).contains("flare:Administer");
        assertThat(reader.get("/console/admin/users").status()).isEqualTo(403);
    }

    @Test
    void requiresExplicitAdministerPermission() throws IOException {
        user("almighty", "readwrite");
        user("keeper", "admin");
        Page almighty = new Browser().page(flare.admin(), "almighty-key");
        almighty.login("almighty-key", "almighty secret key");
        Page keeper = new Browser().page(flare.admin(), "keeper-key");
        keeper.login("keeper-key", "keeper secret key");

        assertThat(almighty.get("/console/admin/nodes").status()).isEqualTo(403);
        assertThat(keeper.get("/console/admin/nodes").status()).isEqualTo(200);
        assertThat(keeper.get("/console/me").json().path("administrator").asBoolean())
                .isTrue();
        assertThat(keeper.get("/console/me").json().path("name").asText()).isEqualTo("keeper");
    }
}
