package flare.sync.backup.files;

import flare.metadata.backup.BackupException;
import flare.util.CipherWarmUp;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KEM;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Encrypts or decrypts the frames of one file with AES-256-GCM. Each file has its own key, which DHKEM (RFC 9180)
 * encapsulates in the file's header. The nonce is the frame's number and a mark on the last frame. The file's name is
 * authenticated too, so no frame or file can be moved.
 */
final class FileCipher {

    static final int FRAME_BYTES = 64 * 1024;
    static final int TAG_BYTES = 16;
    static final int HEADER_BYTES = 40;

    private static final byte[] MAGIC = "FLAREBK1".getBytes(StandardCharsets.US_ASCII);
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;

    private final String file;
    private final Key key;
    private final Cipher cipher;

    private FileCipher(String file, Key key) throws GeneralSecurityException {
        CipherWarmUp.start();
        this.file = file;
        this.key = key;
        this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
    }

    static long storedBytes(long plainBytes) {
        return HEADER_BYTES + plainBytes + Math.ceilDiv(plainBytes, FRAME_BYTES) * TAG_BYTES;
    }

    /** Creates a key for a new file, and writes the file's header. */
    static FileCipher create(String file, BackupKey recipient, ByteBuffer out) {
        try {
            KEM.Encapsulated made = KEM.getInstance("DHKEM")
                    .newEncapsulator(recipient.publicKey())
                    .encapsulate(0, KEY_BYTES, "AES");
            out.put(MAGIC).put(made.encapsulation());
            return new FileCipher(file, made.key());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot create the key of " + file, e);
        }
    }

    static FileCipher open(String file, BackupKey recipient, byte[] header) throws BackupException {
        if (header.length < HEADER_BYTES || !Arrays.equals(header, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            throw new BackupException(file + " is damaged in its header");
        }
        try {
            return new FileCipher(
                    file,
                    KEM.getInstance("DHKEM")
                            .newDecapsulator(recipient.privateKey())
                            .decapsulate(Arrays.copyOfRange(header, MAGIC.length, HEADER_BYTES), 0, KEY_BYTES, "AES"));
        } catch (GeneralSecurityException e) {
            throw new BackupException(file + " is damaged in its header: " + e.getMessage());
        }
    }

    /** @param out a buffer with an array */
    void encrypt(int frame, boolean isLast, byte[] plain, int length, ByteBuffer out) {
        try {
            init(Cipher.ENCRYPT_MODE, frame, isLast);
            out.position(
                    out.position() + cipher.doFinal(plain, 0, length, out.array(), out.arrayOffset() + out.position()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot encrypt frame " + frame + " of " + file, e);
        }
    }

    void decrypt(int frame, boolean isLast, byte[] stored, int length, byte[] plain) throws BackupException {
        try {
            init(Cipher.DECRYPT_MODE, frame, isLast);
            cipher.doFinal(stored, 0, length, plain, 0);
        } catch (AEADBadTagException e) {
            throw new BackupException(
                    file + " is damaged after byte " + (HEADER_BYTES + (long) frame * (FRAME_BYTES + TAG_BYTES)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot decrypt frame " + frame + " of " + file, e);
        }
    }

    private void init(int mode, int frame, boolean isLast) throws GeneralSecurityException {
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES)
                .putLong(frame)
                .putInt(isLast ? 1 : 0)
                .array();
        cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
        cipher.updateAAD(file.getBytes(StandardCharsets.US_ASCII));
    }
}
