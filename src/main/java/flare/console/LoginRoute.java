package flare.console;

import flare.admin.json.AdminJson;
import flare.iam.Logins;
import flare.model.Fault;
import flare.model.FlareException;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;

/** {@code POST /console/login} with a key pair, and {@code DELETE} to log out. */
final class LoginRoute {

    /** The request's body. No toString: it holds a secret. */
    record KeyPair(@Nullable String accessKey, @Nullable String secretKey) {
        @Override
        public String toString() {
            return "KeyPair[accessKey=" + accessKey + "]";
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

    CompletionStage<HttpResponse> answer(ConsoleRequest request, byte[] body) {
        return switch (request.method()) {
            case "POST" -> begin(request, body);
            case "DELETE" ->
                CompletableFuture.completedStage(HttpResponse.create()
                        .withStatus(204)
                        .addHeader(cookie.remove(request.origin().secure())));
            default -> throw new RefusedException(405, "this path answers POST and DELETE");
        };
    }

    private CompletionStage<HttpResponse> begin(ConsoleRequest request, byte[] body) {
        KeyPair pair = parsed(body);
        String accessKey = pair.accessKey();
        String secretKey = pair.secretKey();
        if (logins.isEmpty()) {
            throw new RefusedException(400, "this server has no credentials: nobody has to log in");
        }
        if (accessKey == null || secretKey == null) {
            throw new RefusedException(400, "a login is {\"accessKey\": …, \"secretKey\": …}");
        }
        // Checked first, because the table of failures keeps the key in memory.
        if (!Logins.isAccessKey(accessKey)) {
            throw wrongCredentials();
        }
        Optional<Duration> wait = failures.attempt(accessKey, request.origin());
        if (wait.isPresent()) {
            long seconds = wait.get().toSeconds() + 1;
            return CompletableFuture.completedStage(ConsoleResponses.refusal(
                            429, "too many failed logins with this access key: try again in " + seconds + " s")
                    .addHeader(RawHeader.create("Retry-After", Long.toString(seconds))));
        }
        return logins.get()
                .begin(accessKey, secretKey)
                .thenApply(login -> {
                    if (login.isEmpty()) {
                        throw wrongCredentials();
                    }
                    failures.succeeded(accessKey, request.origin());
                    return HttpResponse.create()
                            .withStatus(204)
                            .addHeader(cookie.set(
                                    logins.get().token(login.get()),
                                    request.origin().secure()));
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedStage(disabled(failure)));
    }

    private static RefusedException wrongCredentials() {
        return new RefusedException(401, "the access key or the secret key is wrong");
    }

    private static Throwable disabled(Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        return cause instanceof FlareException known && known.fault() == Fault.UNKNOWN_ACCESS_KEY
                ? new RefusedException(401, String.valueOf(known.getMessage()))
                : cause;
    }

    /** What is wrong with the JSON might quote the secret. */
    private static KeyPair parsed(byte[] body) {
        try {
            return AdminJson.read(body, KeyPair.class);
        } catch (IOException e) {
            throw new RefusedException(400, "the body is not a JSON object");
        }
    }
}
