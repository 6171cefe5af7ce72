package flare.object.crypto;

import flare.model.CiphertextSize;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import org.apache.pekko.util.ByteString;

/**
 * Encrypts bytes incrementally, starting at a frame boundary. Each call returns the ciphertext of its input, plus the
 * tags of the frames that end in it. At most a partial cipher block is held back, so a slow body is not delayed
 * further. Not thread-safe.
 */
final class Encryptor {

    private static final int BLOCK_BYTES = 16;

    private final FrameCipher pieces;
    private final Cipher cipher = FrameCipher.cipher();
    private long piece;
    private int leftInPiece;

    Encryptor(FrameCipher pieces, long firstPiece) {
        this.pieces = pieces;
        this.piece = firstPiece;
    }

    ByteString seal(ByteString plain) {
        byte[] bytes = plain.toArrayUnsafe();
        byte[] sealed = new byte
                [bytes.length
                        + CiphertextSize.TAG_BYTES * (bytes.length / CiphertextSize.PLAIN_FRAME_BYTES + 2)
                        + BLOCK_BYTES];
        int at = 0;
        int from = 0;
        while (from < bytes.length) {
            if (leftInPiece == 0) {
                pieces.beginSealing(cipher, piece++);
                leftInPiece = CiphertextSize.PLAIN_FRAME_BYTES;
            }
            int length = Math.min(leftInPiece, bytes.length - from);
            leftInPiece -= length;
            at += some(bytes, from, length, sealed, at);
            from += length;
        }
        return ByteString.fromArrayUnsafe(sealed, 0, at);
    }

    private int some(byte[] plain, int from, int length, byte[] sealed, int at) {
        try {
            return leftInPiece > 0
                    ? cipher.update(plain, from, length, sealed, at)
                    : cipher.doFinal(plain, from, length, sealed, at);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot encrypt frame " + (piece - 1), e);
        }
    }

    /** Completes the last frame, unless it was already full. */
    ByteString finish() {
        if (leftInPiece == 0) {
            return ByteString.emptyByteString();
        }
        leftInPiece = 0;
        try {
            return ByteString.fromArrayUnsafe(cipher.doFinal());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot encrypt frame " + (piece - 1), e);
        }
    }
}
