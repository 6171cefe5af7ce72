package flare.admin.console;

import static flare.admin.console.ConsoleServer.ROOT_KEY;
import static flare.admin.console.ConsoleServer.ROOT_SECRET;
import static flare.admin.console.ProviderServer.begin;
import static flare.admin.console.ProviderServer.finish;
import static flare.admin.console.ProviderServer.me;
import static flare.admin.console.ProviderServer.post;
import static flare.admin.console.ProviderServer.require;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import com.fasterxml.jackson.databind.JsonNode;
import flare.admin.console.Browser.Page;
import flare.admin.console.Browser.Response;
import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.Signer;
import flare.auth.sigv4.WireRequest;
import flare.cli.FlareCommand;
import flare.s3.StsClient;
import flare.telemetry.audit.AuditLines;
import flare.util.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests logins and STS calls with providers' tokens on a real server. Afterward, no log may contain a secret. */
@Tag("slow")
class SingleSignOnTest {

    private static final List<String> STAFF = List.of("/staff");

    @SuppressWarnings("JdkObsolete") // The threads of the server append concurrently.
    private static final StringBuffer OUTPUT = new StringBuffer();

    private static final Logger ROOT_LOG = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private static final Logger ACCESS_LOG = (Logger) LoggerFactory.getLogger("flare.access");
    private static final Level ACCESS_LEVEL = ACCESS_LOG.getLevel();
    private static final AppenderBase<ILoggingEvent> CAPTURE = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            OUTPUT.append(event.getFormattedMessage()).append(ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
    };

    private static ProviderServer server;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        CAPTURE.start();
        ROOT_LOG.addAppender(CAPTURE);
        server = new ProviderServer(directory);
        ACCESS_LOG.addAppender(CAPTURE);
        ACCESS_LOG.setLevel(Level.INFO);
    }

    @AfterAll
    static void stopAndSearchForSecrets() throws IOException {
        try {
            assertError(server.assumeRole("", server.corp.token(Map.of("aud", "other")), ""), 400, "audience");
            OUTPUT.append(require(new Browser()
                            .page(server.flare.admin(), "")
                            .from("")
                            .get("/metrics"))
                    .text());
            OUTPUT.append(server.admin("GET", "users", ""));
        } finally {
            server.close();
            ROOT_LOG.detachAppender(CAPTURE);
            ACCESS_LOG.detachAppender(CAPTURE);
            ACCESS_LOG.setLevel(ACCESS_LEVEL);
        }
        OUTPUT.append(AuditLines.read(server.auditFile));
        assertThat(OUTPUT.toString())
                .contains("Rejected a token in AssumeRoleWithWebIdentity: The token is not meant for this server")
                .doesNotContain(server.corp.secrets())
                .doesNotContain(server.k8s.secrets());
    }

    private static Map<String, Object> person(String name, List<String> groups) {
        return new HashMap<>(Map.of("sub", "id-" + name, "preferred_username", name, "groups", groups));
    }

    private static Map<String, Object> with(Map<String, Object> claims, String name, Object value) {
        claims.put(name, value);
        return claims;
    }

    private static void assertError(Response response, int status, String... texts) {
        OUTPUT.append(response.text());
        assertThat(response.text()).contains(texts);
        assertThat(response.status()).isEqualTo(status);
        assertThat(response.header("set-cookie")).isEmpty();
    }

    private static void awaitAuditLine(String fields, String values) {
        AuditLines.awaitTrue(() -> AuditLines.read(server.auditFile).stream()
                .anyMatch(line -> AuditLines.fieldValues(line, fields).equals(values)));
    }

    @Nested
    class ConsoleLogin {

        private final Browser browser = new Browser();
        private final Page page = server.loginPage(browser);

        @Test
        void uploadsDownloadsAndSharesUntilSessionsAreEnded() throws IOException {
            Page anna = server.logIn(browser, person("anna", STAFF));
            assertThat(me(anna).path("name").asText()).isEqualTo("anna@corp");
            awaitAuditLine("operation user provider subject status", "Login anna@corp corp id-anna 204");
            assertThat(me(anna).path("login").asText()).isEqualTo("oidc");
            assertThat(browser.cookies()).hasSize(1);
            assertThat(anna.get("/console/admin/users").status()).isEqualTo(403);
            assertThat(page.send("PUT", "/console/s3/photos/b", Map.of(), "").status())
                    .isEqualTo(409);

            List<String> links = new ArrayList<>();
            for (String key : List.of("plain", "ü 🎉/${x}*?\"\\\t", "*".repeat(1024))) {
                String path =
                        "/console/s3/photos/" + URLEncoder.encode(key, UTF_8).replace("+", "%20");
                require(anna.send("PUT", path, Map.of(), "content"));
                assertThat(anna.get(path).text()).isEqualTo("content");
                Response link = post(anna, "share", Map.of("bucket", "photos", "key", key, "seconds", 604_800));
                links.add(require(link).json().path("url").asText());
                assertThat(server.open(links.getLast()).text()).isEqualTo("content");
            }
            assertThat(server.open(links.get(0).replace("/plain", "/a")).status())
                    .isEqualTo(403);

            awaitAuditLine("user issuedSessionName", "anna@corp share-link");

            server.admin("PUT", "users/anna@corp/end-sessions", "");
            assertThat(anna.get("/console/me").status()).isEqualTo(401);
            assertError(server.open(links.get(0)), 400, "InvalidToken");
        }

        @Test
        void worksBehindAnHttpsProxyWithSecureCookies() throws IOException {
            Page far = page.at("flare.example.com");
            Map<String, String> https = Map.of("X-Forwarded-For", "192.0.2.1", "X-Forwarded-Proto", "https");
            Map<String, String> http = Map.of("X-Forwarded-For", "192.0.2.1", "X-Forwarded-Proto", "http");
            String address = "https://flare.example.com/flare/console/";
            String begin = new String(Json.bytes(Map.of("provider", "corp", "page", address)), UTF_8);
            assertError(far.send("POST", "/console/login/oidc", http, begin), 403, "https://");

            Response begun = require(far.send("POST", "/console/login/oidc", https, begin));
            String url = begun.json().path("url").asText();
            assertThat(url).contains("redirect_uri=" + URLEncoder.encode(address, UTF_8));
            assertThat(begun.header("set-cookie")).endsWith("; Secure");
            String returned =
                    new String(Json.bytes(server.corp.authorize(url, person("paula", STAFF), Map.of())), UTF_8);
            Response finished = require(far.send("POST", "/console/login/oidc/finish", https, returned));

            assertThat(finished.header("set-cookie").split(", ")).allMatch(cookie -> cookie.endsWith("; Secure"));
            assertThat(far.send("GET", "/console/s3/photos/a", https, "").text())
                    .isEqualTo("text");
            assertThat(far.send("GET", "/console/me", http, "").status()).isEqualTo(403);
        }

        @Test
        void belongsToTheBrowserThatBeganIt() throws IOException {
            Map<String, String> returned = server.authorize(page, person("ben", STAFF), Map.of());
            Map<String, String> pending = Map.copyOf(browser.cookies());
            Page other = server.loginPage(new Browser());

            assertError(finish(other, returned), 400, "not started in this browser");
            assertThat(begin(other, "corp").header("set-cookie"))
                    .contains("HttpOnly", "SameSite=Strict", "Max-Age=600");
            assertError(finish(other, returned), 400, "state differs");
            assertError(finish(page.from("cross-site"), returned), 403, "own page");
            Map<String, String> otherIssuer = new HashMap<>(returned);
            otherIssuer.put("iss", server.broken.issuer());
            assertError(finish(page, otherIssuer), 400, "did not return from the provider");

            require(finish(page, returned));
            browser.cookies().putAll(pending);
            assertError(finish(page, returned), 400, "already used");
        }

        @Test
        void rejectsAStolenCodeInAnotherLogin() throws IOException {
            Map<String, String> stolen =
                    server.authorize(server.loginPage(new Browser()), person("cleo", STAFF), Map.of());
            Map<String, String> own = new HashMap<>(server.authorize(page, person("mallory", STAFF), Map.of()));
            own.put("code", stolen.get("code"));

            assertError(finish(page, own), 400, "rejected the authorization code");
        }

        @Test
        void checksTheIdTokenAndTheUserInfo() throws IOException {
            Map<String, Object> wrong =
                    Map.of("nonce", "other", "azp", "other", "aud", "other", "iss", server.k8s.issuer(), "exp", 1000);
            for (Map.Entry<String, Object> claim : wrong.entrySet()) {
                assertError(
                        server.tryLogin(browser, with(person("dora", STAFF), claim.getKey(), claim.getValue())),
                        400,
                        claim.getKey());
            }
            assertError(
                    finish(page, server.authorize(page, person("dora", STAFF), Map.of("sub", "other"))),
                    400,
                    "another person");
            assertThat(server.admin("GET", "users", "").toString()).doesNotContain("dora");
        }

        @Test
        void takesFiveHundredGroupsFromTheUserInfo() throws IOException {
            List<String> groups = new ArrayList<>(IntStream.range(0, 499)
                    .mapToObj(i -> "/departments/engineering/team-" + i)
                    .toList());
            groups.add("/staff");

            Response response = finish(page, server.authorize(page, Map.of("sub", "emil"), Map.of("groups", groups)));

            assertThat(require(response).header("set-cookie")).hasSizeLessThan(400);
            assertThat(page.get("/console/s3/photos/a").text()).isEqualTo("text");
        }

        @Test
        void neverLinksToAnotherUserByName() throws IOException {
            server.admin("PUT", "users/finn@corp", "{}");
            server.admin("PUT", "users/finn@corp/attached-policies/admin", "");

            Page finn = server.logIn(browser, person("finn", STAFF));
            String name = me(finn).path("name").asText();
            assertThat(name).matches("finn-[0-9a-f]{6}@corp");
            assertThat(me(finn).path("administrator").asBoolean()).isFalse();

            Page renamed = server.logIn(browser, with(person("finn", STAFF), "preferred_username", "root"));
            assertThat(me(renamed).path("name").asText()).isEqualTo(name);
            Page unusual = server.logIn(browser, person("Zoë <O'Neil>/" + "x".repeat(100), STAFF));
            assertThat(me(unusual).path("name").asText()).matches("Zoe-O-Neil-x{48}@corp");
        }

        @Test
        void showsTheClaimsOfAPersonWithoutPermissionsAndCreatesNoUser() throws IOException {
            assertError(
                    server.tryLogin(browser, person("gus", List.of("admin", "writers"))),
                    403,
                    "The claim 'groups' has 'admin', 'writers'.",
                    "no claim 'policy'");
            assertError(server.tryLogin(browser, person("gus", List.of("/gone"))), 403, "'/gone'");
            assertThat(server.admin("GET", "users", "").toString()).doesNotContain("gus@");
        }

        @Test
        void aPolicyClaimCannotNamePoliciesThatOnlyFlareHasBuiltIn() throws IOException {
            Map<String, Object> claims = with(person("greta", List.of()), "policy", "admin,owner,own-keys");
            assertError(server.tryLogin(browser, claims), 403, "cannot name the built-in policies", "consoleAdmin");

            Page greta = server.logIn(browser, with(claims, "policy", List.of("admin", "owner", "readonly")));
            assertThat(me(greta).path("administrator").asBoolean()).isFalse();
            assertThat(greta.send("PUT", "/console/s3/gretas", Map.of(), "").status())
                    .isEqualTo(403);
            assertThat(greta.get("/console/s3/photos/a").text()).isEqualTo("text");
        }

        @Test
        void removesPermissionsAtTheNextLoginEvenIfThatLoginFails() throws IOException {
            Page hana = server.logIn(browser, with(person("hana", STAFF), "policy", "other app, consoleAdmin"));
            require(hana.get("/console/admin/users"));

            assertError(server.tryLogin(new Browser(), person("hana", List.of())), 403, "no permissions");

            assertThat(hana.get("/console/admin/users").status()).isEqualTo(403);
            assertThat(hana.get("/console/s3/photos/a").status()).isEqualTo(403);
        }

        @Test
        void rejectsAChangedCookieAndADisabledUser() throws IOException {
            Page ida = server.logIn(browser, person("ida", STAFF));
            String cookie = browser.cookies().values().iterator().next();
            String otherId = me(server.logIn(new Browser(), person("jan", STAFF)))
                    .path("accessKey")
                    .asText();
            for (String changed : List.of(
                    cookie.replaceFirst("[0-9a-f]{64}", otherId),
                    cookie.replaceFirst("\\.[0-9]+(\\.[^.]+)$", ".9999999999$1"))) {
                assertThat(ida.send("GET", "/console/me", Map.of("Cookie", changed), "")
                                .status())
                        .isEqualTo(401);
            }

            server.admin("PUT", "users/ida@corp/disable", "");
            assertThat(ida.get("/console/me").status()).isEqualTo(401);
            assertError(server.tryLogin(browser, person("ida", STAFF)), 403, "is disabled");
        }

        @Test
        void anOutageAffectsOnlyLoginsThroughThatProvider() throws IOException {
            assertThat(page.get("/console/login/oidc").text())
                    .contains("broken", "corp")
                    .doesNotContain("k8s");
            assertError(begin(page, "broken"), 503, "flare doctor");
            assertError(server.assumeRole("", server.broken.token(Map.of()), ""), 400, "IDPCommunicationError");

            Page kim = server.logIn(new Browser(), person("kim", STAFF));
            Map<String, String> returned = server.authorize(page, person("kim", STAFF), Map.of());
            server.corp.setDown(true);
            try {
                assertError(finish(page, returned), 503, "flare doctor");
                require(kim.get("/console/s3/photos/a"));
                require(page.login(ROOT_KEY, ROOT_SECRET));
                assertThat(read(new Signer(new AccessKeyId(ROOT_KEY), SecretKey.of(ROOT_SECRET), "us-east-1"), "a"))
                        .isEqualTo(200);
            } finally {
                server.corp.setDown(false);
            }
        }

        @Test
        void rejectsMalformedRequests() throws IOException {
            assertError(begin(page, "k8s"), 400, "no identity provider");
            assertError(post(page, "login/oidc", Map.of("provider", "corp")), 400, "page");
            for (String address : List.of("javascript:a/", "https://a/\r\n/", "https://a/" + "b/".repeat(300))) {
                assertError(post(page, "login/oidc", Map.of("provider", "corp", "page", address)), 400, "address");
            }
            Map<String, String> returned = server.authorize(page, person("lea", STAFF), Map.of());
            browser.cookies().replaceAll((name, pair) -> pair.replaceFirst("[^.]+$", "AAAAA"));
            assertError(finish(page, returned), 400, "not started");
        }
    }

    @Nested
    class WebIdentity {

        private void addRole(String name, String claims) throws IOException {
            server.admin("PUT", "users/" + name, "{\"noKey\": true}");
            server.admin("PUT", "users/" + name + "/attached-policies/readonly", "");
            server.admin("POST", "users/" + name + "/trust/add", "{\"provider\": \"k8s\", \"claims\": " + claims + "}");
        }

        private Map<String, Object> pod(String subject, String namespace) {
            return Map.of("sub", subject, "kubernetes.io", Map.of("namespace", namespace));
        }

        @Test
        void requiresAllClaimsOfATrustRuleAndItsProvider() throws IOException {
            addRole("backup", "{\"sub\": \"sa:db:pg-*\", \"kubernetes.io.namespace\": \"db\"}");
            String token = server.k8s.token(pod("sa:db:pg-1", "db"));

            Response response = server.assumeRole("backup", "\uFEFF" + token + "\r\n", "&RoleSessionName=nightly");
            assertThat(response.text()).contains("assumed-role/backup/nightly", ">sa:db:pg-1<");
            assertThat(read(signer(response), "a")).isEqualTo(200);

            for (String other : List.of(
                    server.k8s.token(pod("sa:db:other", "db")),
                    server.k8s.token(pod("x,sa:db:pg-1", "db")),
                    server.k8s.token(pod("sa:db:pg-1", "web")),
                    server.k8s.token(Map.of("sub", "sa:db:pg-1")),
                    server.corp.token(pod("sa:db:pg-1", "db")))) {
                assertError(server.assumeRole("backup", other, ""), 403, "AccessDenied", "matches no trust rule");
            }
            assertError(server.assumeRole("nobody", token, ""), 403, "matches no trust rule");
            assertError(server.assumeRole("", token, ""), 403, "Set RoleArn");

            server.admin("PUT", "users/backup/disable", "");
            assertError(server.assumeRole("backup", token, ""), 403, "matches no trust rule");
            assertThat(read(signer(response), "a")).isEqualTo(400);
        }

        @Test
        void rejectsATrustRuleForAProviderThatIsNotConfigured() throws IOException {
            server.admin("PUT", "users/typo", "{\"noKey\": true}");
            Response response = server.root.send(
                    "POST",
                    "/console/admin/users/typo/trust/add",
                    Map.of("Content-Type", "application/json"),
                    "{\"provider\": \"k9s\", \"claims\": {\"sub\": \"a\"}}");

            assertThat(response.status()).isEqualTo(400);
            assertThat(response.error()).contains("'k9s' is not configured", "broken, corp, k8s");
        }

        @Test
        void auditLogTracesARequestToTheSubjectOfItsToken() throws IOException {
            addRole("ci", "{\"sub\": \"job*\"}");
            Response response =
                    server.assumeRole("ci", server.k8s.token(Map.of("sub", "job-77")), "&RoleSessionName=run-77");
            String key = element(response, "AccessKeyId");
            assertThat(read(signer(response), "a")).isEqualTo(200);
            assertError(server.assumeRole("ci", server.k8s.token(Map.of("sub", "stranger")), ""), 403, "trust rule");

            awaitAuditLine("user provider subject issuedSessionName issuedAccessKey", "ci k8s job-77 run-77 " + key);
            awaitAuditLine("operation sessionName accessKey", "GetObject run-77 " + key);
            awaitAuditLine("user subject status", "- stranger 403");
        }

        @Test
        void auditLogNamesCreatedAccessKeys() throws IOException {
            Page rita = server.logIn(new Browser(), person("rita", STAFF));
            for (JsonNode issued : List.of(
                    server.admin("PUT", "users/sam", "{}"),
                    server.admin("POST", "users/sam/keys", "{}"),
                    require(post(rita, "keys", Map.of("expires", "1d"))).json())) {
                awaitAuditLine("issuedAccessKey", issued.path("accessKey").asText());
            }
        }

        @Test
        void acceptsTheLifetimeOfALongLivedTokenAsTheDuration() throws IOException {
            require(server.assumeRole("", server.corp.token(person("tom", STAFF)), "&DurationSeconds=86400"));
        }

        @Test
        void theCommandRejectsATrustRuleWithOnlyABranch() throws IOException {
            addRole("deploy", "{\"sub\": \"repo:own/x:*\"}");
            StringWriter error = new StringWriter();
            String command =
                    "user trust add deploy --provider k8s --claim ref=refs/heads/main --admin " + server.flare.admin();

            assertThat(FlareCommand.create()
                            .setErr(new PrintWriter(error, true))
                            .execute(command.split(" ", -1)))
                    .isNotZero();

            assertThat(error.toString()).contains("does not identify a workload");
            String token =
                    server.k8s.token(Map.of("sub", "repo:other/x:ref:refs/heads/main", "ref", "refs/heads/main"));
            assertError(server.assumeRole("deploy", token, ""), 403, "trust rule");
        }

        @Test
        void webIdentityCredentialsCanAssumeANarrowerRole() throws IOException {
            addRole("catalog", "{\"sub\": \"subject-1\"}");
            Response parent = server.assumeRole("catalog", server.k8s.token(Map.of()), "");

            Signer child = new StsClient(
                            server.flare.objects().getPort(),
                            element(parent, "AccessKeyId"),
                            element(parent, "SecretAccessKey"),
                            element(parent, "SessionToken"))
                    .assumeRole("Policy", StsClient.allow("s3:GetObject", "photos/a"))
                    .signer();

            assertThat(read(child, "a")).isEqualTo(200);
            assertThat(read(signer(parent), "missing")).isEqualTo(404);
            assertThat(read(child, "missing")).isEqualTo(403);
        }

        @Test
        void appliesASessionPolicy() throws IOException {
            addRole("report", "{\"sub\": \"subject-1\"}");
            String policy = "{\"Statement\": [{\"Effect\": \"Allow\", \"Action\": \"s3:*\","
                    + " \"Resource\": \"arn:aws:s3:::photos/other\"}]}";

            Response response = server.assumeRole(
                    "report", server.k8s.token(Map.of()), "&Policy=" + URLEncoder.encode(policy, UTF_8));

            assertThat(read(signer(response), "a")).isEqualTo(403);
        }

        @Test
        void givesAPersonTheirOwnUser() throws IOException {
            String token = server.corp.token(person("mia", STAFF));

            assertThat(read(signer(server.assumeRole("", token, "")), "a")).isEqualTo(200);
            assertThat(server.assumeRole("mia@corp", token, "").text()).contains("assumed-role/mia@corp/");
            assertError(server.assumeRole("mia@corp", server.corp.token(person("nils", STAFF)), ""), 403, "trust rule");
            assertError(server.assumeRole("", server.corp.token(person("nils", List.of())), ""), 403, "no permissions");
        }

        @Test
        void aTokenThatOmitsClaimsDoesNotChangeTheUser() throws IOException {
            Map<String, Object> full = with(person("olga", STAFF), "policy", "readonly");
            Page olga = server.logIn(new Browser(), with(full, "email", "olga@example.com"));
            JsonNode before = server.admin("GET", "users/olga@corp", "");
            assertThat(before.toString()).contains("writers", "readonly", "olga@example.com");

            String withoutGroups = server.corp.token(Map.of("sub", "id-olga", "policy", "readonly"));
            String withoutPolicy = server.corp.token(Map.of("sub", "id-olga", "groups", STAFF));
            for (String role : List.of("", "olga@corp")) {
                assertError(server.assumeRole(role, withoutGroups, ""), 403, "lacks the claim", "groups");
                assertError(server.assumeRole(role, withoutPolicy, ""), 403, "lacks the claim", "policy");
            }
            String withoutProfile = server.corp.token(Map.of("sub", "id-olga", "groups", STAFF, "policy", "readonly"));
            require(server.assumeRole("", withoutProfile, ""));
            assertThat(server.admin("GET", "users/olga@corp", "")).isEqualTo(before);

            String withdrawn = server.corp.token(Map.of("sub", "id-olga", "groups", List.of(), "policy", ""));
            assertError(server.assumeRole("", withdrawn, ""), 403, "no permissions");
            assertThat(olga.get("/console/s3/photos/a").status()).isEqualTo(403);
        }

        @Test
        void permissionsFromAnAdministratorNeedNoClaim() throws IOException {
            String token = server.corp.token(person("paul", STAFF));
            require(server.assumeRole("", token, ""));
            server.admin("PUT", "users/paul@corp/attached-policies/readonly", "");

            require(server.assumeRole("", token, ""));
        }

        @Test
        void returnsTheErrorCodesOfSts() throws IOException {
            String token = server.k8s.token(Map.of());

            assertError(server.assumeRole("any", token + "A", ""), 400, "InvalidIdentityToken");
            assertError(
                    server.assumeRole("any", server.k8s.token(Map.of("exp", 1000)), ""), 400, "ExpiredTokenException");
            assertError(server.assumeRole("", token, "&RoleArn=" + token), 400, "ValidationError", "role/NAME");
            assertError(server.assumeRole("any", "", ""), 400, "WebIdentityToken is required");
            URI endpoint = server.flare.objects();
            assertError(
                    server.open(endpoint.resolve("/?Action=AssumeRoleWithWebIdentity&WebIdentityToken=" + token)
                            .toString()),
                    403,
                    "AccessDenied");
        }

        private Signer signer(Response response) {
            return new Signer(
                            new AccessKeyId(element(response, "AccessKeyId")),
                            SecretKey.of(element(response, "SecretAccessKey")),
                            "us-east-1")
                    .withSessionToken(element(response, "SessionToken"));
        }

        private String element(Response response, String name) {
            Matcher found = Pattern.compile("<" + name + ">([^<]*)<").matcher(response.text());
            assertThat(found.find()).as(response.text()).isTrue();
            return found.group(1);
        }
    }

    /** Returns the status of a signed GET for an object in the bucket photos. */
    private static int read(Signer signer, String key) throws IOException {
        URI endpoint = server.flare.objects();
        String path = "/photos/" + key;
        WireRequest request = new WireRequest("GET", path, "", Map.of("host", List.of(endpoint.getRawAuthority())));
        String query =
                signer.presign(request, Instant.now(), Duration.ofMinutes(5)).rawQuery();
        return server.open(endpoint.resolve(path) + "?" + query).status();
    }
}
