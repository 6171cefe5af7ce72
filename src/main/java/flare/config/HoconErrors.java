package flare.config;

import com.typesafe.config.ConfigException;
import java.io.FileNotFoundException;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Explains why a settings file cannot be read. The HOCON parser's own messages can mislead and can quote secrets. */
public final class HoconErrors {

    private record Advice(Pattern symptom, String text) {
        Advice(String symptom, String text) {
            this(Pattern.compile(symptom), text);
        }
    }

    /** The first match applies. */
    private static final List<Advice> ADVICE = List.of(
            new Advice("quote was still open|unescaped newline|triple-quoted", "a double quote is not closed"),
            new Advice("backslash followed|Malformed hex", "a backslash in double quotes must be doubled"),
            new Advice("unbalanced close brace|trailing tokens", "a '}' has no matching '{'"),
            new Advice("Substitution .* not closed", "a '${' is not closed"),
            new Advice("may not be followed by token", "expected a setting in the form name = value"),
            new Advice("Expecting a value but got wrong token: (end of file|'}')", "a value is missing"),
            new Advice("end of file", "a '{' or '[' is not closed"),
            new Advice(
                    "Reserved character|double quotes|double-quote",
                    "put double quotes around a value that contains a character such as : @ # $ or *"
                            + " (the format is HOCON or JSON, not YAML)"));

    /** The JDK reports a file that cannot be opened as "path (reason)". */
    private static final Pattern UNOPENED = Pattern.compile("(.*) \\(([^()]*)\\)");

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{[^}]*}");
    private static final Pattern LINE = Pattern.compile(": (\\d+(-\\d+)?)$");

    private HoconErrors() {}

    /** Reads from a configuration, and throws {@link InvalidSettingException} instead of the library's exceptions. */
    static <T> T explaining(Supplier<T> read) {
        try {
            return read.get();
        } catch (ConfigException e) {
            throw explain(e);
        }
    }

    static InvalidSettingException explain(ConfigException failure) {
        return new InvalidSettingException("Cannot read the settings: " + describe(failure));
    }

    public static String describe(ConfigException failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure.getCause() instanceof FileNotFoundException unopened) {
            return UNOPENED.matcher(String.valueOf(unopened.getMessage())).replaceFirst("$1: $2")
                    + ". Check the path in -Dconfig.file or in the include statement.";
        }
        if (!(failure instanceof ConfigException.Parse) || failure.origin() == null) {
            return message.replaceAll("(\\w+\\.)+\\w+Exception: ", "");
        }
        String place = LINE.matcher(failure.origin().description()).replaceFirst(", line $1") + ": ";
        Matcher variable = VARIABLE.matcher(message);
        if (failure instanceof ConfigException.UnresolvedSubstitution && variable.find()) {
            return place + variable.group() + " has no value. Define it in the file or as an environment variable.";
        }
        return place
                + ADVICE.stream()
                        .filter(advice -> advice.symptom().matcher(message).find())
                        .map(Advice::text)
                        .findFirst()
                        .orElse("this is not valid HOCON syntax")
                + ".";
    }
}
