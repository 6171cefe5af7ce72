package flare.harness;

import java.util.Arrays;
import java.util.SplittableRandom;

/** An object body generated from a seed, so that tests can verify it without keeping its bytes. */
record Body(long seed, int length) {

    byte[] bytes() {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return bytes;
    }

    boolean is(byte[] bytes) {
        return bytes.length == length && Arrays.equals(bytes, bytes());
    }
}
