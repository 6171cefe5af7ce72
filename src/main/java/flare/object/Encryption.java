package flare.object;

import flare.model.WrappedKey;
import flare.object.crypto.CipherWarmUp;
import java.util.Optional;

/**
 * How bytes are to be encrypted.
 *
 * @param key the client's; empty: one of the cluster's, without the client's doing
 */
public record Encryption(Optional<CustomerKey> key) {

    public static final Encryption BY_CLUSTER = new Encryption(Optional.empty());

    public WrappedKey.Mode mode() {
        return key.isPresent() ? WrappedKey.Mode.SSE_C : WrappedKey.Mode.SSE_S3;
    }

    /** Has the JVM compile the cipher, which HTTPS uses too, before it is first needed. Returns at once. */
    public static void warmUp() {
        CipherWarmUp.begin();
    }
}
