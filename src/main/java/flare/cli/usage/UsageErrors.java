package flare.cli.usage;

import java.util.regex.Pattern;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Rewrites the picocli messages that use the terms of the parser or of Java. */
public final class UsageErrors {

    private static final Pattern POSITIONAL =
            Pattern.compile("(?:option )?positional parameter (?:at index \\S+ )?\\(([^)]*)\\)");

    private UsageErrors() {}

    public static String describe(ParameterException error) {
        if (error instanceof UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            String word = unmatched.getUnmatched().get(0);
            if (word.startsWith("-")) {
                return "Unknown option '" + word + "'.";
            }
            boolean expectsCommand = !error.getCommandLine().getSubcommands().isEmpty();
            return (expectsCommand ? "Unknown command '" : "Unexpected argument '") + word + "'.";
        }
        return POSITIONAL
                .matcher(String.valueOf(error.getMessage()))
                .replaceAll("$1")
                .replaceFirst("is not (an int|a long)$", "is not a whole number, or is too large")
                .replaceFirst("is not a (double|float)$", "is not a number")
                .replaceFirst("is not a boolean$", "is not true or false")
                .replaceFirst("cannot convert ('.*') to \\w+ \\(java\\..*", "$1 is not allowed");
    }
}
