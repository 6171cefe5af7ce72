package flare.sync.backup.files;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a backup, a bundle or an index.
 *
 * @param number the number of the backup for which it was written
 * @param suffix a random value, so that two runs never write the same file
 */
public record Name(long number, long suffix) implements Comparable<Name> {

    private static final Pattern FORMAT = Pattern.compile("(\\d{10})-([0-9a-f]{16})(-\\d+)?(\\.tmp)?");
    private static final SecureRandom RANDOM = new SecureRandom();

    public static Name random(long number) {
        return new Name(number, RANDOM.nextLong());
    }

    /** Returns the name that a file belongs to, or empty if Flare has not written the file. */
    static Optional<Name> ofFile(String path) {
        Matcher parts = FORMAT.matcher(path.substring(path.lastIndexOf('/') + 1));
        return parts.matches()
                ? Optional.of(new Name(Long.parseLong(parts.group(1)), HexFormat.fromHexDigitsToLong(parts.group(2))))
                : Optional.empty();
    }

    public static Name parse(String text) {
        return ofFile(text).orElseThrow(() -> new IllegalArgumentException("Invalid name '" + text + "'"));
    }

    @Override
    public int compareTo(Name other) {
        return number == other.number ? Long.compare(suffix, other.suffix) : Long.compare(number, other.number);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%010d-%016x", number, suffix);
    }
}
