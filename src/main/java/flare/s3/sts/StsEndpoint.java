package flare.s3.sts;

import flare.auth.iam.Accounts;
import flare.auth.iam.SessionIssuer;
import flare.auth.sigv4.CredentialScope;
import flare.auth.sigv4.Verifier;
import flare.config.MinioBehavior;
import flare.config.S3Settings;
import flare.http.RawTarget;
import flare.model.FlareException;
import flare.s3.wire.RequestBody;
import flare.s3.wire.RequestContent;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Errors;
import flare.s3.wire.S3Request;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the STS API at the path {@code /}. Unlike an S3 request, the body is read before authentication, because it
 * names the action and because clients do not send its hash in a header.
 *
 * @see <a href="https://docs.aws.amazon.com/STS/latest/APIReference/">STS API reference</a>
 */
public final class StsEndpoint {

    static final int MAX_BODY_BYTES = 64 * 1024;

    private static final String FORM_TYPE = "application/x-www-form-urlencoded";
    private static final Logger LOG = LoggerFactory.getLogger(StsEndpoint.class);

    private final Map<String, StsAction> actions = new TreeMap<>();
    private final StsAuthenticator authenticator;
    private final Materializer materializer;
    private final MinioBehavior minio;

    /**
     * @param accounts empty on a server without credentials
     * @param otherActions actions in addition to those that are signed with an access key
     */
    public StsEndpoint(
            Optional<Accounts> accounts,
            SessionIssuer issuer,
            List<StsAction> otherActions,
            S3Settings settings,
            MinioBehavior minio,
            InstantSource clock,
            Materializer materializer) {
        boolean ignoresUnknownRoles = accounts.isEmpty() || minio.has(MinioBehavior.Rule.UNKNOWN_ROLES);
        new SignedActions(issuer, settings.rootId(), ignoresUnknownRoles)
                .all()
                .forEach(action -> actions.put(action.name(), action));
        otherActions.forEach(action -> actions.put(action.name(), action));
        Verifier verifier =
                new Verifier(new Verifier.Rules(CredentialScope.STS, settings.region(), settings.clockSkew(), false));
        this.authenticator = new StsAuthenticator(verifier, accounts, clock);
        this.materializer = materializer;
        this.minio = minio;
    }

    /** Returns true if a request that has no bucket in its host name is for STS. */
    public static boolean matches(String method, RawTarget target, RequestBody body) {
        if (!target.rawPath().equals("/")) {
            return false;
        }
        if (target.parameter(StsParameters.ACTION).isPresent()) {
            return method.equals("POST") || method.equals("GET");
        }
        return method.equals("POST")
                && body.contentType().orElse("").toLowerCase(Locale.ROOT).startsWith(FORM_TYPE);
    }

    /**
     * Serves a request. The returned stage never fails.
     *
     * @param onAction receives the name of the action as soon as it is known
     */
    public CompletionStage<HttpResponse> serve(S3Request head, RequestBody body, Consumer<String> onAction) {
        return CompletableFuture.completedFuture(body)
                .thenCompose(this::read)
                .thenCompose(content -> run(head, body, content.toArray(), onAction))
                .exceptionally(failure -> errorResponse(head.id(), failure))
                .thenApply(response -> response.addHeader(RawHeader.create("x-amzn-RequestId", head.id()))
                        .addHeader(RawHeader.create("Cache-Control", "no-store")));
    }

    private CompletionStage<HttpResponse> run(
            S3Request head, RequestBody body, byte[] content, Consumer<String> onAction) {
        StsParameters parameters = StsParameters.parse(head.target().rawQuery(), content, minio);
        StsAction action = select(parameters);
        onAction.accept(action.name());
        parameters.requireKnown(action);
        return action.handler()
                .handle(new StsRequest(head, parameters, () -> authenticator.authenticate(head, body, content)))
                .thenApply(result -> Responses.xml(200, StsXml.response(action.name(), result, head.id())));
    }

    private StsAction select(StsParameters parameters) {
        Optional<String> name = parameters.optional(StsParameters.ACTION);
        Optional<StsAction> action = name.map(actions::get);
        if (action.isPresent()) {
            return action.get();
        }
        String supported = "Flare supports the STS actions " + String.join(", ", actions.keySet());
        throw name.isEmpty()
                ? new StsException(400, "MissingAction", "The parameter Action is missing. " + supported)
                : new StsException(
                        400,
                        "InvalidAction",
                        "The action " + StsParameters.printable(name.get()) + " is not supported. " + supported
                                + ". It has no IAM API: manage users with the command 'flare user'");
    }

    private CompletionStage<ByteString> read(RequestBody body) {
        RequestBody.requireAtMost(body.declaredLength().orElse(0L), MAX_BODY_BYTES);
        return RequestContent.unverified(body).collect(MAX_BODY_BYTES, materializer);
    }

    private static HttpResponse errorResponse(String requestId, Throwable failure) {
        StsException error;
        if (FlareException.unwrap(failure) instanceof StsException own) {
            error = own;
            LOG.debug("Request {} rejected: {}", requestId, error.getMessage());
        } else {
            FlareException shared = S3Errors.of(failure);
            S3Errors.log(requestId, shared);
            error = StsException.of(shared);
        }
        return Responses.xml(error.status(), StsXml.error(error, requestId)).addAttribute(Responses.CODE, error::code);
    }
}
