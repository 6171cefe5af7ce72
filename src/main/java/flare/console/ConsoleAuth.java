package flare.console;

import flare.access.AccessRequest;
import flare.access.Caller;
import flare.access.ParsedPolicies;
import flare.access.Policy;
import flare.access.PolicyEvaluator;
import flare.access.RequestContext;
import flare.iam.Login;
import flare.iam.Logins;
import flare.model.Origin;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** For whom the page asks, and whether they may administrate. */
final class ConsoleAuth {

    private final Optional<Logins> logins;
    private final LoginCookie cookie;
    private final InstantSource clock;
    private final ParsedPolicies policies = new ParsedPolicies();

    /** @param logins empty: an open server */
    ConsoleAuth(Optional<Logins> logins, LoginCookie cookie, InstantSource clock) {
        this.logins = logins;
        this.cookie = cookie;
        this.clock = clock;
    }

    boolean needNoLogin() {
        return logins.isEmpty();
    }

    /** Fails with 401 where nobody is logged in, and with 409 for a change from a page that was opened for somebody else. */
    CompletionStage<Login> of(ConsoleRequest request) {
        return found(request).thenApply(found -> {
            Login login =
                    found.orElseThrow(() -> new RefusedException(401, "nobody is logged in, or no longer: log in"));
            request.requireOpenedFor(login.accessKey());
            return login;
        });
    }

    /** Fails with 409 for a page that would log out somebody else. */
    CompletionStage<Void> requireOwnLogout(ConsoleRequest request) {
        return found(request)
                .thenAccept(found -> found.ifPresent(login -> request.requireOpenedFor(login.accessKey())));
    }

    private CompletionStage<Optional<Login>> found(ConsoleRequest request) {
        if (logins.isEmpty()) {
            return CompletableFuture.completedStage(Optional.of(Login.OPEN));
        }
        Optional<String> token = cookie.read(request.headers());
        return token.isEmpty()
                ? CompletableFuture.completedStage(Optional.empty())
                : logins.get().read(token.get());
    }

    /** The answer, with a cookie that ends later where it is time for one. */
    HttpResponse renewed(HttpResponse response, ConsoleRequest request, Login login) {
        return logins.flatMap(known -> known.renewed(login).map(known::token))
                .map(token ->
                        response.addHeader(cookie.set(token, request.origin().secure())))
                .orElse(response);
    }

    boolean isAdministrator(Login login, Origin origin) {
        List<Policy> parsed = login.user().stream()
                .flatMap(user -> user.policies().values().stream())
                .map(policies::ofUser)
                .toList();
        AccessRequest request = new AccessRequest(
                new Caller(login.principal(), parsed),
                PolicyEvaluator.ADMINISTER,
                AccessRequest.EVERYTHING,
                RequestContext.builder(login.principal(), origin, clock.instant())
                        .build());
        return PolicyEvaluator.of(request) == PolicyEvaluator.Verdict.ALLOWED;
    }
}
