package flare.object.crypto;

import flare.model.CiphertextSize;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import org.apache.pekko.util.ByteString;

/**
 * Encrypts bytes incrementally, starting at a frame boundary. Each call returns the ciphertext of its input, plus the
 * authentication tags of any frames that the input completes. Less than one cipher block is buffered, so encryption
 * does not delay a body that arrives slowly. Not thread-safe.
 */
final class Encryptor implements CipherFlows.Converter {

    private static final int BLOCK_BYTES = 16;

    private final FrameCipher frameCipher;
    private final Cipher cipher = FrameCipher.cipher();
    private long frame;
    private int leftInFrame;

    Encryptor(FrameCipher frameCipher, long firstFrame) {
        this.frameCipher = frameCipher;
        this.frame = firstFrame;
    }

    @Override
    public ByteString update(ByteString plain) {
        byte[] bytes = plain.toArrayUnsafe();
        byte[] ciphertext = new byte
                [bytes.length
                        + CiphertextSize.TAG_BYTES * (bytes.length / CiphertextSize.PLAIN_FRAME_BYTES + 2)
                        + BLOCK_BYTES];
        int at = 0;
        int from = 0;
        while (from < bytes.length) {
            if (leftInFrame == 0) {
                frameCipher.initEncryption(cipher, frame++);
                leftInFrame = CiphertextSize.PLAIN_FRAME_BYTES;
            }
            int length = Math.min(leftInFrame, bytes.length - from);
            leftInFrame -= length;
            at += encryptPart(bytes, from, length, ciphertext, at);
            from += length;
        }
        return ByteString.fromArrayUnsafe(ciphertext, 0, at);
    }

    private int encryptPart(byte[] plain, int from, int length, byte[] ciphertext, int at) {
        try {
            return leftInFrame > 0
                    ? cipher.update(plain, from, length, ciphertext, at)
                    : cipher.doFinal(plain, from, length, ciphertext, at);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot encrypt frame " + (frame - 1), e);
        }
    }

    @Override
    public ByteString finish() {
        if (leftInFrame == 0) {
            return ByteString.emptyByteString();
        }
        leftInFrame = 0;
        try {
            return ByteString.fromArrayUnsafe(cipher.doFinal());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot encrypt frame " + (frame - 1), e);
        }
    }
}
