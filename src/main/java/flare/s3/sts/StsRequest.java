package flare.s3.sts;

import flare.auth.iam.Accounts.Account;
import flare.auth.sigv4.AccessKeyId;
import flare.s3.wire.S3Request;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A request to STS whose parameters have been read. */
public record StsRequest(S3Request head, StsParameters parameters, Supplier<CompletionStage<Caller>> authentication) {

    /** The credentials whose signature the request carries. */
    public record Caller(AccessKeyId accessKey, Account account) {}

    /** Verifies the signature. Throws or fails unless the request is signed with valid, enabled credentials. */
    public CompletionStage<Caller> authenticate() {
        return authentication.get();
    }
}
