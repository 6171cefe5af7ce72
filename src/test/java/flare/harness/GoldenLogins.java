package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.oidc.MockProvider;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Three users of an identity provider, for the tests of stored data. A policy of dora is withdrawn, emil is removed, and
 * the sessions of fred are ended.
 */
record GoldenLogins(MockProvider provider, URI objects, URI admin) {

    static final Map<String, String> SUBJECTS = Map.of("dora", "1", "emil", "2", "fred", "4");

    /** The issue time of the tokens from before the revocations. */
    private static final Instant ISSUED = Instant.ofEpochSecond(1_700_000_000);

    private static final String OTHER_SUBJECT = "3";
    private static final Pattern CUTOFF = Pattern.compile("iat does not show a time after (\\S+Z)");
    private static final String DORA = "/admin/users/dora@corp";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    void createUsers() throws Exception {
        for (String name : SUBJECTS.keySet()) {
            assertThat(logIn(name)).contains("assumed-role/" + name + "@corp/");
        }
    }

    void revoke() throws IOException {
        Admin.send(HttpRequest.newBuilder(admin.resolve(DORA + "/attached-policies/writeonly"))
                .DELETE());
        Admin.send(
                HttpRequest.newBuilder(admin.resolve("/admin/users/emil@corp")).DELETE());
        Admin.send(HttpRequest.newBuilder(admin.resolve("/admin/users/fred@corp/end-sessions"))
                .PUT(HttpRequest.BodyPublishers.noBody()));
    }

    /** Checks that the earlier tokens cannot undo the revocations. The login of dora shows that their age alone is no obstacle. */
    void assertRevoked() throws Exception {
        assertThat(logIn("dora")).contains("assumed-role/dora@corp/");
        assertThat(Admin.send(HttpRequest.newBuilder(admin.resolve(DORA))).toString())
                .contains("readonly")
                .doesNotContain("writeonly");
        assertRejected("sessions were ended");
    }

    /** Checks the tokens that get no session. The login of an existing user needs a write, so a full disk can be the reason. */
    void assertRejected(String reason) throws Exception {
        assertThat(logIn("emil")).contains("<Error>", "was removed");
        assertThat(logIn("fred")).contains("<Error>", reason);
    }

    /** Returns the issue time up to which the server rejects the person's tokens. */
    Instant cutoff(String name) throws Exception {
        String response = logIn(name);
        Matcher cutoff = CUTOFF.matcher(response);
        assertThat(cutoff.find()).as(response).isTrue();
        return Instant.parse(cutoff.group(1));
    }

    /** Checks that another person does not get the name of the removed user, which bucket policies may still contain. */
    void assertNameIsReserved() throws Exception {
        // A first login needs a token that was issued after the upgrade.
        assertThat(logIn(OTHER_SUBJECT, "emil", Instant.now().plusSeconds(1))).contains("assumed-role/emil-");
    }

    /** Returns the response of STS to a token from before the revocations. */
    String logIn(String name) throws Exception {
        return logIn(SUBJECTS.getOrDefault(name, name), name, ISSUED);
    }

    private String logIn(String subject, String name, Instant issued) throws Exception {
        String token = provider.token(Map.of(
                "sub",
                subject,
                "preferred_username",
                name,
                "iat",
                issued.getEpochSecond(),
                "policy",
                "readonly,writeonly"));
        URI call = objects.resolve("/?Action=AssumeRoleWithWebIdentity&WebIdentityToken=" + token);
        return HTTP.send(HttpRequest.newBuilder(call).build(), BodyHandlers.ofString())
                .body();
    }
}
