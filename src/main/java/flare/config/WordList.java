package flare.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The syntax of a setting that lists words with ranges. Throws {@link InvalidSettingException} for invalid input.
 *
 * @param noun the name of one word in error messages
 * @param example a word with a valid range
 * @param limit the maximum number of words after expansion
 */
record WordList(String setting, String noun, String example, int limit, String limitReason) {

    private static final int MAX_LENGTH = 4096;
    private static final Pattern WORD =
            Pattern.compile("(?:\"[^\"]*\"|'[^']*'|\\{[^{}]*}|[^\\s,;\"'])++|(?<unclosed>[\"'])");
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"|'([^']*)'");
    private static final Pattern BRACES = Pattern.compile("\\{([^{}]*)}");
    private static final Pattern NUMBERS = Pattern.compile("([0-9]{1,9})(?:\\.{2,3}|…)([0-9]{1,9})");
    private static final Pattern LETTERS = Pattern.compile("[a-z](?:\\.{2,3}|…)[a-z]");

    /**
     * Splits the value of an environment variable at spaces, commas and semicolons. Quotes protect these characters,
     * unless they enclose the whole value, because Docker's environment files pass such quotes on.
     */
    List<String> split(String text) {
        String list = text.strip();
        if (QUOTED.matcher(list).matches()) {
            list = list.substring(1, list.length() - 1).strip();
        }
        if (list.startsWith("[") && list.endsWith("]")) {
            list = list.substring(1, list.length() - 1);
        }
        List<String> words = new ArrayList<>();
        for (Matcher word = WORD.matcher(list); word.find(); ) {
            if (word.group("unclosed") != null) {
                throw invalid(text, "a quote is not closed");
            }
            words.add(QUOTED.matcher(word.group()).replaceAll("$1$2"));
        }
        return words;
    }

    /** Expands ranges such as {@code {1...6}}. */
    List<String> expand(List<String> words) {
        List<String> names = new ArrayList<>();
        for (String word : words) {
            if (word.length() > MAX_LENGTH) {
                throw invalid(
                        word.substring(0, 40) + "…", "the " + noun + " is longer than " + MAX_LENGTH + " characters");
            }
            expand(word, word, names);
        }
        return names;
    }

    private void expand(String original, String word, List<String> names) {
        Matcher braces = BRACES.matcher(word);
        if (braces.find()) {
            for (String value : values(original, braces.group(1))) {
                expand(original, word.substring(0, braces.start()) + value + word.substring(braces.end()), names);
            }
        } else if (word.contains("{") || word.contains("}")) {
            throw invalid(original, "a brace has no partner. Write a range as in " + example);
        } else if (names.size() == limit) {
            throw invalid(original, limitReason);
        } else {
            names.add(word);
        }
    }

    private List<String> values(String word, String range) {
        Matcher numbers = NUMBERS.matcher(range);
        if (numbers.matches()) {
            String first = numbers.group(1);
            String format = first.startsWith("0") ? "%0" + first.length() + "d" : "%d";
            return range(word, Integer.parseInt(first), Integer.parseInt(numbers.group(2)))
                    .mapToObj(number -> String.format(Locale.ROOT, format, number))
                    .toList();
        }
        if (LETTERS.matcher(range).matches()) {
            return range(word, range.charAt(0), range.charAt(range.length() - 1))
                    .mapToObj(Character::toString)
                    .toList();
        }
        if (range.contains(",")) {
            return List.of(range.split("\\s*,\\s*", -1));
        }
        throw invalid(word, "{" + range + "} is not a range. Write a range as in " + example);
    }

    private IntStream range(String word, int first, int last) {
        if (first > last) {
            throw invalid(word, "the range counts down. Start with the lower value");
        }
        if (last - first >= limit) {
            throw invalid(word, limitReason);
        }
        return IntStream.rangeClosed(first, last);
    }

    InvalidSettingException invalid(String word, String reason) {
        return new InvalidSettingException("Cannot use '" + word + "' in " + setting + ": " + reason + ".");
    }
}
