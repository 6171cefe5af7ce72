package flare.model.text;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Removes the parts of a parser's error message that describe the parser instead of the document. */
public final class SyntaxErrors {

    private static final Pattern JSON_DETAILS =
            Pattern.compile("(?s)( \\((not recognized|bound as|start marker|for )|, from `|: enable `).*");
    private static final Pattern XML_POSITION = Pattern.compile("(?s)^ParseError at .*?Message: ");

    private SyntaxErrors() {}

    /** Shortens a message of the Jackson parser. */
    public static String json(String message) {
        return JSON_DETAILS.matcher(message).replaceFirst("");
    }

    /** Shortens a message of the JDK's XML parser. */
    public static String xml(@Nullable String message) {
        String reason = message == null ? "" : XML_POSITION.matcher(message).replaceFirst("");
        // For these errors, the JDK reports the URL of the specification and an error id instead of a sentence.
        if (reason.startsWith("http://www.w3.org/")) {
            return reason.contains("NotUnique")
                    ? "An attribute is repeated."
                    : "A namespace prefix is undeclared or invalid.";
        }
        return reason.lines().findFirst().orElse("");
    }
}
