package flare.auth.sigv4;

import flare.util.Hashes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Instant;

/**
 * The signature chain of an aws-chunked body. Each signature covers its chunk and the previous signature, starting with
 * the request's signature. Chunks therefore cannot be changed, dropped, reordered or copied from another request. Not
 * thread-safe.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/API/sigv4-streaming.html">Transferring payload in multiple
 *     chunks</a>
 */
final class ChunkSignatures {

    private final SigningKey key;
    private final Instant time;
    private final MessageDigest digest = Hashes.sha256();
    private Signature previous;
    private long chunk;

    ChunkSignatures(SigningKey key, Instant time, Signature seed) {
        this.key = key;
        this.time = time;
        this.previous = seed;
    }

    void update(ByteBuffer bytes) {
        digest.update(bytes);
    }

    /** Ends the current chunk and returns its expected signature. */
    Signature next() {
        previous = key.signChunk(time, previous, Sha256.hex(digest.digest()));
        chunk++;
        return previous;
    }

    /** Returns the expected signature for the trailers, given as one {@code name:value} line each. */
    Signature trailer(String lines) {
        previous = key.signTrailer(time, previous, lines);
        return previous;
    }

    void verifyChunk(Signature claimed) {
        if (!next().matches(claimed)) {
            throw new SignatureRejectedException(
                    SignatureFault.SIGNATURE_MISMATCH, "The signature of chunk " + chunk + " does not match");
        }
    }

    void verifyTrailer(String lines, Signature claimed) {
        if (!trailer(lines).matches(claimed)) {
            throw new SignatureRejectedException(
                    SignatureFault.SIGNATURE_MISMATCH, "The signature of the trailer does not match");
        }
    }
}
