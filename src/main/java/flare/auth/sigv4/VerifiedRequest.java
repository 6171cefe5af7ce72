package flare.auth.sigv4;

import java.util.function.Supplier;

/** Proof that a request was signed by the owner of an access key. Only {@link Verifier#verify} creates it. */
public final class VerifiedRequest {

    private final SignatureClaim claim;
    private final Supplier<ChunkSignatures> chunkSignatures;

    VerifiedRequest(Version4Claim claim, SigningKey key) {
        this.claim = claim;
        this.chunkSignatures = () -> new ChunkSignatures(key, claim.time(), claim.signature());
    }

    VerifiedRequest(Version2Claim claim) {
        this.claim = claim;
        this.chunkSignatures = () -> {
            throw new IllegalStateException("Signature Version 2 cannot have signed chunks");
        };
    }

    /** Returns the signed {@code x-amz-content-sha256} value. The caller must still verify the body against it. */
    public Payload payload() {
        return claim.payload();
    }

    WireRequest request() {
        return claim.request();
    }

    /** Starts a chunk signature chain from this request's signature. */
    ChunkSignatures chunkSignatures() {
        return chunkSignatures.get();
    }
}
