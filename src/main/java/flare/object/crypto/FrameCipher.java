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
 * AES-256-GCM over data that is split into frames, numbered from 0. The frame number is the nonce, so a frame that has
 * been moved fails authentication.
 *
 * <p><b>A nonce must never be used twice with one key</b>, because that would reveal plaintext. The key is derived from
 * a salt that is generated for each upload attempt ({@link SecretKey256#pieces}), and an attempt encrypts each frame
 * only once. All copies, including replacement copies, receive the same ciphertext. A client's retry and a rebuilt
 * command each start a new attempt.
 */
public final class FrameCipher {

    private static final String GCM = "AES/GCM/NoPadding";
    private static final int NONCE_BYTES = 12;

    private final SecretKeySpec key;

    FrameCipher(SecretKeySpec key) {
        this.key = key;
    }

    /** Thrown if a frame fails authentication: it is corrupt, was moved, or belongs to another key. */
    static final class WrongPieceException extends Exception {
        private static final long serialVersionUID = 1;

        WrongPieceException(long piece, Throwable cause) {
            super("frame " + piece + " failed authentication", cause);
        }
    }

    static Cipher cipher() {
        CipherWarmUp.begin();
        try {
            return Cipher.getInstance(GCM);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(GCM + " is not available", e);
        }
    }

    /** Initializes the cipher to encrypt one frame. */
    void beginSealing(Cipher cipher, long piece) {
        begin(cipher, Cipher.ENCRYPT_MODE, piece);
    }

    /** Decrypts the frame at {@code from} to the same offset of {@code plain}, and returns the plaintext length. */
    int open(Cipher cipher, long piece, byte[] sealed, int from, int length, byte[] plain) throws WrongPieceException {
        begin(cipher, Cipher.DECRYPT_MODE, piece);
        try {
            return cipher.doFinal(sealed, from, length, plain, from);
        } catch (AEADBadTagException e) {
            throw new WrongPieceException(piece, e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot decrypt frame " + piece + " of " + length + " bytes", e);
        }
    }

    private void begin(Cipher cipher, int mode, long piece) {
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES)
                .putLong(NONCE_BYTES - Long.BYTES, piece)
                .array();
        try {
            cipher.init(mode, key, new GCMParameterSpec(CiphertextSize.TAG_BYTES * Byte.SIZE, nonce));
        } catch (InvalidKeyException | InvalidAlgorithmParameterException e) {
            throw new IllegalStateException("Cannot initialize the cipher for frame " + piece, e);
        }
    }
}
