package flare.admin.minio;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.auth.sigv4.SecretKey;
import flare.model.ByteSize;
import flare.testing.Seed;
import flare.util.memory.MemoryBudget;
import flare.util.memory.MemoryBudget.Reservation;
import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BodyCipherTest {

    private static final SecretKey SECRET = SecretKey.of("root-sécret");

    /** Bodies that {@code mc admin user add} sent with Argon2id, on processors with and without AES instructions. */
    private static final String FROM_MC_WITH_AES =
            "V6wI6cMq4nmU7eEJQB4nCA34B2iM2h2gEF0pgaHwxj0AoylgyLbGJOXBxT7mNBWgP7FFK2i9"
                    + "y/WDji8UeZ2FGbUI+iYB8Gqo8Bpd/tKrNf7AQ0l11j+j+AO5LJObSoaLfbmWHrr1hg==";

    private static final String FROM_MC_WITH_CHACHA =
            "z3PRcrJzOI4tGtBIuI7vTezYrYPVWAgu3psfD0mb8jUBWu36T5LKRO0GuDcWLR4U1YVoyVAu"
                    + "vwLSvmQXrkox905UlC9mCFiS/mba7D4OxYauSe23bU2YdMu1pVR1iSojLqArhYaIOw==";

    /** The heap and the budget in the smallest supported container. */
    private static final ByteSize SMALL_HEAP = ByteSize.mebibytes(144);

    private final MemoryBudget budget = new MemoryBudget(ByteSize.mebibytes(60));
    private final BodyCipher cipher = new BodyCipher(budget, SMALL_HEAP);
    private final Random random = new Random(Seed.VALUE);

    private static byte[] decrypt(BodyCipher cipher, byte[] body) {
        return cipher.forCall(SECRET, true).decrypt(body).toCompletableFuture().join();
    }

    @ParameterizedTest
    @ValueSource(strings = {FROM_MC_WITH_AES, FROM_MC_WITH_CHACHA})
    void decryptsTheBodiesOfMcAndReleasesTheMemory(String body) {
        assertThat(new String(decrypt(cipher, Base64.getDecoder().decode(body)), UTF_8))
                .isEqualTo("{\"secretKey\":\"anna-secret\",\"status\":\"enabled\"}");
        assertThat(budget.reserved()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 16_384, 16_385, 32_768})
    void decryptsWhatItEncrypts(int length) {
        byte[] plain = new byte[length];
        random.nextBytes(plain);
        byte[] body = cipher.forCall(SECRET, true)
                .encrypt(plain)
                .toCompletableFuture()
                .join();
        assertThat(decrypt(cipher, body)).isEqualTo(plain);
    }

    @ParameterizedTest
    @ValueSource(strings = {FROM_MC_WITH_AES, FROM_MC_WITH_CHACHA})
    void responseHasTheFormatOfItsRequestAndNeedsNoMemory(String encoded) {
        byte[] request = Base64.getDecoder().decode(encoded);
        byte[] plain = "the new secret key".getBytes(UTF_8);
        BodyCipher.Call call = cipher.forCall(SECRET, false);
        call.decrypt(request).toCompletableFuture().join();

        Reservation transfers = budget.reserve(ByteSize.mebibytes(50).bytes());
        byte[] response = call.encrypt(plain).toCompletableFuture().join();
        transfers.close();

        assertThat(response[32]).as("algorithm").isEqualTo(request[32]);
        assertThat(Arrays.copyOfRange(response, 33, 41)).as("nonce").isNotEqualTo(Arrays.copyOfRange(request, 33, 41));
        assertThat(decrypt(cipher, response)).isEqualTo(plain);
    }

    @Test
    void rejectsChangedAndTruncatedBodies() {
        byte[] body = EncryptedBody.newKey(false, SECRET, random).encrypt(new byte[20_000], random);
        int firstFragmentEnd = 41 + 16_384 + 16;
        for (int length : new int[] {0, 41, 57, firstFragmentEnd, firstFragmentEnd + 1, body.length - 1}) {
            assertThatThrownBy(() -> decrypt(cipher, Arrays.copyOf(body, length)))
                    .hasMessageContaining("Cannot decrypt");
        }
        for (int position : new int[] {0, 32, 33, 41, body.length - 1}) {
            byte[] changed = body.clone();
            changed[position] ^= 1;
            assertThatThrownBy(() -> decrypt(cipher, changed)).hasMessageContaining("Cannot decrypt");
        }
    }

    @Test
    void doesNotStartArgon2WhileTransfersHoldTheMemory() {
        Reservation transfers = budget.reserve(ByteSize.mebibytes(9).bytes());
        assertThatThrownBy(() -> decrypt(cipher, Base64.getDecoder().decode(FROM_MC_WITH_AES)))
                .hasMessageContaining("which other requests are using");
        transfers.close();
        assertThat(budget.reserved()).isZero();
    }

    @Test
    void doesNotStartArgon2InAHeapThatCannotHoldIt() {
        BodyCipher tooSmall = new BodyCipher(budget, ByteSize.mebibytes(96));
        assertThatThrownBy(() -> decrypt(tooSmall, Base64.getDecoder().decode(FROM_MC_WITH_AES)))
                .hasMessageContaining("-Xmx128m");
    }
}
