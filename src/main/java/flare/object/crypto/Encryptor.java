package flare.object.crypto;

import flare.model.CiphertextSize;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import org.apache.pekko.util.ByteString;

/**
 * Encrypts bytes as they come, from the beginning of a piece on. Each call answers what it was given, encrypted, with the tags of
 * pieces that end in it: nothing is held back but parts of a block of the cipher, so that a slow body goes on as slowly as it comes. For
 * one thread.
 */
final class Encryptor {

    private static final int BLOCK_BYTES = 16;

    private final FrameCipher pieces;
    private final Cipher cipher = FrameCipher.cipher();
    private long piece;
    private int leftInPiece;

    /** @param firstPiece that the bytes begin with */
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
            throw new IllegalStateException("piece " + (piece - 1), e);
        }
    }

    /** The end of the last piece, unless that was a whole one. */
    ByteString finish() {
        if (leftInPiece == 0) {
            return ByteString.emptyByteString();
        }
        leftInPiece = 0;
        try {
            return ByteString.fromArrayUnsafe(cipher.doFinal());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("piece " + (piece - 1), e);
        }
    }
}
