package flare.object.crypto;

import flare.model.CiphertextSize;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES-256-GCM over one run of bytes, in pieces that are numbered from 0 on. The number is the nonce: a piece in another one's place
 * does not open.
 *
 * <p><b>No nonce is ever used twice with one key</b>, which would give away what was encrypted. The key is made of a salt that is
 * drawn anew for each attempt to store bytes ({@link SecretKey256#pieces}), and an attempt encrypts each of its pieces once. What is
 * sent to several nodes, or again to another node, are the encrypted bytes; a client that sends its object again, and a command that
 * is built again, begin a new attempt.
 */
public final class FrameCipher {

    private static final String GCM = "AES/GCM/NoPadding";
    private static final int NONCE_BYTES = 12;

    private final SecretKeySpec key;

    FrameCipher(SecretKeySpec key) {
        this.key = key;
    }

    /** A piece that is not what was encrypted, or not under this key or in this place. */
    static final class WrongPieceException extends Exception {
        private static final long serialVersionUID = 1;

        WrongPieceException(long piece, Throwable cause) {
            super("piece " + piece + " is not what was encrypted", cause);
        }
    }

    static Cipher cipher() {
        CipherWarmUp.begin();
        try {
            return Cipher.getInstance(GCM);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + GCM, e);
        }
    }

    /** Makes the cipher encrypt one piece. */
    void beginSealing(Cipher cipher, long piece) {
        begin(cipher, Cipher.ENCRYPT_MODE, piece);
    }

    /**
     * Opens one piece, which lies with its tag at {@code from}, into the same place of {@code plain}.
     *
     * @return how many plain bytes it gave
     */
    int open(Cipher cipher, long piece, byte[] sealed, int from, int length, byte[] plain) throws WrongPieceException {
        begin(cipher, Cipher.DECRYPT_MODE, piece);
        try {
            return cipher.doFinal(sealed, from, length, plain, from);
        } catch (AEADBadTagException e) {
            throw new WrongPieceException(piece, e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("piece " + piece + " of " + length + " bytes", e);
        }
    }

    private void begin(Cipher cipher, int mode, long piece) {
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES)
                .putLong(NONCE_BYTES - Long.BYTES, piece)
                .array();
        try {
            cipher.init(mode, key, new GCMParameterSpec(CiphertextSize.TAG_BYTES * Byte.SIZE, nonce));
        } catch (InvalidKeyException | InvalidAlgorithmParameterException e) {
            throw new IllegalStateException("piece " + piece, e);
        }
    }
}
