package flare.object.crypto;

import flare.model.ByteRange;
import flare.model.CiphertextSize;

/**
 * A plaintext range to decrypt from data that was encrypted with one cipher.
 *
 * @param plainBytes the total plaintext size of that data
 * @param wanted the requested plaintext range
 */
public record EncryptedRange(FrameCipher cipher, long plainBytes, ByteRange wanted) {

    public ByteRange frames() {
        return CiphertextSize.framesOf(wanted, plainBytes);
    }
}
