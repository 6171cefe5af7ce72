package flare.model.layout;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of the {@code coding} setting as an operator writes it: {@code off}, {@code auto} or a scheme.
 *
 * @param scheme the requested scheme; empty for {@code off} and {@code auto}
 */
public record CodingChoice(Optional<Coding> scheme, boolean auto) {

    public static final CodingChoice OFF = new CodingChoice(Optional.empty(), false);
    public static final CodingChoice AUTO = new CodingChoice(Optional.empty(), true);

    /** Describes the valid values, as a phrase that follows "expected". */
    public static final String ALLOWED = "off, auto or a scheme such as 4+2, with " + Coding.MIN_DATA + " to "
            + Coding.MAX_DATA + " data shards and 1 to " + Coding.MAX_PARITY + " parity shards";

    private static final Pattern SCHEME = Pattern.compile("([0-9]{1,3})\\+([0-9]{1,3})");

    public CodingChoice {
        if (auto && scheme.isPresent()) {
            throw new IllegalArgumentException("The choice 'auto' cannot name the scheme " + scheme.get());
        }
    }

    /** Throws {@link IllegalArgumentException} if the text is not one of the {@link #ALLOWED} values. */
    public static CodingChoice parse(String text) {
        Matcher scheme = SCHEME.matcher(text);
        if (scheme.matches()) {
            Coding coding = new Coding(Integer.parseInt(scheme.group(1)), Integer.parseInt(scheme.group(2)));
            return new CodingChoice(Optional.of(coding), false);
        }
        return switch (text) {
            case "off" -> OFF;
            case "auto" -> AUTO;
            default -> throw new IllegalArgumentException("Invalid coding '" + text + "'; expected " + ALLOWED);
        };
    }

    /** Returns the choice that led to the policy. */
    public static CodingChoice of(CodingPolicy policy) {
        return policy.auto() ? AUTO : new CodingChoice(policy.scheme(), false);
    }

    public boolean isOff() {
        return equals(OFF);
    }

    @Override
    public String toString() {
        return auto ? "auto" : scheme.map(Coding::toString).orElse("off");
    }
}
