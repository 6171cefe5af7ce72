package flare.auth.oidc;

import static flare.auth.oidc.MockProvider.DISCOVERY;
import static flare.auth.oidc.OidcException.Kind.BUSY;
import static flare.auth.oidc.OidcException.Kind.UNAVAILABLE;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.doctor.Finding;
import flare.admin.doctor.ProviderCheck;
import flare.admin.doctor.Severity;
import flare.http.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests providers that are down, slow or misconfigured. */
class ProviderFaultsTest extends ProviderFixture {

    ProviderFaultsTest() throws IOException {}

    private CompletionStage<String> subject(Providers providers) {
        return providers
                .verify(mock.token(Map.of()))
                .thenApply(token -> token.claims().subject());
    }

    private static Finding doctor(Providers providers) {
        return await(ProviderCheck.create(providers.all().get(0)).run()).get(0);
    }

    @Test
    void recoversFromAnOutageAtTheStart() {
        mock.setDown(true);
        Providers providers = providers("");
        assertThat(mock.requests()).isEmpty();
        for (int i = 0; i < 3; i++) {
            OidcException failure = assertFails(subject(providers), UNAVAILABLE, "returned status 503");
            assertThat(failure.clientMessage()).doesNotContain(mock.issuer());
        }
        assertThat(mock.requests()).hasSize(1);
        assertThat(doctor(providers).severity()).isEqualTo(Severity.FAIL);

        mock.setDown(false);
        clock.move(RemoteCache.MIN_INTERVAL_WHILE_EMPTY);

        assertThat(await(subject(providers))).isEqualTo("subject-1");
        assertThat(doctor(providers).severity()).isEqualTo(Severity.OK);
    }

    @Test
    void keepsKeysForOneDayOfAnOutage() {
        Providers providers = providers("");
        await(subject(providers));
        mock.setDown(true);

        clock.move(Duration.ofHours(23));
        assertThat(await(subject(providers))).isEqualTo("subject-1");
        assertThat(doctor(providers).value()).contains("status 503");
        clock.move(Duration.ofHours(1));
        assertFails(subject(providers), UNAVAILABLE, "status 503");
    }

    @Test
    void limitsTheSizeAndDurationOfResponses() {
        mock.replace(
                "/keys",
                exchange -> MockProvider.respond(exchange, 200, " ".repeat(ProviderClient.MAX_BODY_BYTES + 1)));
        assertFails(subject(providers("")), UNAVAILABLE, "larger than 1048576 bytes");

        mock.replace(DISCOVERY, exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush();
        });
        assertFails(subject(providers("", Duration.ofMillis(100))), UNAVAILABLE, "no complete response within 100 ms");
    }

    @Test
    void limitsRequestsThatWaitForTheProvider() {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        mock.replace(DISCOVERY, exchange -> MockProvider.respond(exchange, released.join() ? 502 : 500, ""));
        Providers providers = providers("");
        String token = mock.token(Map.of());
        List<CompletionStage<?>> waiting = new ArrayList<>();
        try {
            for (int i = 0; i < Provider.MAX_WAITING_REQUESTS; i++) {
                waiting.add(providers.verify(token));
            }
            assertFails(providers.verify(token), BUSY, "Too many requests");
        } finally {
            released.complete(true);
        }

        waiting.forEach(request -> assertFails(request, UNAVAILABLE, "status 502"));
        assertFails(providers.verify(token), UNAVAILABLE, "status 502");
        assertThat(mock.requests()).hasSize(1);
    }

    @Test
    void explainsAWrongDiscoveryDocument() {
        mock.announce("jwks_uri", "ftp://127.0.0.1/keys");
        assertThat(doctor(providers("")).value()).contains("not an https:// URL");
        mock.announce("issuer", mock.issuer() + "/");
        assertThat(doctor(providers("")).value()).contains("including a trailing slash");
        mock.replace(DISCOVERY, exchange -> MockProvider.respond(exchange, 200, "<html>"));
        assertThat(doctor(providers("")).value()).contains("did not return a JSON object");
    }

    @Test
    void followsNoRedirect() {
        mock.replace(DISCOVERY, exchange -> {
            exchange.getResponseHeaders().add("Location", mock.issuer() + "/elsewhere");
            MockProvider.respond(exchange, 302, "");
        });

        assertFails(subject(providers("")), UNAVAILABLE, "status 302");
        assertThat(mock.count("/elsewhere")).isZero();
    }

    @Test
    void sendsTheCurrentTokenFileOnlyToConfiguredHosts(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("token");
        String tokenFile = "token-file = \"" + file + "\"";
        Providers providers = providers(tokenFile);
        assertThat(doctor(providers).value()).contains("there is no such file");
        Files.writeString(file, "two\nlines");
        assertThat(doctor(providers).value()).contains("one line").doesNotContain("two");
        Files.writeString(file, "first\r\n", UTF_16);

        try (MockProvider other = new MockProvider(clock)) {
            mock.announce("jwks_uri", other.issuer() + "/keys");
            doctor(providers);
            Files.writeString(file, "second");
            doctor(providers(tokenFile + ", jwks-url = \"" + other.issuer() + "/keys\""));

            assertThat(mock.requests()).containsExactly(new MockProvider.Request(DISCOVERY, "Bearer first"));
            assertThat(other.requests())
                    .extracting(MockProvider.Request::authorization)
                    .containsExactly("", "Bearer second");
        }
    }

    @Test
    void trustsOnlyTheCertificatesInTheCaFile(@TempDir Path directory) throws Exception {
        Path file = Files.copy(TlsFiles.path("rsa.crt"), directory.resolve("ca.crt"));
        try (MockProvider secure = new MockProvider(clock, TlsFiles.serving("ec.crt", "ec.key"))) {
            Providers providers = providers("issuer = \"%s\", ca-file = \"%s\"".formatted(secure.issuer(), file));
            assertThat(doctor(providers).severity()).isEqualTo(Severity.FAIL);

            Files.writeString(file, Files.readString(TlsFiles.path("ec.crt")), UTF_16);
            assertThat(doctor(providers).value()).endsWith("signing keys: 1");

            Files.writeString(file, "no certificate");
            assertThat(doctor(providers).value()).contains("PEM format");
        }
    }
}
