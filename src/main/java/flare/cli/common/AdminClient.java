package flare.cli.common;

import flare.admin.json.ErrorBody;
import flare.http.token.TokenLocation;
import flare.util.Json;
import flare.util.io.RenewingHttpClient;
import flare.util.io.SecretFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends requests to the admin API, and turns every failure into a {@link CommandFailedException} with a remedy. */
final class AdminClient {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** The timeout for a pause in a response body. A busy server sends keep-alive bytes at much shorter intervals. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

    private static final int MAX_ERROR_BYTES = 64 * 1024;
    private static final int MAX_UPDATE_ATTEMPTS = 50;

    private final String admin;
    private final Supplier<Optional<String>> token;
    private @Nullable HttpClient reusedClient;
    private final String notFoundHint;
    private final boolean readsLocalToken;
    private Optional<String> located = Optional.empty();

    /**
     * @param admin the URL of the admin API
     * @param token called for each request, because a starting server may not have written its token file yet
     * @param notFoundHint a sentence that is added to the error message for status 404, or an empty string
     * @param readsLocalToken true if the server may name the file that contains its token
     */
    AdminClient(String admin, Supplier<Optional<String>> token, String notFoundHint, boolean readsLocalToken) {
        this.readsLocalToken = readsLocalToken;
        this.admin = admin;
        this.token = token;
        this.notFoundHint = notFoundHint;
    }

    /** Returns the body of a successful response. */
    InputStream open(String path, HttpRequest.Builder request) throws IOException {
        return bodyOf(exchangeWithToken(path, request));
    }

    /**
     * Reads a setting and writes it back with a change. Starts over if someone else has changed the setting in between.
     *
     * @param change returns the request that writes the setting, given the response to the read
     * @return the body of the response to the write
     */
    InputStream update(
            String readPath, HttpRequest.Builder read, String writePath, Function<byte[], HttpRequest.Builder> change)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            HttpResponse<InputStream> current = exchangeWithToken(readPath, read);
            HttpRequest.Builder write;
            try (InputStream body = bodyOf(current)) {
                write = change.apply(body.readAllBytes());
            }
            // A setting that does not exist has no ETag.
            Optional<String> etag = current.headers().firstValue("ETag");
            write.header(etag.isPresent() ? "If-Match" : "If-None-Match", etag.orElse("*"));
            HttpResponse<InputStream> written = exchangeWithToken(writePath, write);
            if (written.statusCode() != 412 || attempt == MAX_UPDATE_ATTEMPTS) {
                return bodyOf(written);
            }
            written.body().close();
        }
    }

    private HttpResponse<InputStream> exchangeWithToken(String path, HttpRequest.Builder request) throws IOException {
        HttpResponse<InputStream> response = exchange(path, request);
        Optional<TokenLocation> location = response.headers()
                .firstValue(TokenLocation.HEADER)
                .filter(header -> readsLocalToken)
                .flatMap(TokenLocation::parse);
        if (response.statusCode() == 401 && location.isPresent()) {
            response.body().close();
            located = LocalToken.find(location.get(), target(path).getPort());
            if (located.isEmpty()) {
                throw new CommandFailedException("Missing or invalid admin token. The server has stored it in "
                        + location.get().file()
                        + ". Run the command as the server's user or with sudo, or set FLARE_ADMIN_TOKEN.");
            }
            return exchange(path, request);
        }
        return response;
    }

    private InputStream bodyOf(HttpResponse<InputStream> response) throws IOException {
        InputStream body = new ResponseStream(response.body(), client(), admin, IDLE_TIMEOUT);
        if (response.statusCode() != 200) {
            try (body) {
                throw new CommandFailedException(
                        ExitCode.FAILURE,
                        errorMessage(response.statusCode(), body.readNBytes(MAX_ERROR_BYTES)),
                        response.statusCode() >= 502);
            }
        }
        return body;
    }

    private HttpClient client() {
        if (reusedClient == null) {
            reusedClient = RenewingHttpClient.builderFor(admin)
                    .connectTimeout(CONNECT_TIMEOUT)
                    .build();
        }
        return reusedClient;
    }

    private HttpResponse<InputStream> exchange(String path, HttpRequest.Builder request) {
        located.or(token).ifPresent(found -> authorize(request, found));
        HttpRequest built = request.uri(target(path)).build();
        try {
            return client().send(built, BodyHandlers.ofInputStream());
        } catch (HttpConnectTimeoutException e) {
            throw unreachable(e);
        } catch (HttpTimeoutException e) {
            throw new CommandFailedException(
                    ExitCode.UNREACHABLE,
                    admin + " accepted the connection but did not respond within "
                            + Text.duration(built.timeout().orElseThrow().toSeconds()) + ". Check the server's log.");
        } catch (ProtocolException e) {
            throw new CommandFailedException(ExitCode.UNREACHABLE, wrongPort(""));
        } catch (IOException e) {
            throw unreachable(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailedException(ExitCode.UNREACHABLE, "Interrupted while waiting for " + admin);
        }
    }

    private CommandFailedException unreachable(IOException failure) {
        String reason = failure.getMessage() == null ? "connection failed" : failure.getMessage();
        return new CommandFailedException(
                ExitCode.UNREACHABLE,
                "Cannot reach a server at " + admin + " (" + reason
                        + "). Start one with 'flare server', or give its admin URL with --admin.");
    }

    private static void authorize(HttpRequest.Builder request, String token) {
        try {
            request.setHeader("Authorization", "Bearer " + SecretFile.clean(token));
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(
                    ExitCode.USAGE, "The token contains a character that is not allowed in an HTTP header.");
        }
    }

    private URI target(String path) {
        try {
            URI base = URI.create(admin.endsWith("/") ? admin.substring(0, admin.length() - 1) : admin);
            boolean http = "http".equalsIgnoreCase(base.getScheme()) || "https".equalsIgnoreCase(base.getScheme());
            if (!http || base.getHost() == null) {
                throw new IllegalArgumentException("Not an HTTP URL with a host");
            }
            return URI.create(base + path);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(
                    ExitCode.USAGE, "Invalid --admin " + admin + ": expected a URL such as http://127.0.0.1:8001");
        }
    }

    private String errorMessage(int status, byte[] body) {
        try {
            String error = Json.read(body, ErrorBody.class).error();
            if (error == null) {
                return wrongPort(" (HTTP status " + status + ")");
            }
            if (status == 404 && !notFoundHint.isEmpty()) {
                return error.replaceFirst("\\.?$", ". ") + notFoundHint;
            }
            return status == 401
                    ? "Missing or invalid admin token. Set FLARE_ADMIN_TOKEN to the server's flare.admin.token."
                            + " Without that setting, the server stores its token in the file admin-token in its data"
                            + " directory: run the command as root on that machine, or set FLARE_DATA_DIR."
                            + " Commands read that file only if they connect to a loopback address."
                    : error;
        } catch (IOException e) {
            return wrongPort(" (HTTP status " + status + ")");
        }
    }

    CommandFailedException notAdminApi() {
        return new CommandFailedException(wrongPort(""));
    }

    private String wrongPort(String detail) {
        return admin + " is not a Flare admin API" + detail
                + ". Give the URL of the admin port (8001 by default) with --admin.";
    }
}
