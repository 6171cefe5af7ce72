package flare.object.crypto;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import flare.config.VaultSettings;
import flare.model.FlareException;
import flare.model.encryption.VaultWrapping;
import flare.model.text.Durations;
import flare.util.Json;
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
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;

/**
 * A blocking client for the transit engine of Vault or OpenBao. Calls are rare, so each one reads the token and the CA
 * file, and opens its own connection. Redirects are not followed, because they would send the token to another host.
 */
public final class Transit {

    private static final int MAX_BODY_BYTES = 64 * 1024;
    private static final int MAX_ERROR_LENGTH = 200;
    /** The statuses for an invalid token, a missing permission, and a deleted key, key version or mount. */
    private static final Set<Integer> REFUSALS = Set.of(400, 401, 403, 404);

    /** A failed call. The message contains neither the token nor a key. */
    public static final class Failure extends Exception {

        private final boolean refusal;

        private Failure(String message, boolean refusal) {
            super(message);
            this.refusal = refusal;
        }

        /** Returns true if Vault itself has denied the call, and false for an outage or a sealed Vault. */
        public boolean isRefusal() {
            return refusal;
        }
    }

    private final VaultSettings settings;
    private final String address;

    /** @param settings must have an address */
    public Transit(VaultSettings settings) {
        this.settings = settings;
        this.address = settings.address().orElseThrow().toString().replaceFirst("(/v1)?/*$", "");
    }

    /** Returns a new file key that Vault has decrypted once. Unlike encrypt, datakey never creates a transit key. */
    public FileKey generate() throws Failure {
        JsonNode data = call(
                settings.mount() + "/datakey/plaintext/" + settings.key(),
                Map.of("bits", Byte.SIZE * SecretKey256.BYTES));
        VaultWrapping wrapping;
        try {
            wrapping = new VaultWrapping(
                    settings.mount(), settings.key(), data.path("ciphertext").asText(), List.of());
        } catch (IllegalArgumentException e) {
            throw new Failure(address + " returned no valid ciphertext", false);
        }
        return new FileKey(decrypt(wrapping.ciphertext(), keyIn(data).fingerprint()), Optional.of(wrapping));
    }

    /**
     * Decrypts a stored key. The settings may name a copy of its transit key, as after a move of the mount. They may also name
     * another key, which only new file keys use.
     */
    public SecretKey256 decrypt(VaultWrapping wrapping, String fingerprint) throws Failure {
        try {
            return decrypt(wrapping.ciphertext(), fingerprint);
        } catch (Failure configured) {
            if (!configured.refusal
                    || (wrapping.mount().equals(settings.mount())
                            && wrapping.key().equals(settings.key()))) {
                throw configured;
            }
            try {
                return decrypt(wrapping.mount(), wrapping.key(), wrapping.ciphertext(), fingerprint);
            } catch (Failure original) {
                throw new Failure(
                        configured.getMessage() + ". The key was wrapped with " + wrapping.mount() + "/keys/"
                                + wrapping.key() + ", but " + original.getMessage(),
                        original.refusal);
            }
        }
    }

    /** Decrypts with the transit key in the settings. */
    public SecretKey256 decrypt(String ciphertext, String fingerprint) throws Failure {
        return decrypt(settings.mount(), settings.key(), ciphertext, fingerprint);
    }

    private SecretKey256 decrypt(String mount, String name, String ciphertext, String fingerprint) throws Failure {
        SecretKey256 key = keyIn(call(mount + "/decrypt/" + name, Map.of("ciphertext", ciphertext)));
        if (!key.fingerprint().equals(fingerprint)) {
            throw new Failure(address + " returned a key other than " + fingerprint, false);
        }
        return key;
    }

    private SecretKey256 keyIn(JsonNode data) throws Failure {
        try {
            return SecretKey256.of(
                    Base64.getDecoder().decode(data.path("plaintext").asText()));
        } catch (IllegalArgumentException e) {
            throw new Failure(address + " returned no valid key", false);
        }
    }

    private JsonNode call(String path, Map<String, Object> body) throws Failure {
        URI url = URI.create(address + "/v1/" + path);
        String token = readToken();
        HttpRequest.Builder request = HttpRequest.newBuilder(url)
                .header("X-Vault-Token", token)
                .header("X-Vault-Request", "true")
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(Json.bytes(body)));
        settings.namespace().ifPresent(namespace -> request.header("X-Vault-Namespace", namespace));
        HttpResponse<byte[]> response = send(request.build(), token);
        JsonNode json = parse(response.body());
        if (response.statusCode() == 200) {
            return json.path("data");
        }
        // A proxy without a backend may also return 403 or 404, but not with Vault's list of errors.
        JsonNode errors = json.path("errors");
        String text = sanitize(errors.path(0).asText(), token);
        throw new Failure(
                url + " returned status " + response.statusCode() + (text.isEmpty() ? "" : " (" + text + ")"),
                errors.isArray() && REFUSALS.contains(response.statusCode()));
    }

    private String readToken() throws Failure {
        Path file = settings.tokenFile().orElseThrow();
        try {
            String token = SecretFile.read(file);
            // The JDK would quote an invalid header value in its exception.
            if (!token.matches("[!-~]+")) {
                throw new Failure("the token file " + file + " must contain one line without spaces", false);
            }
            return token;
        } catch (IOException e) {
            throw new Failure(SecretFile.explain(file, e).replaceFirst("\\.$", ""), false);
        }
    }

    private HttpResponse<byte[]> send(HttpRequest request, String token) throws Failure {
        RenewingHttpClient client = newClient();
        var exchange = client.sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_BODY_BYTES));
        try {
            return exchange.get(settings.timeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            // The timeout for connecting has the same length, and may expire first.
            if (e instanceof TimeoutException || e.getCause() instanceof HttpTimeoutException) {
                throw new Failure(address + " did not respond within " + Durations.format(settings.timeout()), false);
            }
            throw new Failure("cannot reach " + address + ": " + describe(e, token), false);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Failure("the call to " + address + " was interrupted", false);
        } finally {
            exchange.cancel(true);
            client.close();
        }
    }

    private RenewingHttpClient newClient() throws Failure {
        HttpClient.Builder builder = RenewingHttpClient.builderFor(address)
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(settings.timeout());
        if (settings.caFile().isPresent()) {
            Path file = settings.caFile().get();
            try {
                builder.sslContext(TrustedCertificates.parseExclusive(SecretFile.readLeniently(file)));
            } catch (IOException e) {
                throw new Failure(SecretFile.explain(file, e).replaceFirst("\\.$", ""), false);
            } catch (GeneralSecurityException e) {
                throw new Failure("the CA file " + file + " has no valid certificate in PEM format", false);
            }
        }
        return new RenewingHttpClient(builder);
    }

    private static String describe(Throwable failure, String token) {
        String message = sanitize(FlareException.rootMessage(failure), token);
        if (FlareException.causes(failure).anyMatch(SSLHandshakeException.class::isInstance)) {
            return "the TLS handshake failed (" + message + "). Check the host name and FLARE_VAULT_CA_FILE";
        }
        if (FlareException.causes(failure).anyMatch(UnresolvedAddressException.class::isInstance)) {
            return "the host name is unknown";
        }
        return failure.getCause() instanceof ConnectException ? "the connection failed" : message;
    }

    /** Returns a missing node for an invalid body. The parser's message is dropped, because it may quote a key. */
    private static JsonNode parse(byte[] body) {
        try {
            return Json.mapper().readTree(body);
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    /** Turns text from the other side into a short line without the token. */
    private static String sanitize(String text, String token) {
        String line = text.replace(token, "TOKEN")
                .replaceFirst("^\\d+ errors? occurred:\\s*\\* ", "")
                .replaceAll("[\\s\\p{Cc}]+", " ")
                .strip();
        return line.substring(0, Math.min(line.length(), MAX_ERROR_LENGTH));
    }
}
