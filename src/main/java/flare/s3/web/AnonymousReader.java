package flare.s3.web;

import flare.auth.iam.Principal;
import flare.http.RawTarget;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectKey;
import flare.model.PercentCode;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.authz.Authorizer;
import flare.s3.authz.RequestPermissions;
import flare.s3.route.ObjectRoute;
import flare.s3.route.Operation;
import flare.s3.wire.S3Errors;
import flare.s3.wire.S3Request;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Reads objects for a website with anonymous GetObject and HeadObject calls. This is a website's only access to
 * objects. The calls have no query and only the headers listed here, so a visitor can neither authenticate nor select
 * a version or another operation.
 */
public final class AnonymousReader {

    /** The headers that policy conditions can test. */
    private static final Set<String> POLICY_HEADERS = Set.of("referer", "user-agent");

    /** The headers that apply only to the requested object, and not to an error document. */
    private static final Set<String> SELECTING_HEADERS =
            Set.of("range", "if-range", "if-match", "if-none-match", "if-modified-since", "if-unmodified-since");

    private final Authorizer authorizer;
    private final BiFunction<Operation, AuthorizedRequest, CompletionStage<HttpResponse>> handlers;

    public AnonymousReader(
            Authorizer authorizer, BiFunction<Operation, AuthorizedRequest, CompletionStage<HttpResponse>> handlers) {
        this.authorizer = authorizer;
        this.handlers = handlers;
    }

    /** Reads an object with the request's method, range and preconditions. */
    CompletionStage<HttpResponse> read(PageRequest request, String key) {
        return call(request, route(request), key, SELECTING_HEADERS);
    }

    /** Reads an object with the request's method, but without its range and preconditions. */
    CompletionStage<HttpResponse> readWhole(PageRequest request, String key) {
        return call(request, route(request), key, Set.of());
    }

    CompletionStage<HttpResponse> head(PageRequest request, String key) {
        return call(request, ObjectRoute.HEAD_OBJECT, key, Set.of());
    }

    private static ObjectRoute route(PageRequest request) {
        return request.info().method().equals("HEAD") ? ObjectRoute.HEAD_OBJECT : ObjectRoute.GET_OBJECT;
    }

    /** Reports every error as a failed stage. */
    private CompletionStage<HttpResponse> call(
            PageRequest request, ObjectRoute route, String key, Set<String> headers) {
        S3Request head = new S3Request(
                request.info(),
                request.origin(),
                request.arrived(),
                route.rule().method(),
                new RawTarget("/" + PercentCode.encodePath(key), "", List.of()),
                request.info().headers().only(name -> POLICY_HEADERS.contains(name) || headers.contains(name)),
                Optional.of(request.bucket()));
        return CompletableFuture.completedFuture(key)
                .thenApply(text -> new Operation.OfObject(route, request.bucket(), ObjectKey.of(text)))
                .thenCompose(operation -> authorizer
                        .authorize(Principal.ANONYMOUS, operation, head)
                        .thenCompose(permissions -> handlers.apply(
                                        operation,
                                        new AuthorizedRequest(
                                                Principal.ANONYMOUS,
                                                Optional.empty(),
                                                head,
                                                request.content(),
                                                permissions,
                                                Optional.empty()))
                                .exceptionallyCompose(failure ->
                                        CompletableFuture.failedFuture(hideExistence(failure, permissions)))));
    }

    /**
     * Reports a missing key as denied if the difference would reveal which private objects exist. Unlike the S3 API, a
     * website does not always need the permission to list for this: if any object under the key would be readable,
     * then every error already implies that there is none.
     */
    private static FlareException hideExistence(Throwable failure, RequestPermissions permissions) {
        FlareException error = S3Errors.of(failure);
        boolean hidden = error.fault() == Fault.NO_SUCH_KEY && !permissions.mayList() && permissions.dependsOnObject();
        return hidden ? new FlareException(Fault.ACCESS_DENIED, "Anonymous readers may not list the bucket") : error;
    }
}
