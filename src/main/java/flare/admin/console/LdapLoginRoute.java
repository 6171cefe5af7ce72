package flare.admin.console;

import flare.auth.iam.Logins;
import flare.auth.ldap.DirectoryException;
import flare.auth.ldap.LdapDirectory;
import flare.model.FlareException;
import flare.telemetry.audit.AuditField;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /console/login/ldap} logs in with a directory's name and password, and {@code GET} reports whether that is possible.
 * It is separate from {@link LoginRoute}, so that a secret key never goes to the directory.
 */
record LdapLoginRoute(Optional<Logins> logins, Optional<LdapDirectory> directory, LoginCookie cookie) {

    record LoginRequest(@Nullable String username, @Nullable String password) {

        @Override
        public String toString() {
            return "LoginRequest";
        }
    }

    CompletionStage<HttpResponse> handle(ConsoleRequest request, byte[] body) {
        if (request.isReadOnly()) {
            return CompletableFuture.completedStage(
                    ConsoleResponses.json(200, Map.of("enabled", directory.isPresent())));
        }
        if (!request.method().equals("POST")) {
            throw ConsoleException.methodNotAllowed("GET, POST", "A login requires the method POST");
        }
        request.audit().set(AuditField.OPERATION, "Login");
        LoginRequest login = LoginRoute.parse(body, LoginRequest.class);
        String name = login.username();
        String password = login.password();
        if (name == null || password == null) {
            throw new ConsoleException(400, "The request body must be {\"username\": …, \"password\": …}");
        }
        return directory
                .orElseThrow(() -> new ConsoleException(400, "This server has no LDAP directory"))
                .logIn(name, password, request.origin(), request.audit())
                .thenApply(user -> HttpResponse.create()
                        .withStatus(204)
                        .addHeader(cookie.set(
                                logins.orElseThrow().logInExternal(user),
                                request.origin().secure())))
                .exceptionallyCompose(failure -> FlareException.unwrap(failure) instanceof DirectoryException error
                        ? CompletableFuture.completedStage(toResponse(error))
                        : CompletableFuture.failedStage(failure));
    }

    private static HttpResponse toResponse(DirectoryException error) {
        String message = error.clientMessage();
        return switch (error.kind()) {
            case INVALID -> ConsoleResponses.error(401, message);
            case DENIED -> ConsoleResponses.error(403, message);
            case THROTTLED ->
                ConsoleResponses.error(429, message)
                        .addHeader(RawHeader.create(
                                "Retry-After", Long.toString(error.retryAfter().toSeconds())));
            case UNUSABLE, UNAVAILABLE -> ConsoleResponses.error(503, message);
        };
    }
}
