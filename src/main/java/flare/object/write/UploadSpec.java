package flare.object.write;

import flare.model.WrappedKey;
import flare.object.BodyChecks;
import flare.object.crypto.SecretKey256;
import java.util.Optional;

/**
 * What a client said of a body before it sent it.
 *
 * @param length announced bytes, empty when only the stream's end tells
 * @param contentMd5 16 bytes
 * @param key that it is to be encrypted with; empty: it is not
 * @param secret whether the key is the client's, and nothing is to be told of the bytes without it
 */
record UploadSpec(
        Optional<Long> length,
        Optional<byte[]> contentMd5,
        BodyChecks checks,
        Optional<SecretKey256> key,
        boolean secret) {

    UploadSpec(Optional<Long> length, Optional<byte[]> contentMd5, BodyChecks checks) {
        this(length, contentMd5, checks, Optional.empty(), false);
    }

    UploadSpec encrypted(SecretKey256 with, WrappedKey.Mode mode) {
        return new UploadSpec(length, contentMd5, checks, Optional.of(with), mode == WrappedKey.Mode.SSE_C);
    }
}
