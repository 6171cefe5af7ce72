package flare.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Guards against the two ways in which a HOCON comment silently swallows text that was meant as a setting. */
public final class HoconText {

    public static final String QUOTED = "\"(?:[^\"\\\\]++|\\\\.)*+\"";

    private static final Pattern LONE_CR = Pattern.compile("\r(?!\n)");
    private static final Pattern TOKEN = Pattern.compile("(?s)\"{3}.*?\"{3,}+|" + QUOTED
            + "|(?<comment>(?:#|//)[^\\n]*+)|(?<word>(?:[^\\s\"#/=:,{}\\[\\]]++|/(?!/))++)|\\s++|.");

    private static final Pattern SECRET_NAME = Pattern.compile("(?i)secret|token|password|authorization|key");
    private static final Pattern SPACED_COMMENT = Pattern.compile("(?s)(#|//)(\\s.*)?");
    private static final Pattern NUMBER_OR_SWITCH = Pattern.compile("[0-9.]++[a-zA-Z]{0,3}|true|false|on|off");

    private HoconText() {}

    /**
     * Returns the text with a line feed in place of each lone carriage return, because only a line feed ends a comment.
     *
     * @param file the name of the text in messages
     * @throws InvalidSettingException if a comment starts inside what looks like one unquoted value
     */
    public static String prepare(String file, String text) {
        String lines = LONE_CR.matcher(text).replaceAll("\n");
        Matcher token = TOKEN.matcher(lines);
        String name = "";
        String previous = "";
        boolean afterWord = false;
        // The library stops at a string that is never closed. Searching on would take quadratic time.
        while (token.find() && !token.group().equals("\"")) {
            String current = token.group();
            if (afterWord && token.group("comment") != null && isPartOfValue(name, previous, current)) {
                throw new InvalidSettingException(file + ", line "
                        + lines.substring(0, token.end()).lines().count()
                        + ": # and // start a comment, so the rest of this value would be ignored. Put double quotes"
                        + " around the value, or a space before the comment to keep the shorter value.");
            }
            afterWord = token.group("word") != null;
            name = current.equals("=") || current.equals(":") ? previous : name;
            previous = current.isBlank() ? previous : current;
        }
        return lines;
    }

    private static boolean isPartOfValue(String name, String value, String comment) {
        return SECRET_NAME.matcher(name).find()
                || !(SPACED_COMMENT.matcher(comment).matches()
                        || NUMBER_OR_SWITCH.matcher(value).matches());
    }
}
