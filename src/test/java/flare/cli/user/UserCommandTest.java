package flare.cli.user;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import flare.cli.FlareCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class UserCommandTest {

    private static final String ISSUED =
            "{\"user\":\"anna\",\"id\":\"abc\",\"accessKey\":\"AK\",\"secretKey\":\"the-secret\"}";
    private static final String USER = """
            {"name":"anna","id":"abc","displayName":"Anna","email":null,"enabled":false,"created":"2026-01-02T03:04:05Z",\
            "keys":[{"accessKey":"AK","enabled":false,"created":"2026-01-02T03:04:05Z"}],"policies":["readwrite"],\
            "attachedPolicies":[],"groups":[],"trust":[]}""";

    private final List<String> requests = new ArrayList<>();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private HttpServer server;
    private int status = 200;
    private String response = USER;
    /** Responses that are each sent once, before the default response is used. */
    private final Queue<String> responses = new ConcurrentLinkedQueue<>();

    @TempDir
    Path directory;

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String sent = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI()
                    + (sent.isEmpty() ? "" : " " + exchange.getRequestHeaders().getFirst("Content-Type") + " " + sent));
            String next = responses.poll();
            byte[] body = (next == null ? response : next).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private int run(String... words) {
        List<String> line = new ArrayList<>(List.of(words));
        line.add("--admin");
        line.add("http://127.0.0.1:" + server.getAddress().getPort());
        return FlareCommand.create()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(line.toArray(String[]::new));
    }

    @Test
    void createsNoUserIfAPolicyNameIsMisspelled() {
        response = "{\"policies\":[{\"name\":\"photos\"}]}";
        assertThat(run("user", "add", "carl", "--policy", "readwirte")).isEqualTo(2);
        assertThat(err.toString()).contains("Unknown policy 'readwirte'", "readwrite", "Named policies: photos.");
        assertThat(requests).containsExactly("GET /admin/policies");
    }

    @Test
    void addsAUserAndPrintsBothKeys() {
        response = ISSUED;
        assertThat(run("user", "add", "anna", "--display-name", "Anna", "--policy", "readwrite"))
                .isZero();
        assertThat(requests)
                .containsExactly(
                        "PUT /admin/users/anna application/json {\"id\":null,\"displayName\":\"Anna\",\"email\":null,"
                                + "\"accessKey\":null,\"secretKey\":null}",
                        "PUT /admin/users/anna/policies/readwrite");
        assertThat(out.toString()).contains("access key    AK", "secret key    the-secret", "not be shown again");
    }

    @Test
    void importsCredentialsWithSecretFromFile() throws IOException {
        response = ISSUED;
        Path file = Files.writeString(directory.resolve("secret"), "the-secret\n");
        assertThat(run("user", "add", "anna", "--access-key", "AK", "--secret-key-file", file.toString(), "--json"))
                .isZero();
        assertThat(requests.get(0)).endsWith("\"accessKey\":\"AK\",\"secretKey\":\"the-secret\"}");
        assertThat(out.toString()).contains("\"secretKey\" : \"the-secret\"");
    }

    @Test
    void rejectsIncompleteCredentialsWithoutContactingServer() {
        assertThat(run("user", "add", "anna", "--access-key", "AK")).isEqualTo(2);
        assertThat(err.toString()).contains("--access-key AK requires a secret key. Add --secret-key-file FILE");
        assertThat(run("user", "key", "add", "anna", "--secret-key", "the-secret"))
                .isEqualTo(2);
        assertThat(err.toString()).contains("requires --access-key").doesNotContain("the-secret");
        assertThat(run("user", "add", "a", "--access-key", "AK", "--secret-key-file", "/nonesuch"))
                .isEqualTo(2);
        assertThat(err.toString()).contains("Cannot read --secret-key-file /nonesuch", "No such file or directory");
        assertThat(requests).isEmpty();
    }

    @Test
    void showsUsers() {
        assertThat(run("user", "show", "anna")).isZero();
        assertThat(out.toString())
                .contains(
                        "anna, disabled", "display name  Anna", "policies      readwrite", "AK, created", ", disabled");
        response = "{\"users\":[" + USER + "],\"next\":null}";
        assertThat(run("user", "list")).isZero();
        assertThat(out.toString()).contains("anna  no       1     readwrite");
    }

    @Test
    void printsAllPagesAsOneJsonDocument() throws IOException {
        responses.add("{\"users\":[" + USER + "],\"next\":\"anna\"}");
        response = "{\"users\":[" + USER.replace("anna", "bob") + "],\"next\":null}";
        assertThat(run("user", "list", "--json")).isZero();
        assertThat(requests).containsExactly("GET /admin/users", "GET /admin/users?after=anna");
        JsonNode document = new ObjectMapper()
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .readTree(out.toString());
        assertThat(document.path("users")
                        .valueStream()
                        .map(user -> user.path("name").asText()))
                .containsExactly("anna", "bob");
    }

    @Test
    void printsTheWarningsAboutAPolicy() {
        response = USER.replace("\"policies\"", "\"warnings\":[\"no effect\"],\"policies\"");

        assertThat(run("user", "policy", "put", "anna", "p")).isZero();
        assertThat(err.toString()).isEqualToIgnoringNewLines("flare: warning: policy p: no effect");
    }

    @Test
    void sendsAPolicyFileAsUtf8() throws IOException {
        Path file = Files.writeString(directory.resolve("policy"), "\uFEFF{\"Id\":\"é\"}", StandardCharsets.UTF_16LE);
        assertThat(run("user", "policy", "put", "anna", "p", "--file", file.toString()))
                .isZero();
        assertThat(requests).singleElement().asString().endsWith(" {\"Id\":\"é\"}");

        Files.writeString(file, "{\"Id\":\"é\"}", StandardCharsets.ISO_8859_1);
        assertThat(run("user", "policy", "put", "anna", "p", "--file", file.toString()))
                .isNotZero();
        assertThat(err.toString()).contains("Save the file as UTF-8");
    }

    @Test
    void usesExpectedMethodAndPathForEachCommand() throws IOException {
        Path file = Files.writeString(directory.resolve("policy"), "{}");
        assertThat(run("user", "disable", "anna")).isZero();
        assertThat(run("user", "enable", "anna")).isZero();
        assertThat(run("user", "remove", "anna")).isZero();
        assertThat(run("user", "key", "disable", "anna", "A+K=")).isZero();
        assertThat(run("user", "key", "remove", "anna", "AK")).isZero();
        assertThat(run("user", "policy", "put", "anna", "p", "--file", file.toString()))
                .isZero();
        assertThat(run("user", "policy", "remove", "anna", "p")).isZero();
        assertThat(run("user", "policy", "show", "anna", "p")).isZero();
        assertThat(run("user", "policy", "list", "anna")).isZero();
        assertThat(requests)
                .containsExactly(
                        "PUT /admin/users/anna/disable",
                        "PUT /admin/users/anna/enable",
                        "DELETE /admin/users/anna",
                        "PUT /admin/users/anna/keys/A%2BK%3D/disable",
                        "DELETE /admin/users/anna/keys/AK",
                        "PUT /admin/users/anna/policies/p application/json {}",
                        "DELETE /admin/users/anna/policies/p",
                        "GET /admin/users/anna/policies/p",
                        "GET /admin/users/anna");
    }

    @Test
    void sendsTheOptionsOfAKeyAndRejectsAnEmptyLimit() throws IOException {
        response = ISSUED;
        Path file = Files.writeString(directory.resolve("limit"), "\uFEFF{}", StandardCharsets.UTF_16LE);
        assertThat(run("user", "key", "add", "anna", "--name", "ci", "--expires", "30d", "--limit", file.toString()))
                .isZero();
        assertThat(requests)
                .singleElement()
                .asString()
                .endsWith("\"name\":\"ci\",\"expires\":\"30d\",\"limit\":\"{}\"}");

        Files.writeString(file, "\r\n");
        assertThat(run("user", "key", "add", "anna", "--limit", file.toString()))
                .isEqualTo(2);
        assertThat(err.toString()).contains("is empty");
        assertThat(requests).hasSize(1);
    }

    @Test
    void exitsWithFailureIfAnActionIsDenied() {
        response = "{\"allowed\":false,\"reason\":\"Denied by statement 2\",\"notes\":[]}";

        assertThat(run("user", "can", "anna", "s3:GetObject", "b/a+b c", "--context", "aws:Referer=a=b"))
                .isEqualTo(1);
        assertThat(out.toString()).contains("Denied by statement 2.");
        assertThat(requests)
                .containsExactly(
                        "GET /admin/users/anna/can?action=s3%3AGetObject&resource=b%2Fa%2Bb%20c&context=aws%3AReferer%3Da%3Db");
    }

    @Test
    void rejectsARepeatedClaimInsteadOfDroppingOne() {
        assertThat(run("user", "trust", "add", "anna", "--provider", "k8s", "--claim", "sub=a", "--claim", "sub=b"))
                .isEqualTo(2);
        assertThat(requests).isEmpty();
    }

    @Test
    void printsServerError() {
        status = 404;
        response = "{\"error\":\"there is no user 'anna'\"}";
        assertThat(run("user", "show", "anna")).isEqualTo(1);
        assertThat(err.toString()).contains("flare: there is no user 'anna'");
    }

    @Test
    void distinguishesAnUnansweredQuestionFromADenial() {
        response = "{\"error\":\"No answer\"}";
        for (int failure : new int[] {400, 401, 404, 503}) {
            status = failure;
            assertThat(run("user", "can", "anna", "s3:GetObject", "b/a")).isEqualTo(2);
        }
    }

    @Test
    void copiesANamedPolicyAsTheLimitOfAKey() {
        response = "{\"policies\":[{\"name\":\"photos\"}]}";
        assertThat(run("user", "key", "add", "anna", "--limit", "fotos")).isEqualTo(2);
        assertThat(err.toString()).contains("no file or policy has this name. Named policies: photos.");

        responses.addAll(List.of(response, "{\"name\":\"photos\",\"document\":\"{}\"}", ISSUED));
        assertThat(run("user", "key", "add", "anna", "--limit", "photos")).isZero();
        assertThat(requests).last().asString().endsWith("\"limit\":\"{}\"}");
        assertThat(err.toString()).contains("gets a copy of policy photos");
    }

    @Test
    void warnsIfDetachingRevokesNothing() {
        assertThat(run("user", "detach", "anna", "readwrite")).isZero();
        assertThat(err.toString()).isEmpty();

        responses.add(USER.replace("\"groups\":[]", "\"groups\":[\"ops\"]"));
        responses.add("""
                {"groups":[{"name":"ops","policies":["photos"]},{"name":"other","policies":["photos"]}]}""");
        assertThat(run("user", "detach", "anna", "photos")).isZero();
        assertThat(err.toString())
                .contains("policy photos: It was not attached to user anna", "through group ops")
                .doesNotContain("other");
    }

    @Test
    void warnsIfAGroupLacksThePolicyOrMemberToRemove() {
        response = "{\"name\":\"ops\",\"policies\":[\"photos\"],\"members\":[\"anna\"]}";
        assertThat(run("group", "detach", "ops", "photos", "readonly")).isZero();
        assertThat(run("group", "remove-member", "ops", "anna", "bob")).isZero();
        assertThat(err.toString())
                .contains("policy readonly: It was not attached", "user bob: The user was not a member")
                .hasLineCount(2);
    }
}
