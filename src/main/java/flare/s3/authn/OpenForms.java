package flare.s3.authn;

import flare.auth.iam.Principal;
import flare.model.BucketName;
import flare.s3.authn.PostPolicy.AllowedLength;
import flare.s3.wire.ObjectHeaders;
import flare.telemetry.audit.AuditEntry;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Accepts every form without verifying its signature, but still enforces its policy. */
public final class OpenForms implements Forms {

    private final Clock clock;

    public OpenForms(Clock clock) {
        this.clock = clock;
    }

    @Override
    public CompletionStage<Signed> check(
            Principal sender, BucketName bucket, Map<String, String> fields, AuditEntry audit) {
        String policy = fields.get("policy");
        AllowedLength length = policy == null
                ? AllowedLength.ANY
                : PostPolicyParser.parse(new String(ObjectHeaders.decodeBase64(policy), StandardCharsets.UTF_8))
                        .check(fields, bucket, clock.instant());
        return CompletableFuture.completedFuture(new Signed(sender, Optional.empty(), length, Optional.empty()));
    }
}
