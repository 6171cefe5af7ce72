package flare.auth.oidc;

import com.nimbusds.jose.util.JSONObjectUtils;
import flare.model.FlareException;
import flare.util.io.RenewingHttpClient;
import flare.util.io.SecretFile;
import flare.util.io.TrustedCertificates;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.text.ParseException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Sends HTTP requests to one provider. It limits their duration and the size of responses, and follows no redirects. */
final class ProviderClient {

    static final int MAX_BODY_BYTES = 1024 * 1024;

    /** Kubernetes responds with 406 to a request for its keys that accepts only plain JSON. */
    private static final String MEDIA_TYPES = "application/json, application/jwk-set+json";

    /** The characters of a bearer token. The JDK would quote an invalid header value in its exception. */
    private static final Pattern HEADER_TOKEN = Pattern.compile("[!-~]+");

    record Response(URI url, int status, String body) {

        /** Returns the JSON object in a successful response. */
        Map<String, Object> json() {
            if (status != 200) {
                throw OidcException.unavailable(url + " returned status " + status);
            }
            return anyJson().orElseThrow(() -> OidcException.unavailable(url + " did not return a JSON object"));
        }

        Optional<Map<String, Object>> anyJson() {
            try {
                return Optional.ofNullable(JSONObjectUtils.parse(body));
            } catch (ParseException e) {
                return Optional.empty();
            }
        }

        /** Omits the body, which may contain tokens. */
        @Override
        public String toString() {
            return "Response[" + url + ", " + status + "]";
        }
    }

    private final Optional<Path> caFile;
    private final Duration timeout;
    private final Executor blocking;

    private @Nullable RenewingHttpClient client;
    private String trustedCertificates = "";

    ProviderClient(Optional<Path> caFile, Duration timeout, Executor blocking) {
        this.caFile = caFile;
        this.timeout = timeout;
        this.blocking = blocking;
    }

    /** @param request runs on the blocking executor, so it may read files */
    CompletionStage<Response> send(Supplier<HttpRequest.Builder> request) {
        return CompletableFuture.supplyAsync(request, blocking)
                .thenComposeAsync(
                        builder -> exchange(builder.header("Accept", MEDIA_TYPES)
                                .timeout(timeout)
                                .build()),
                        blocking);
    }

    private CompletionStage<Response> exchange(HttpRequest request) {
        CompletableFuture<HttpResponse<String>> exchange = client().sendAsync(
                        request, BodyHandlers.limiting(BodyHandlers.ofString(StandardCharsets.UTF_8), MAX_BODY_BYTES));
        // The request's own timeout ends when the headers arrive, so it does not cover a body that stalls.
        return exchange.copy()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .handle((response, failure) -> {
                    if (failure != null) {
                        exchange.cancel(true);
                        throw OidcException.unavailable("Cannot fetch " + request.uri() + ": " + describe(failure));
                    }
                    return new Response(request.uri(), response.statusCode(), response.body());
                });
    }

    private String describe(Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        if (cause instanceof TimeoutException || cause instanceof HttpTimeoutException) {
            return "no complete response within " + timeout.toMillis() + " ms";
        }
        for (Throwable inner = cause; inner != null; inner = inner.getCause()) {
            if (inner instanceof UnresolvedAddressException) {
                return "the host name is unknown";
            }
            if (inner instanceof SSLHandshakeException) {
                return "the TLS handshake failed (" + FlareException.rootMessage(inner)
                        + "). If the provider uses a private certificate authority, set ca-file";
            }
        }
        if (FlareException.rootMessage(cause).startsWith("body exceeds capacity")) {
            return "the response is larger than " + MAX_BODY_BYTES + " bytes";
        }
        return cause instanceof ConnectException ? "the connection failed" : FlareException.rootMessage(cause);
    }

    /** Creates the client at first use, and again when the CA file has changed. */
    private synchronized RenewingHttpClient client() {
        String certificates = caFile.map(ProviderClient::readCertificates).orElse("");
        if (client == null || !certificates.equals(trustedCertificates)) {
            HttpClient.Builder builder =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(timeout);
            caFile.ifPresent(file -> builder.sslContext(trust(file, certificates)));
            client = new RenewingHttpClient(builder);
            trustedCertificates = certificates;
        }
        return client;
    }

    private static SSLContext trust(Path file, String pem) {
        try {
            return TrustedCertificates.parseExclusive(pem);
        } catch (GeneralSecurityException | IOException e) {
            throw OidcException.unavailable(
                    "Cannot use " + file + " as ca-file: " + e.getMessage() + ". Provide certificates in PEM format");
        }
    }

    private static String readCertificates(Path file) {
        try {
            return SecretFile.readLeniently(file);
        } catch (IOException e) {
            throw OidcException.unavailable(SecretFile.explain(file, e));
        }
    }

    /** Reads a secret. Files are read for each request, so that they can be replaced without a restart. */
    static String readSecret(Path file) {
        String secret;
        try {
            secret = SecretFile.read(file);
        } catch (IOException e) {
            throw OidcException.unavailable(SecretFile.explain(file, e));
        }
        if (secret.isEmpty()) {
            throw OidcException.unavailable("Cannot use " + file + ": the file is empty");
        }
        return secret;
    }

    /** @param source names the origin of the token in the error message */
    static HttpRequest.Builder withBearerToken(HttpRequest.Builder request, String token, String source) {
        if (!HEADER_TOKEN.matcher(token).matches()) {
            throw OidcException.unavailable("Cannot use " + source + ": a token must be one line without spaces");
        }
        return request.header("Authorization", "Bearer " + token);
    }
}
