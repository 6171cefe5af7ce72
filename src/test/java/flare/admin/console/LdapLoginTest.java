package flare.admin.console;

import static flare.admin.console.ConsoleServer.ROOT_KEY;
import static flare.admin.console.ConsoleServer.ROOT_SECRET;
import static flare.admin.console.ProviderServer.post;
import static flare.admin.console.ProviderServer.require;
import static flare.auth.ldap.TestDirectory.groupDn;
import static flare.auth.ldap.TestDirectory.password;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import com.fasterxml.jackson.databind.JsonNode;
import flare.Flare;
import flare.admin.console.Browser.Page;
import flare.admin.console.Browser.Response;
import flare.auth.ldap.TestDirectory;
import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.Signer;
import flare.auth.sigv4.WireRequest;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests logins through a directory on a real server. Afterward, no log may contain a password. */
@Tag("slow")
class LdapLoginTest {

    private static final Queue<String> OUTPUT = new ConcurrentLinkedQueue<>();
    private static final Logger ROOT_LOG = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private static final Logger ACCESS_LOG = (Logger) LoggerFactory.getLogger("flare.access");
    private static final Level ACCESS_LEVEL = ACCESS_LOG.getLevel();
    private static final AppenderBase<ILoggingEvent> CAPTURE = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            OUTPUT.add(event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
    };

    private static TestDirectory ldap;
    private static Flare flare;
    private static Page root;
    private static Path auditFile;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        CAPTURE.start();
        ROOT_LOG.addAppender(CAPTURE);
        ldap = new TestDirectory();
        auditFile = directory.resolve("audit.log");
        flare = ConsoleServer.withKeys(directory, ldap.settings() + """
                flare.ldap.sync-interval = 300ms
                flare.http.access-log = true
                flare.audit.file = "%s"
                """.formatted(auditFile));
        ACCESS_LOG.addAppender(CAPTURE);
        ACCESS_LOG.setLevel(Level.INFO);
        root = new Browser().page(flare.admin(), ROOT_KEY);
        root.login(ROOT_KEY, ROOT_SECRET);
        require(root.send("PUT", "/console/s3/homes", Map.of(), ""));
        require(admin("PUT", "policies/home", """
                {"Version": "2012-10-17", "Statement": [
                  {"Effect": "Allow", "Action": "s3:*", "Resource": "arn:aws:s3:::homes/${ldap:username}/*"},
                  {"Effect": "Deny", "Action": "s3:*", "Resource": "*",
                   "Condition": {"ForAnyValue:StringEquals": {"ldap:groups": "%s"}}}]}
                """.formatted(groupDn("Banned"))));
        ldap.addPerson("first", "Staff");
        require(link("staff", groupDn("staff")));
        require(admin("PUT", "groups/staff/policies/home", ""));
    }

    @AfterAll
    static void stopAndSearchForPasswords() throws IOException {
        try {
            require(assumeRole("first", password("first"), true));
            assumeRole(password("first"), "swapped-Pa55", true);
        } finally {
            flare.close();
            ldap.close();
            ROOT_LOG.detachAppender(CAPTURE);
            ACCESS_LOG.detachAppender(CAPTURE);
            ACCESS_LOG.setLevel(ACCESS_LEVEL);
        }
        assertThat(OUTPUT + Files.readString(auditFile))
                .contains("LDAPPassword=-", "An LDAP login failed", "uid=first,ou=People,dc=example")
                .doesNotContain("Pa55");
    }

    @Test
    void consoleLoginCreatesKeysThatEndWithTheAccount() throws Exception {
        ldap.addPerson("anna", "Staff");
        Browser browser = new Browser();
        require(logIn(browser, "anna", password("anna")));
        JsonNode me = ProviderServer.me(browser.page(flare.admin(), ""));
        assertThat(me.path("login").asText()).isEqualTo("ldap");
        Page page = browser.page(flare.admin(), me.path("accessKey").asText());
        JsonNode key = require(page.send("POST", "/console/keys", Map.of("Content-Type", "application/json"), "{}"))
                .json();
        Signer signer =
                signer(key.path("accessKey").asText(), key.path("secretKey").asText());
        assertThat(key.path("expires").isTextual()).isFalse();
        assertThat(write(signer, "anna/a")).isEqualTo(200);
        assertThat(write(signer, "bob/a")).isEqualTo(403);

        ldap.server.delete(TestDirectory.dn("anna"));

        await().atMost(Duration.ofMinutes(1)).until(() -> write(signer, "anna/a") == 403);
        assertThat(page.get("/console/me").status()).isEqualTo(401);
        assertThat(admin("GET", "users/anna", "").json().path("suspension").asText())
                .contains("no longer finds");
    }

    @Test
    void sessionFollowsGroupsAndLinks() throws Exception {
        ldap.addPerson("bob", "Staff", "Writers");
        Response response = require(assumeRole("bob", password("bob"), false));
        Signer session = signer(element(response, "AccessKeyId"), element(response, "SecretAccessKey"))
                .withSessionToken(element(response, "SessionToken"));
        assertThat(write(session, "shared")).isEqualTo(403);

        require(link("writers", groupDn("Writers")));
        require(admin("PUT", "groups/writers/policies/readwrite", ""));
        assertThat(write(session, "shared")).isEqualTo(200);
        assertThat(admin("DELETE", "groups/writers/members/bob", "").error()).contains("through the directory");
        assertThat(admin("DELETE", "groups/writers", "").error()).contains("flare group unlink writers");
        assertThat(link("writers", groupDn("Staff")).error()).contains("is linked to");

        require(admin("DELETE", "groups/writers/ldap", ""));
        assertThat(write(session, "shared")).isEqualTo(403);
        assertThat(write(session, "bob/a")).isEqualTo(200);
        ldap.join("bob", "Banned");
        await().atMost(Duration.ofMinutes(1)).until(() -> write(session, "bob/a") == 403);
    }

    @Test
    void consoleAndStsShareOneAnswerAndOneLimit() throws Exception {
        ldap.addPerson("carl", "Staff");
        Response unknown = logIn(new Browser(), "nobody", "wrong-Pa55");
        for (int guess = 0; guess < 4; guess++) {
            Response wrong = logIn(new Browser(), "carl", "wrong-Pa55");
            assertThat(wrong.status()).isEqualTo(401);
            assertThat(wrong.text()).isEqualTo(unknown.text());
        }
        assertThat(assumeRole("carl", password("carl").strip(), false).text())
                .contains("AccessDenied", unknown.error());

        assertThat(assumeRole("carl", password("carl"), false).status()).isEqualTo(429);
        assertThat(logIn(new Browser(), "carl", password("carl")).header("retry-after"))
                .isNotEmpty();
    }

    @Test
    void testShowsTheStepThatFails() throws Exception {
        ldap.addPerson("dora", "Guests");

        assertThat(admin("GET", "ldap/test?user=first", "").text())
                .contains("group staff: home")
                .doesNotContain("false");
        assertThat(lastStep("dora")).contains("policies", "false", "--ldap-dn");
        assertThat(lastStep("nobody")).contains("search", "false", "flare.ldap.user-filter");
        assertThat(link("typo", groupDn("Staf")).error()).contains("has no entry");
        assertThat(link("typo", "Staff").error()).contains("is not a distinguished name");
        assertThat(admin("GET", "doctor", "").text()).contains("certificate verified");
    }

    private static String lastStep(String name) throws IOException {
        JsonNode steps = admin("GET", "ldap/test?user=" + name, "").json().path("steps");
        return steps.get(steps.size() - 1).toString();
    }

    private static Response admin(String method, String path, String body) throws IOException {
        return root.send(method, "/console/admin/" + path, Map.of("Content-Type", "application/json"), body);
    }

    private static Response link(String group, String dn) throws IOException {
        return admin("PUT", "groups/" + group + "/ldap?dn=" + URLEncoder.encode(dn, UTF_8), "");
    }

    private static Response logIn(Browser browser, String name, String password) throws IOException {
        return post(browser.page(flare.admin(), ""), "login/ldap", Map.of("username", name, "password", password));
    }

    private static Response assumeRole(String name, String password, boolean inQuery) throws IOException {
        String form = "Action=AssumeRoleWithLDAPIdentity&Version=2011-06-15&LDAPUsername="
                + URLEncoder.encode(name, UTF_8) + "&LDAPPassword=" + URLEncoder.encode(password, UTF_8);
        return s3().send(
                        "POST",
                        inQuery ? "/?" + form : "/",
                        Map.of("Content-Type", "application/x-www-form-urlencoded"),
                        inQuery ? "" : form);
    }

    private static Page s3() {
        return new Browser().page(flare.objects(), "").from("");
    }

    private static Signer signer(String accessKey, String secretKey) {
        return new Signer(new AccessKeyId(accessKey), SecretKey.of(secretKey), "us-east-1");
    }

    private static String element(Response response, String name) {
        return response.text().replaceFirst("(?s).*<" + name + ">([^<]*)<.*", "$1");
    }

    private static int write(Signer signer, String key) throws IOException {
        String path = "/homes/" + key;
        WireRequest request = new WireRequest(
                "PUT", path, "", Map.of("host", List.of(flare.objects().getRawAuthority())));
        String query =
                signer.presign(request, Instant.now(), Duration.ofMinutes(5)).rawQuery();
        return s3().send("PUT", path + "?" + query, Map.of(), "text").status();
    }
}
