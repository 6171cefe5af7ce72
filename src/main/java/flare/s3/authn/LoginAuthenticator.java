package flare.s3.authn;

import flare.auth.iam.Login;
import flare.auth.sigv4.SignatureRejectedException;
import flare.s3.route.Operation;
import flare.s3.wire.RequestBody;
import flare.s3.wire.S3Request;
import flare.s3.wire.SignatureErrors;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Authenticates a request as the principal of an existing login, without a signature. */
public final class LoginAuthenticator implements Authenticator {

    private final Login login;

    public LoginAuthenticator(Login login) {
        this.login = login;
    }

    @Override
    public CompletionStage<AuthenticatedRequest> authenticate(Operation operation, S3Request head, RequestBody body) {
        try {
            return CompletableFuture.completedFuture(new AuthenticatedRequest(
                    login.principal(),
                    login.accessKey(),
                    head,
                    OpenAuthenticator.content(head, body),
                    Optional.empty()));
        } catch (SignatureRejectedException error) {
            throw SignatureErrors.translate(error);
        }
    }
}
