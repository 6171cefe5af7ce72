package flare.s3.authn;

import flare.auth.iam.Principal;
import flare.auth.sigv4.ChunkedBody;
import flare.auth.sigv4.ChunkedFraming;
import flare.auth.sigv4.Payload;
import flare.auth.sigv4.PayloadMode;
import flare.auth.sigv4.SignatureRejectedException;
import flare.s3.route.Operation;
import flare.s3.route.Router;
import flare.s3.wire.RequestBody;
import flare.s3.wire.RequestContent;
import flare.s3.wire.S3Request;
import flare.s3.wire.SignatureErrors;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Accepts every request. Used when no credentials are configured, in which case the server listens only on loopback.
 * Signatures and session tokens cannot be verified, but the body's hash and chunked encoding are still checked.
 */
public final class OpenAuthenticator implements Authenticator {

    @Override
    public CompletionStage<AuthenticatedRequest> authenticate(Operation operation, S3Request head, RequestBody body) {
        boolean signed = head.headers().has("authorization")
                || head.target().parameter("X-Amz-Signature").isPresent();
        S3Request complete = head.withSignedParameters();
        if (signed || head.target().parameter(Router.V2_ACCESS_KEY).isPresent()) {
            complete = SessionTokens.removeFrom(complete);
        }
        Principal principal = signed ? Principal.ROOT : Principal.ANONYMOUS;
        CredentialCheck check = () -> CompletableFuture.completedFuture(principal);
        try {
            return CompletableFuture.completedFuture(new AuthenticatedRequest(
                    principal, Optional.empty(), complete, content(head, body), Optional.of(check)));
        } catch (SignatureRejectedException error) {
            throw SignatureErrors.translate(error);
        }
    }

    /** Returns the body, checked against its declared hash or chunk framing. Chunk signatures are not verified. */
    static RequestContent content(S3Request head, RequestBody body) {
        Optional<String> declared = head.headers().first(SignatureAuthenticator.PAYLOAD_HEADER);
        if (declared.isEmpty()) {
            return RequestContent.unverified(body);
        }
        Payload payload = new Payload(declared.get());
        PayloadMode mode = payload.mode();
        if (mode.isChunked()) {
            ChunkedFraming framing = ChunkedFraming.of(mode, WireHead.of(head, body));
            return RequestContent.chunked(body, ChunkedBody.unverified(framing));
        }
        return mode == PayloadMode.HASHED
                ? RequestContent.hashed(body, HexFormat.of().parseHex(payload.text()))
                : RequestContent.unverified(body);
    }
}
