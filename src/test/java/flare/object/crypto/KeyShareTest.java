package flare.object.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyShareTest {

    private static final SecretKey256 KEY = SecretKey256.of(
            HexFormat.of().parseHex("000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f"));

    /** The lines come from an independent implementation. New shares must keep combining with stored ones. */
    @Test
    void theSharesOfAKeyNeverChange() {
        byte[] file = KeyShare.format(List.of(KeyShare.of(KEY, 1), KeyShare.of(KEY, 200)));

        assertThat(new String(file, StandardCharsets.US_ASCII).lines())
                .endsWith(
                        "v1 b6e5a7ad4caf771c 1 54722316c7e6e7a11b02c292f261b4399b6432fbc298a0c0ace151078b5e15bf",
                        "v1 b6e5a7ad4caf771c 200 e9cea2f22c45cd527f507b56a7a278d5f2587a0acd717706f2349338dd8e47cc");
    }

    @Test
    void everyNumberCombinesWithAnotherButNotWithItself() {
        for (int number = 1; number <= KeyShare.MAX_NUMBER; number++) {
            KeyShare share = KeyShare.of(KEY, number);
            KeyShare other = KeyShare.of(KEY, number % KeyShare.MAX_NUMBER + 1);

            assertThat(KeyShare.combine(KeyShare.parse(KeyShare.format(List.of(share, other)))))
                    .containsOnlyKeys(KEY.fingerprint());
            assertThat(KeyShare.combine(List.of(share, share))).isEmpty();
        }
    }
}
