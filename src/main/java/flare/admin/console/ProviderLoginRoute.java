package flare.admin.console;

import flare.auth.iam.AuditIdentity;
import flare.auth.iam.Logins;
import flare.auth.oidc.BrowserLogins;
import flare.auth.oidc.OidcException;
import flare.model.FlareException;
import flare.telemetry.LogMarkers;
import flare.telemetry.audit.AuditField;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs in through an OpenID Connect provider (decision 0072).
 *
 * <pre>
 *   GET  …/login/oidc          lists the providers
 *   POST …/login/oidc          begins a login, and returns the provider's URL
 *   POST …/login/oidc/finish   takes the parameters with which the provider sent the browser back to the page
 * </pre>
 */
final class ProviderLoginRoute {

    private static final Logger LOG = LoggerFactory.getLogger(ProviderLoginRoute.class);

    /** @param page the console's address in the browser, which a proxy may hide from the server */
    record BeginRequest(@Nullable String provider, @Nullable String page) {}

    record FinishRequest(
            @Nullable String code,
            @Nullable String state,
            @Nullable String iss) {
        @Override
        public String toString() {
            return "FinishRequest";
        }
    }

    record Choice(String name, String label) {}

    private final Optional<Logins> logins;
    private final BrowserLogins providers;
    private final LoginCookie cookie;

    ProviderLoginRoute(Optional<Logins> logins, BrowserLogins providers, LoginCookie cookie) {
        this.logins = logins;
        this.providers = providers;
        this.cookie = cookie;
    }

    CompletionStage<HttpResponse> listOrBegin(ConsoleRequest request, byte[] body) {
        if (request.isReadOnly()) {
            return CompletableFuture.completedStage(ConsoleResponses.json(
                    200,
                    providers.providers().stream()
                            .map(provider -> new Choice(provider.name(), provider.label()))
                            .toList()));
        }
        BeginRequest begin = parse(request, body, BeginRequest.class);
        String provider = require("provider", begin.provider());
        String page = require("page", begin.page());
        return translateErrors(() -> providers.begin(provider, page))
                .thenApply(begun -> ConsoleResponses.json(200, Map.of("url", begun.url()))
                        .addHeader(cookie.setPending(
                                begun.pending().encode(), request.origin().secure())));
    }

    /** A failure leaves the pending login in place, so that a forged link cannot cancel it. */
    CompletionStage<HttpResponse> finish(ConsoleRequest request, byte[] body) {
        request.audit().set(AuditField.OPERATION, "Login");
        FinishRequest finish = parse(request, body, FinishRequest.class);
        BrowserLogins.Callback callback = new BrowserLogins.Callback(
                require("code", finish.code()), require("state", finish.state()), Optional.ofNullable(finish.iss()));
        Logins issuer = logins.orElseThrow();
        boolean secure = request.origin().secure();
        return translateErrors(() -> providers.finish(cookie.readPending(request.headers()), callback))
                .thenApply(user -> {
                    AuditIdentity.recordUser(request.audit(), user.name().value());
                    user.origin()
                            .ifPresent(origin ->
                                    AuditIdentity.recordSubject(request.audit(), origin.provider(), origin.subject()));
                    return HttpResponse.create()
                            .withStatus(204)
                            .addHeader(cookie.set(issuer.logInExternal(user), secure))
                            .addHeader(cookie.removePending(secure));
                });
    }

    private <T> T parse(ConsoleRequest request, byte[] body, Class<T> type) {
        if (!request.method().equals("POST")) {
            throw ConsoleException.methodNotAllowed("POST", "A login requires the method POST");
        }
        if (logins.isEmpty()) {
            throw new ConsoleException(400, "This server has no credentials, so no login is required");
        }
        return LoginRoute.parse(body, type);
    }

    private static String require(String field, @Nullable String value) {
        if (value == null) {
            throw new ConsoleException(400, "The request body has no field " + field);
        }
        return value;
    }

    private static <T> CompletionStage<T> translateErrors(Supplier<CompletionStage<T>> step) {
        return CompletableFuture.completedFuture(step)
                .thenCompose(Supplier::get)
                .exceptionallyCompose(failure -> {
                    if (!(FlareException.unwrap(failure) instanceof OidcException error)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    LOG.warn(LogMarkers.REPEATING, "Single sign-on failed: {}", error.getMessage());
                    int status = switch (error.kind()) {
                        case INVALID, EXPIRED -> 400;
                        case DENIED -> 403;
                        case UNAVAILABLE, BUSY -> 503;
                    };
                    return CompletableFuture.failedFuture(new ConsoleException(status, error.clientMessage()));
                });
    }
}
