package flare.fuzz;

/** The entry point for Jazzer. The system property {@code flare.fuzz.target} selects the parser. */
public final class JazzerTarget {

    private static final Target TARGET = Fuzz.target(System.getProperty("flare.fuzz.target", ""));

    private JazzerTarget() {}

    /** Runs the expensive one-time initialization before the first input is timed. */
    public static void fuzzerInitialize() {
        Corpus.of(TARGET).forEach(input -> Fuzz.one(TARGET, input, Long.MAX_VALUE));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        Fuzz.one(TARGET, input);
    }
}
