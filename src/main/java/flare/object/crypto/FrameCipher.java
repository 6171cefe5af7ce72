package flare.object.crypto;

import flare.model.CiphertextSize;
import flare.util.CipherWarmUp;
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
 * a salt that is generated for each upload attempt ({@link SecretKey256#frameCipher}), and an attempt encrypts each
 * frame only once. All copies, including replacement copies, receive the same ciphertext. Every retry of an upload,
 * whether by the client or by the server, is a new attempt.
 */
public final class FrameCipher {

    private static final String GCM = "AES/GCM/NoPadding";
    private static final int NONCE_BYTES = 12;

    private final SecretKeySpec key;

    FrameCipher(SecretKeySpec key) {
        this.key = key;
    }

    /** Thrown if a frame fails authentication: it is corrupt, was moved, or belongs to another key. */
    static final class CorruptFrameException extends Exception {
        private static final long serialVersionUID = 1;

        CorruptFrameException(long frame, Throwable cause) {
            super("frame " + frame + " failed authentication", cause);
        }
    }

    static Cipher cipher() {
        CipherWarmUp.start();
        try {
            return Cipher.getInstance(GCM);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(GCM + " is not available", e);
        }
    }

    void initEncryption(Cipher cipher, long frame) {
        init(cipher, Cipher.ENCRYPT_MODE, frame);
    }

    /** Decrypts a frame into {@code plain} at {@code offset}, and returns the plaintext length. */
    int decrypt(Cipher cipher, long frame, ByteBuffer ciphertext, byte[] plain, int offset)
            throws CorruptFrameException {
        int length = ciphertext.remaining();
        init(cipher, Cipher.DECRYPT_MODE, frame);
        try {
            return cipher.doFinal(
                    ciphertext.array(), ciphertext.arrayOffset() + ciphertext.position(), length, plain, offset);
        } catch (AEADBadTagException e) {
            throw new CorruptFrameException(frame, e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot decrypt frame " + frame + " of " + length + " bytes", e);
        }
    }

    private void init(Cipher cipher, int mode, long frame) {
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES)
                .putLong(NONCE_BYTES - Long.BYTES, frame)
                .array();
        try {
            cipher.init(mode, key, new GCMParameterSpec(CiphertextSize.TAG_BYTES * Byte.SIZE, nonce));
        } catch (InvalidKeyException | InvalidAlgorithmParameterException e) {
            throw new IllegalStateException("Cannot initialize the cipher for frame " + frame, e);
        }
    }
}
