package flare.object.crypto;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.bouncycastle.crypto.prng.FixedSecureRandom;
import org.bouncycastle.crypto.threshold.ShamirSecretSplitter;
import org.bouncycastle.crypto.threshold.ShamirSecretSplitter.Algorithm;
import org.bouncycastle.crypto.threshold.ShamirSplitSecret;
import org.bouncycastle.crypto.threshold.ShamirSplitSecretShare;

/** Shamir's secret sharing with a threshold of two. A separate class, so that only a store with shares loads the library. */
final class Shamir {

    static final int THRESHOLD = 2;

    private Shamir() {}

    static byte[] share(SecretKey256 key, int number) {
        try {
            return ShamirSecretSplitter.getInstance(
                            Algorithm.AES, SecretKey256.BYTES, new FixedSecureRandom(key.shareCoefficient()))
                    .resplit(key.bytes(), THRESHOLD, Math.max(THRESHOLD, number))
                    .getSecretShares()[number - 1]
                    .getEncoded();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a wrong key if a share is damaged. The numbers must differ. */
    static SecretKey256 combine(byte[] one, int oneNumber, byte[] other, int otherNumber) {
        ShamirSplitSecretShare[] pair = {
            new ShamirSplitSecretShare(one, oneNumber), new ShamirSplitSecretShare(other, otherNumber)
        };
        try {
            return SecretKey256.of(
                    ShamirSplitSecret.getInstance(Algorithm.AES, pair).getSecret());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
