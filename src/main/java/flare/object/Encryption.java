package flare.object;

import flare.model.encryption.KmsKey;
import flare.model.encryption.WrappedKey;
import flare.util.CipherWarmUp;
import java.util.Optional;

/** The requested encryption: SSE-C with the client's key, SSE-KMS with a named key, or SSE-S3 if both are empty. */
public record Encryption(Optional<CustomerKey> key, Optional<KmsKey> kms) {

    public static final Encryption SSE_S3 = new Encryption(Optional.empty());

    public Encryption {
        if (key.isPresent() && kms.isPresent()) {
            throw new IllegalArgumentException(
                    "SSE-C cannot be combined with the named key " + kms.get().id());
        }
    }

    public Encryption(Optional<CustomerKey> key) {
        this(key, Optional.empty());
    }

    public static Encryption of(KmsKey kms) {
        return new Encryption(Optional.empty(), Optional.of(kms));
    }

    public WrappedKey.Mode mode() {
        if (kms.isPresent()) {
            return WrappedKey.Mode.SSE_KMS;
        }
        return key.isPresent() ? WrappedKey.Mode.SSE_C : WrappedKey.Mode.SSE_S3;
    }

    /** Warms up AES-GCM in the background, so that the first encrypted objects and HTTPS requests are fast. */
    public static void warmUp() {
        CipherWarmUp.start();
    }
}
