package flare.admin.console;

import flare.auth.iam.AuditIdentity;
import flare.auth.iam.LoginFailures;
import flare.auth.iam.Logins;
import flare.model.Fault;
import flare.model.FlareException;
import flare.util.Json;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;

/** {@code POST /console/login} logs in with an access key and secret key, and {@code DELETE} logs out. */
final class LoginRoute {

    record LoginRequest(
            @Nullable String accessKey, @Nullable String secretKey) {
        @Override
        public String toString() {
            return "LoginRequest[accessKey=" + accessKey + "]";
        }
    }

    private final Optional<Logins> logins;
    private final LoginCookie cookie;
    private final LoginFailures failures;

    LoginRoute(Optional<Logins> logins, LoginCookie cookie, InstantSource clock) {
        this.logins = logins;
        this.cookie = cookie;
        this.failures = new LoginFailures(clock);
    }

    CompletionStage<HttpResponse> handle(ConsoleRequest request, byte[] body) {
        return switch (request.method()) {
            case "POST" -> logIn(request, body);
            case "DELETE" ->
                CompletableFuture.completedStage(HttpResponse.create()
                        .withStatus(204)
                        .addHeader(cookie.remove(request.origin().secure())));
            default ->
                throw ConsoleException.methodNotAllowed("POST, DELETE", "This path supports only POST and DELETE");
        };
    }

    private CompletionStage<HttpResponse> logIn(ConsoleRequest request, byte[] body) {
        LoginRequest credentials = parse(body, LoginRequest.class);
        String accessKey = credentials.accessKey();
        String secretKey = credentials.secretKey();
        if (logins.isEmpty()) {
            throw new ConsoleException(400, "This server has no credentials, so no login is required");
        }
        if (accessKey == null || secretKey == null) {
            throw new ConsoleException(400, "The request body must be {\"accessKey\": …, \"secretKey\": …}");
        }
        // Validate the access key first, so that the table of failed logins never stores an arbitrarily long string.
        if (!Logins.isAccessKey(accessKey)) {
            throw wrongCredentials();
        }
        Optional<Duration> wait = failures.attempt(accessKey, request.origin());
        if (wait.isPresent()) {
            long seconds = wait.get().toSeconds() + 1;
            return CompletableFuture.completedStage(ConsoleResponses.error(
                            429, "Too many failed logins with this access key. Try again in " + seconds + " s")
                    .addHeader(RawHeader.create("Retry-After", Long.toString(seconds))));
        }
        return logins.get()
                .logIn(accessKey, secretKey, request.audit())
                .thenApply(login -> {
                    if (login.isEmpty()) {
                        throw Logins.looksTemporary(accessKey)
                                ? new ConsoleException(
                                        401,
                                        "The console does not accept temporary credentials. Log in with a permanent access key")
                                : wrongCredentials();
                    }
                    AuditIdentity.record(request.audit(), login.get());
                    failures.succeeded(accessKey, request.origin());
                    return HttpResponse.create()
                            .withStatus(204)
                            .addHeader(cookie.set(
                                    logins.get().token(login.get()),
                                    request.origin().secure()));
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedStage(translateDisabledKey(failure)));
    }

    private static ConsoleException wrongCredentials() {
        return new ConsoleException(401, "The access key or the secret key is incorrect");
    }

    private static Throwable translateDisabledKey(Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        return cause instanceof FlareException known && known.fault() == Fault.UNKNOWN_ACCESS_KEY
                ? new ConsoleException(401, String.valueOf(known.getMessage()))
                : cause;
    }

    /** Parses the body. The parser's error message is discarded, because it might quote a secret key or an authorization code. */
    static <T> T parse(byte[] body, Class<T> type) {
        try {
            return Json.read(body, type);
        } catch (IOException e) {
            throw new ConsoleException(400, "The request body is not a JSON object");
        }
    }
}
