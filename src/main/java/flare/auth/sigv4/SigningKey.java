package flare.auth.sigv4;

import flare.util.Hashes;
import java.time.Instant;

final class SigningKey {

    static final String ALGORITHM = "AWS4-HMAC-SHA256";

    private final byte[] key;
    private final String scope;

    SigningKey(SecretKey secret, CredentialScope scope) {
        this.key = secret.derive(scope);
        this.scope = scope.text();
    }

    Signature signRequest(Instant time, String canonicalRequest) {
        return sign(stringToSign(time, scope, canonicalRequest));
    }

    static String stringToSign(Instant time, String scope, String canonicalRequest) {
        return head(ALGORITHM, time, scope) + Hashes.sha256Hex(canonicalRequest);
    }

    /** @param chunkHash the hex SHA-256 hash of the chunk's bytes */
    Signature signChunk(Instant time, Signature previous, String chunkHash) {
        // The string to sign includes a hash of the chunk's headers, which are always empty.
        return sign(head("AWS4-HMAC-SHA256-PAYLOAD", time, scope) + previous.text() + "\n" + Sha256.EMPTY + "\n"
                + chunkHash);
    }

    /** @param lines each trailer as {@code name:value}, followed by a line feed */
    Signature signTrailer(Instant time, Signature previous, String lines) {
        return sign(head("AWS4-HMAC-SHA256-TRAILER", time, scope) + previous.text() + "\n" + Hashes.sha256Hex(lines));
    }

    Signature sign(String text) {
        return Signature.of(Sha256.hex(Sha256.hmac(key, text)));
    }

    private static String head(String algorithm, Instant time, String scope) {
        return algorithm + "\n" + AmzDate.format(time) + "\n" + scope + "\n";
    }
}
