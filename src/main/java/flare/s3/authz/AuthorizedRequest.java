package flare.s3.authz;

import flare.auth.iam.Principal;
import flare.auth.sigv4.AccessKeyId;
import flare.s3.authn.AuthenticatedRequest;
import flare.s3.authn.CredentialCheck;
import flare.s3.route.Operation;
import flare.s3.wire.RequestContent;
import flare.s3.wire.S3Request;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The request that handlers receive. Its {@link RequestPermissions} come from an {@link Authorizer}. */
public record AuthorizedRequest(
        Principal principal,
        Optional<AccessKeyId> accessKey,
        S3Request head,
        RequestContent content,
        RequestPermissions permissions,
        Optional<CredentialCheck> credentialCheck) {

    public static AuthorizedRequest of(AuthenticatedRequest request, RequestPermissions permissions) {
        return new AuthorizedRequest(
                request.principal(),
                request.accessKey(),
                request.head(),
                request.content(),
                permissions,
                request.credentialCheck());
    }

    /** Checks a long-running request against the current credentials and policies. */
    public CompletionStage<RequestPermissions> authorizeAgain(Authorizer authorizer, Operation operation) {
        return credentialCheck
                .map(CredentialCheck::repeat)
                .orElseGet(() -> CompletableFuture.completedFuture(principal))
                .thenCompose(current -> authorizer.authorize(current, operation, head));
    }
}
