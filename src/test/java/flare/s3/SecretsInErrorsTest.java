package flare.s3;

import static flare.s3.SignedClient.request;
import static flare.s3.SignedClient.with;
import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.sigv4.Payload;
import flare.auth.sigv4.SignedForms;
import flare.auth.sigv4.WireRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Error responses contain no cookies, tokens or encryption keys, neither as text nor as hexadecimal bytes. */
class SecretsInErrorsTest {

    private static final String SECRET = "s3cr3tValue";
    private static final String LOGIN_COOKIE = "flare-0123abcd=" + SECRET;

    private static LiveStore store;
    private static SignedClient client;

    @BeforeAll
    static void open(@TempDir Path directory) throws IOException {
        store = new LiveStore(directory);
        client = store.client();
        assertThat(client.put("/shop", "").status()).isEqualTo(200);
        assertThat(client.put("/shop/notes", "text").status()).isEqualTo(200);
    }

    @AfterAll
    static void close() {
        store.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cookie",
                "proxy-authorization",
                "x-forwarded-access-token",
                "x-amz-s3session-token",
                "x-amz-server-side-encryption-customer-key",
                "x-amz-copy-source-server-side-encryption-customer-key"
            })
    void redactsSignedHeaders(String name) throws IOException {
        WireRequest request = request("GET", "/shop/notes", 0, name, "a=" + SECRET, "x-amz-meta-colour", "blue");
        for (WireRequest signed : new WireRequest[] {
            client.signed(request, Payload.UNSIGNED),
            SignedClient.SIGNER.presign(request, Instant.now(), Duration.ofHours(1))
        }) {
            String body = errorWithout(SECRET, with(signed, "host", "other.example"), "SignatureDoesNotMatch");

            assertThat(body).contains("\n" + name + ":REDACTED\n", "\nx-amz-meta-colour:blue\n");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"X-Amz-S3session-Token", "X-Amz-S3session-%54oken", "x-amz-server-side-encryption-customer-key"})
    void redactsQueryParameters(String name) throws IOException {
        WireRequest signed = SignedClient.SIGNER.presign(
                request("GET", "/shop/notes?" + name + "=" + SECRET, 0), Instant.now(), Duration.ofHours(1));

        assertThat(errorWithout(SECRET, with(signed, "host", "other.example"), "SignatureDoesNotMatch"))
                .contains("=REDACTED");
    }

    @Test
    void redactsVersion2Urls() throws IOException {
        String target = "/shop/notes?AWSAccessKeyId=root&Signature=wrong&Expires=99999999999";
        WireRequest request = request(
                "GET",
                target + "&x-amz-s3session-token=" + SECRET,
                0,
                "x-amz-server-side-encryption-customer-key",
                SECRET);

        assertThat(errorWithout(SECRET, request, "SignatureDoesNotMatch"))
                .contains("x-amz-s3session-token:REDACTED", "customer-key:REDACTED");
    }

    @Test
    void doesNotRepeatTheAuthorizationHeader() throws IOException {
        WireRequest signed = client.signed(request("GET", "/shop/notes", 0), Payload.UNSIGNED);
        String signsItself =
                SignedClient.authorization(signed).replace("SignedHeaders=", "SignedHeaders=authorization;");

        errorWithout(signsItself, with(signed, "authorization", signsItself), "SignatureDoesNotMatch");
        errorWithout(SECRET, with(signed, "authorization", SECRET), "InvalidArgument");
        errorWithout(SECRET, with(signed, "authorization", "Bearer " + SECRET), "InvalidArgument");
        errorWithout(
                SECRET, with(signed, "authorization", "AWS4-HMAC-SHA256 " + SECRET), "AuthorizationHeaderMalformed");
    }

    @Test
    void doesNotRepeatAFormPolicyThatContainsAKey() throws IOException {
        String json = """
                {"expiration": "2999-01-01T00:00:00Z",
                 "conditions": [{"x-amz-server-side-encryption-customer-key": "%s"}]}""".formatted(SECRET);
        String policy = Base64.getEncoder().encodeToString(SignedClient.bytes(json));
        Map<String, String> fields = new HashMap<>(SignedForms.fields(SignedClient.SIGNER, policy, Instant.now()));
        fields.put("policy", policy);

        assertThat(postForm(fields)).contains("AccessDenied", "customer-key").doesNotContain(SECRET);
        fields.put("x-amz-signature", "wrong");
        assertThat(postForm(fields)).contains("SignatureDoesNotMatch").doesNotContain(policy, hex(policy));
    }

    @Test
    void dropsTheConsoleCookieBeforeTheSignatureIsChecked() throws IOException {
        WireRequest signed = client.signed(request("GET", "/shop/notes", 0, "cookie", LOGIN_COOKIE), Payload.UNSIGNED);

        assertThat(errorWithout(SECRET, signed, "SignatureDoesNotMatch")).contains("\ncookie:\n");
    }

    @Test
    void keepsOtherCookiesThatAClientSigned() throws IOException {
        WireRequest signed =
                client.signed(request("GET", "/shop/notes", 0, "cookie", "route=a; flare-x=b"), Payload.UNSIGNED);

        for (String cookies : new String[] {
            "route=a; flare-x=b", LOGIN_COOKIE + "; route=a; flare-x=b", "route=a; " + LOGIN_COOKIE + "; flare-x=b"
        }) {
            assertThat(client.send(with(signed, "cookie", cookies), "").body()).isEqualTo("text");
        }
    }

    private static String errorWithout(String secret, WireRequest request, String code) throws IOException {
        String body = client.send(request, "").body();
        assertThat(body).contains("<Code>" + code + "</Code>").doesNotContain(secret, hex(secret));
        return body;
    }

    private static String postForm(Map<String, String> fields) throws IOException {
        StringBuilder body = new StringBuilder();
        String part = "--b\r\nContent-Disposition: form-data; name=\"%s\"\r\n\r\n%s\r\n";
        fields.forEach((name, value) -> body.append(part.formatted(name, value)));
        body.append(part.formatted("key", "k"))
                .append(part.formatted("file", "x"))
                .append("--b--\r\n");
        WireRequest request =
                request("POST", "/shop", body.length(), "content-type", "multipart/form-data; boundary=b");
        return client.send(request, body.toString()).body();
    }

    private static String hex(String text) {
        return HexFormat.ofDelimiter(" ").formatHex(text.getBytes(StandardCharsets.UTF_8));
    }
}
