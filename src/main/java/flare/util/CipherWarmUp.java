package flare.util;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Warms up AES-GCM, which is used for HTTPS, encrypted objects and backups. The JVM uses the CPU's AES instructions only after
 * several thousand calls, regardless of how much data each call processes. Until then, the cipher is about fifty times
 * slower.
 */
public final class CipherWarmUp {

    private static final int CALLS = 20_000;
    private static final int BYTES = 256;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private static final AtomicBoolean STARTED = new AtomicBoolean();

    private CipherWarmUp() {}

    /** Starts the warm-up in a background thread, once per JVM. It takes about a second. */
    public static void start() {
        if (!STARTED.get() && STARTED.compareAndSet(false, true)) {
            DaemonThreads.start("flare-cipher-warm-up", CipherWarmUp::exercise);
        }
    }

    /** Encrypts and decrypts zeros with an all-zero key. Nothing here is secret. */
    private static void exercise() {
        SecretKeySpec key = new SecretKeySpec(new byte[32], "AES");
        byte[] plain = new byte[BYTES];
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            for (int call = 0; call < CALLS; call++) {
                GCMParameterSpec nonce = new GCMParameterSpec(
                        TAG_BITS, ByteBuffer.allocate(NONCE_BYTES).putInt(call).array());
                cipher.init(Cipher.ENCRYPT_MODE, key, nonce);
                byte[] ciphertext = cipher.doFinal(plain);
                cipher.init(Cipher.DECRYPT_MODE, key, nonce);
                plain = cipher.doFinal(ciphertext);
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM is not available", e);
        }
    }
}
