package flare.admin.minio;

import flare.auth.sigv4.SecretKey;
import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.util.DaemonThreads;
import flare.util.memory.MemoryBudget;
import flare.util.memory.MemoryBudget.Reservation;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Encrypts and decrypts bodies one at a time on its own thread, because a key derivation blocks the thread and Argon2
 * needs a large part of a small heap. The thread ends when it is idle. The caller limits the number of waiting bodies.
 */
final class BodyCipher {

    /** The smallest heap that holds Argon2's memory next to an idle server. Some collectors report less than -Xmx. */
    private static final ByteSize MIN_HEAP = ByteSize.mebibytes(120);

    /** The part of the memory budget that must stay free for other requests, if the budget is large enough. */
    private static final long HEADROOM_BYTES = ByteSize.mebibytes(24).bytes();

    /** On a small heap, Argon2 may exceed the budget, but only while other requests use no more than this. */
    private static final long NEARLY_IDLE_BYTES = ByteSize.mebibytes(8).bytes();

    private static final int IDLE_SECONDS = 5;

    private final MemoryBudget budget;
    private final ByteSize heap;
    private final SecureRandom random = new SecureRandom();
    private final Executor thread = new ThreadPoolExecutor(
            0,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            DaemonThreads.named("minio-admin-cipher"));

    BodyCipher(MemoryBudget budget, ByteSize heap) {
        this.budget = budget;
        this.heap = heap;
    }

    /** @param readsPbkdf2 true if the client can decrypt the format that needs no memory */
    Call forCall(SecretKey secret, boolean readsPbkdf2) {
        return new Call(secret, readsPbkdf2);
    }

    /**
     * The cipher of one call. Its stages fail with SLOW_DOWN if other requests hold the memory, and MinIO's clients then
     * retry. A response reuses the key of an encrypted request, so it cannot fail after the call has made its change.
     */
    final class Call {

        private final SecretKey secret;
        private final boolean readsPbkdf2;
        private volatile Optional<EncryptedBody> requestKey = Optional.empty();

        private Call(SecretKey secret, boolean readsPbkdf2) {
            this.secret = secret;
            this.readsPbkdf2 = readsPbkdf2;
        }

        CompletionStage<byte[]> decrypt(byte[] body) {
            return CompletableFuture.supplyAsync(
                    () -> {
                        EncryptedBody.requireFormat(body);
                        EncryptedBody key =
                                derive(EncryptedBody.needsArgon2(body), () -> EncryptedBody.keyOf(body, secret));
                        requestKey = Optional.of(key);
                        return key.decrypt(body);
                    },
                    thread);
        }

        CompletionStage<byte[]> encrypt(byte[] plain) {
            return CompletableFuture.supplyAsync(
                    () -> requestKey.orElseGet(this::newKey).encrypt(plain, random), thread);
        }

        private EncryptedBody newKey() {
            return derive(!readsPbkdf2, () -> EncryptedBody.newKey(!readsPbkdf2, secret, random));
        }
    }

    private EncryptedBody derive(boolean argon2, Supplier<EncryptedBody> derivation) {
        Reservation memory = argon2 ? reserveForArgon2() : budget.reserve(0);
        try (memory) {
            return derivation.get();
        }
    }

    private Reservation reserveForArgon2() {
        String need = "The encryption of this call needs " + new ByteSize(Argon2.HEAP_BYTES).format() + " of memory";
        if (heap.bytes() < MIN_HEAP.bytes()) {
            throw new FlareException(
                    Fault.NOT_IMPLEMENTED,
                    need + ", but the server's whole heap has only " + heap.format()
                            + ". Start the server with at least -Xmx128m, or use `flare user` instead");
        }
        long headroom = Math.min(HEADROOM_BYTES, budget.limit() - Argon2.HEAP_BYTES - NEARLY_IDLE_BYTES);
        return budget.tryReserve(Argon2.HEAP_BYTES, headroom)
                .orElseThrow(() -> new FlareException(
                                Fault.SLOW_DOWN,
                                need + ", which other requests are using. Try again, or use `flare user` instead")
                        .shownToClients());
    }
}
