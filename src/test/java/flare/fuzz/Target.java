package flare.fuzz;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/**
 * A parser under test. For any input, it must either return a value that satisfies the assertions in {@code code} or
 * throw one of the declared exceptions.
 *
 * @param name the name of the target and of its corpus file
 * @param seeds valid and nearly valid inputs from which mutation starts
 */
public record Target(String name, Set<Class<? extends Exception>> refusals, List<byte[]> seeds, Code code) {

    /** Runs the parser and throws {@link AssertionError} if a property is violated. */
    @FunctionalInterface
    public interface Code {
        void read(byte[] input) throws Exception;
    }

    public Target {
        refusals = Set.copyOf(refusals);
        seeds = List.copyOf(seeds);
    }

    /**
     * Creates a target for a text parser. Input is decoded as ISO 8859-1, one character per byte, like HTTP headers.
     */
    public static Target ofText(
            String name, Set<Class<? extends Exception>> refusals, List<String> seeds, TextCode code) {
        return new Target(
                name,
                refusals,
                seeds.stream()
                        .map(seed -> seed.getBytes(StandardCharsets.ISO_8859_1))
                        .toList(),
                input -> code.read(new String(input, StandardCharsets.ISO_8859_1)));
    }

    @FunctionalInterface
    public interface TextCode {
        void read(String input) throws Exception;
    }

    public static void require(boolean holds, String property) {
        if (!holds) {
            throw new AssertionError(property);
        }
    }
}
