package flare.metadata.state;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** How a listing rolls keys up: those that share the text from the prefix up to the delimiter are one common prefix. */
record CommonPrefixes(byte[] prefix, byte[] delimiter) {

    /** The text up to the first delimiter behind the prefix, with it; null if there is none. */
    byte @Nullable [] prefixOf(byte[] key) {
        if (delimiter.length == 0) {
            return null;
        }
        for (int at = prefix.length; at + delimiter.length <= key.length; at++) {
            if (key[at] == delimiter[0]
                    && Arrays.equals(key, at, at + delimiter.length, delimiter, 0, delimiter.length)) {
                return Arrays.copyOf(key, at + delimiter.length);
            }
        }
        return null;
    }

    /**
     * The common prefix that a mark of a listing is or lies in: behind such a mark the listing goes on behind all of it, as S3
     * has it. Null if there is none.
     */
    byte @Nullable [] enclosing(byte[] mark) {
        boolean isInside =
                mark.length >= prefix.length && Arrays.equals(mark, 0, prefix.length, prefix, 0, prefix.length);
        return isInside ? prefixOf(mark) : null;
    }
}
