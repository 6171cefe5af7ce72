package flare.model.text;

import java.util.Optional;

/** The notice at the end of a list that was cut. */
public final class Omissions {
    private Omissions() {}

    /** Returns a line such as "... and 3 more keys", or empty if the list is complete. */
    public static Optional<String> describe(long listed, long total, String noun) {
        return total > listed
                ? Optional.of("... and " + Plurals.count(total - listed, "more " + noun, "more " + noun + "s"))
                : Optional.empty();
    }
}
