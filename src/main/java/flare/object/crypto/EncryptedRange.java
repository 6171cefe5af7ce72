package flare.object.crypto;

import flare.model.ByteRange;
import flare.model.CiphertextSize;

/**
 * A range of bytes that were encrypted together, and what opens them.
 *
 * @param plainBytes of all that was encrypted together
 * @param wanted plain bytes
 */
public record EncryptedRange(FrameCipher cipher, long plainBytes, ByteRange wanted) {

    /** Encrypted bytes that hold the range. */
    public ByteRange pieces() {
        return CiphertextSize.framesOf(wanted, plainBytes);
    }
}
