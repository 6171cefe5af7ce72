package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.sigv4.Signer;
import flare.s3.StsClient;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Access keys and temporary credentials from before a revocation, for the tests of stored data. The users are those of
 * {@link GoldenLogins}, and five local ones. Nothing of gina is revoked. The sessions of hugo are ended, ida is removed, the key of jan is
 * removed, and kai is disabled.
 *
 * @param directory the store's directory, in which a file has the temporary credentials
 */
record GoldenSessions(GoldenLogins logins, Path directory) {

    private static final String FILE = "golden-sessions.txt";
    private static final List<String> LOCAL_USERS = List.of("gina", "hugo", "ida", "jan", "kai");

    void issue() throws Exception {
        List<String> lines = new ArrayList<>();
        for (String name : LOCAL_USERS) {
            server().order(logins.admin(), "/admin/users/" + name, """
                    {"accessKey": "%s", "secretKey": "%s"}""".formatted(accessKey(name), secretKey(name)));
            server().order(logins.admin(), "/admin/users/" + name + "/policies/readonly", "");
            StsClient session = new StsClient(logins.objects().getPort(), accessKey(name), secretKey(name), "")
                    .assumeRole("DurationSeconds", "900");
            lines.add(String.join(" ", name, session.accessKey(), session.secretKey(), session.token()));
        }
        for (String name : GoldenLogins.SUBJECTS.keySet()) {
            String response = logins.logIn(name);
            assertThat(response).doesNotContain("<Error>");
            lines.add(String.join(
                    " ",
                    name,
                    GoldenServer.first("AccessKeyId", response),
                    GoldenServer.first("SecretAccessKey", response),
                    GoldenServer.first("SessionToken", response)));
        }
        Files.write(directory.resolve(FILE), lines);
    }

    void revoke() throws IOException {
        send("PUT", "hugo/end-sessions");
        send("DELETE", "ida");
        send("DELETE", "jan/keys/" + accessKey("jan"));
        send("PUT", "kai/disable");
    }

    /**
     * Checks the cause of each rejection. The server checks the expiry only after it has accepted a token's parent and
     * signature. The sessions of gina and dora show this: they are as old as the others, and only their expiry ends them.
     */
    void assertRevoked() throws Exception {
        for (String name : List.of("gina", "hugo")) {
            assertThat(read(key(name))).as(name).startsWith("200");
        }
        for (String name : List.of("gina", "dora")) {
            assertThat(read(session(name))).as(name).containsPattern("^200 |<Code>ExpiredToken<");
        }
        for (String name : List.of("hugo", "fred")) {
            assertThat(read(session(name))).as(name).contains("InvalidToken", "sessions were ended");
        }
        for (String name : List.of("ida", "jan", "emil")) {
            assertThat(read(session(name))).as(name).contains("InvalidToken", "was removed");
        }
        for (String name : List.of("ida", "jan", "kai")) {
            assertThat(read(key(name))).as(name).contains("InvalidAccessKeyId");
        }
    }

    private Signer session(String name) throws IOException {
        String[] fields = Files.readAllLines(directory.resolve(FILE)).stream()
                .filter(line -> line.startsWith(name + " "))
                .findFirst()
                .orElseThrow()
                .split(" ", -1);
        return GoldenServer.signer(fields[1], fields[2]).withSessionToken(fields[3]);
    }

    /** Returns the status and the body. */
    private String read(Signer signer) throws Exception {
        HttpResponse<String> response = server().answer(Optional.of(signer), "GET", "/object/inline", "");
        return response.statusCode() + " " + response.body();
    }

    private void send(String method, String path) throws IOException {
        Admin.send(HttpRequest.newBuilder(logins.admin().resolve("/admin/users/" + path))
                .method(method, BodyPublishers.noBody()));
    }

    private GoldenServer server() {
        return new GoldenServer(logins.objects());
    }

    private static Signer key(String name) {
        return GoldenServer.signer(accessKey(name), secretKey(name));
    }

    private static String accessKey(String name) {
        return name.toUpperCase(Locale.ROOT);
    }

    private static String secretKey(String name) {
        return "the-secret-of-nobodys-" + name;
    }
}
