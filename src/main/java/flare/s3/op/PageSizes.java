package flare.s3.op;

import flare.s3.wire.S3Errors;
import java.util.Optional;

/** Parses pagination parameters such as {@code max-keys}. Invalid values cause INVALID_ARGUMENT. */
final class PageSizes {

    private PageSizes() {}

    /** Returns the number after which the page starts, or 0 if there is no marker. */
    static int marker(String name, Optional<String> requested, int max) {
        return parse(name, requested.filter(text -> !text.isEmpty()).or(() -> Optional.of("0")), max);
    }

    /** Returns the page size, capped at {@code max}, which is also the default. */
    static int parse(String name, Optional<String> requested, int max) {
        String text = requested.orElse("");
        if (text.isEmpty()) {
            return max;
        }
        if (!text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw S3Errors.invalid(name, text, "a non-negative integer");
        }
        try {
            return Math.min(Integer.parseInt(text), max);
        } catch (NumberFormatException e) {
            return max;
        }
    }
}
