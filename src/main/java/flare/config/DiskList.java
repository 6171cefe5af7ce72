package flare.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Parses the list of directories in {@code flare.disks}. Throws {@link InvalidSettingException} for invalid input. */
public final class DiskList {

    public static final int MAX_DISKS = 256;

    private static final int MAX_LENGTH = 4096;
    private static final Pattern WORD =
            Pattern.compile("(?:\"[^\"]*\"|'[^']*'|\\{[^{}]*}|[^\\s,;\"'])++|(?<unclosed>[\"'])");
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"|'([^']*)'");
    private static final Pattern BRACES = Pattern.compile("\\{([^{}]*)}");
    private static final Pattern NUMBERS = Pattern.compile("([0-9]{1,9})(?:\\.{2,3}|…)([0-9]{1,9})");
    private static final Pattern LETTERS = Pattern.compile("[a-z](?:\\.{2,3}|…)[a-z]");

    private DiskList() {}

    /**
     * Splits the value of an environment variable at spaces, commas and semicolons. Quotes protect these characters,
     * unless they enclose the whole value, because Docker's environment files pass such quotes on.
     */
    public static List<String> split(String text) {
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

    /** Expands ranges such as {@code {1...6}}, and returns distinct absolute paths of which none contains another. */
    public static List<Path> expand(List<String> words) {
        List<String> names = new ArrayList<>();
        for (String word : words) {
            if (word.length() > MAX_LENGTH) {
                throw invalid(word.substring(0, 40) + "…", "the path is longer than " + MAX_LENGTH + " characters");
            }
            expand(word, word, names);
        }
        List<Path> paths = names.stream().map(DiskList::path).toList();
        for (int index = 0; index < paths.size(); index++) {
            for (Path earlier : paths.subList(0, index)) {
                requireSeparate(earlier, paths.get(index));
            }
        }
        return paths;
    }

    private static void requireSeparate(Path earlier, Path later) {
        if (later.equals(earlier)) {
            throw invalid(later.toString(), "it is listed twice. List each disk once");
        }
        if (later.startsWith(earlier) || earlier.startsWith(later)) {
            throw invalid(
                    later.toString(),
                    earlier + " is also listed, and one is inside the other. List one directory for each disk");
        }
    }

    private static void expand(String original, String word, List<String> names) {
        Matcher braces = BRACES.matcher(word);
        if (braces.find()) {
            for (String value : values(original, braces.group(1))) {
                expand(original, word.substring(0, braces.start()) + value + word.substring(braces.end()), names);
            }
        } else if (word.contains("{") || word.contains("}")) {
            throw invalid(original, "a brace has no partner. Write a range as in /mnt/disk{1...6}");
        } else if (names.size() == MAX_DISKS) {
            throw tooMany(original);
        } else {
            names.add(word);
        }
    }

    private static List<String> values(String word, String range) {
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
        throw invalid(word, "{" + range + "} is not a range. Write a range as in /mnt/disk{1...6}");
    }

    private static IntStream range(String word, int first, int last) {
        if (first > last) {
            throw invalid(word, "the range counts down. Start with the lower value");
        }
        if (last - first >= MAX_DISKS) {
            throw tooMany(word);
        }
        return IntStream.rangeClosed(first, last);
    }

    private static Path path(String name) {
        if (name.isBlank()) {
            throw invalid(name, "the path is empty");
        }
        if (name.contains("://")) {
            throw invalid(
                    name,
                    "it is a URL. List only the directories of this machine. For a cluster, also set"
                            + " flare.raft.peers on each machine (docs/disks.md)");
        }
        if (name.contains(":/")) {
            throw invalid(name, "it contains ':/'. Separate local directories with spaces or commas");
        }
        if (name.contains("*")) {
            throw invalid(name, "wildcards are not expanded. Write a range as in /mnt/disk{1...6}");
        }
        try {
            String expanded = name.startsWith("~/") ? System.getProperty("user.home") + name.substring(1) : name;
            return Path.of(expanded).toAbsolutePath().normalize();
        } catch (InvalidPathException e) {
            throw invalid(name, e.getReason());
        }
    }

    private static InvalidSettingException tooMany(String word) {
        return invalid(word, "one process supports at most " + MAX_DISKS + " disks");
    }

    private static InvalidSettingException invalid(String word, String reason) {
        return new InvalidSettingException("Cannot use '" + word + "' in flare.disks: " + reason + ".");
    }
}
