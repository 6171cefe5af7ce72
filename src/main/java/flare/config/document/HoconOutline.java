package flare.config.document;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import flare.config.HoconText;
import flare.config.InvalidSettingException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The structure of a HOCON value as it was written. The library has no limit on nesting, and silently keeps only the
 * last value of a repeated field, so both are detected here. Syntax errors are left to the library.
 */
final class HoconOutline {

    static final int MAX_DEPTH = 64;

    /** Matches a string, a comment, the start of a substitution, a word or any other character. */
    private static final Pattern TOKEN =
            Pattern.compile("(?s)\"{3}.*?\"{3,}+|" + HoconText.QUOTED + "|(?:#|//)[^\\n]*+|\\$\\{\\??|[\\w-]++|.");

    private static final Pattern SPACE = Pattern.compile("[\\h\\v\\p{javaWhitespace}\\uFEFF]");
    private static final Set<String> ENDS_VALUE = Set.of(",", "\n", "}", "]", "");
    private static final Set<String> ENDS_KEY = Set.of(":", "=", "{", "[", "${", "${?");

    record Repetition(String field, int line) {}

    /** The fields of a block by name, or the elements of a list by index. */
    private final Map<String, HoconOutline> children = new LinkedHashMap<>();

    private boolean isBlock;
    private boolean isOtherValue;
    /** The line on which an earlier value was replaced, or 0. */
    private int replacedAt;

    private HoconOutline() {}

    /** Throws {@link InvalidSettingException} if the text is nested too deeply. */
    static HoconOutline of(String file, String text) {
        HoconOutline root = new HoconOutline();
        new Scanner(file, text).readFields(root, 0);
        return root;
    }

    HoconOutline child(String name) {
        return children.getOrDefault(name, new HoconOutline());
    }

    /** Returns a field within this value that has lost an earlier value. Blocks that merely merge lose nothing. */
    Optional<Repetition> findRepetition() {
        for (Map.Entry<String, HoconOutline> child : children.entrySet()) {
            int line = child.getValue().replacedAt;
            Optional<Repetition> found = line > 0
                    ? Optional.of(new Repetition(child.getKey(), line))
                    : child.getValue().findRepetition();
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /** Returns the fields of this block whose only value is an optional variable. */
    Stream<String> optionalFields() {
        return children.entrySet().stream()
                .filter(field -> !field.getValue().isBlock && !field.getValue().isOtherValue)
                .map(Map.Entry::getKey);
    }

    private HoconOutline addChild(String name) {
        return children.computeIfAbsent(name, absent -> new HoconOutline());
    }

    private void assign(boolean block, int line) {
        if (isOtherValue || (isBlock && !block)) {
            replacedAt = line;
            children.clear();
        }
        isBlock = block;
        isOtherValue = !block;
    }

    private static final class Scanner {

        private final String file;
        private final Matcher tokens;
        /** The current token, which is empty at the end of the text. */
        private String token = "";

        private int line = 1;

        Scanner(String file, String text) {
            this.file = file;
            this.tokens = TOKEN.matcher(text);
            advance();
        }

        void readFields(HoconOutline block, int depth) {
            while (hasEntry()) {
                List<String> path = readKey(depth);
                HoconOutline field = block;
                for (String name : path) {
                    field.assign(true, line);
                    field = field.addChild(name);
                }
                while (isSpace() || token.equals(":") || token.equals("=")) {
                    advance();
                }
                // An optional variable after a default is the usual way to override a value on purpose.
                if (!token.equals("${?")) {
                    field.assign(token.equals("{"), line);
                }
                readValue(field, depth + Math.max(1, path.size()));
            }
        }

        /** Returns an empty path if there is no valid key, as before the outermost brace of JSON. */
        private List<String> readKey(int depth) {
            StringBuilder key = new StringBuilder();
            int dots = 0;
            while (!ENDS_KEY.contains(token) && !ENDS_VALUE.contains(token)) {
                dots += token.equals(".") ? 1 : 0;
                key.append(token);
                advance();
            }
            checkDepth(depth + dots);
            try {
                return ConfigUtil.splitPath(key.toString());
            } catch (ConfigException reportedByTheLibrary) {
                return List.of();
            }
        }

        /** Reads all parts of a value. Blocks or lists that follow each other on one line are concatenated. */
        private void readValue(HoconOutline value, int depth) {
            checkDepth(depth);
            while (!ENDS_VALUE.contains(token)) {
                String first = token;
                advance();
                switch (first) {
                    case "{" -> readFields(value, depth);
                    case "${", "${?" -> readFields(new HoconOutline(), depth);
                    case "[" -> {
                        while (hasEntry()) {
                            readValue(value.addChild(Integer.toString(value.children.size())), depth + 1);
                        }
                    }
                    default -> {}
                }
            }
        }

        /** Moves to the next entry of a block or list, or else past the closing bracket. */
        private boolean hasEntry() {
            while (isSpace() || token.equals(",")) {
                advance();
            }
            boolean ends = ENDS_VALUE.contains(token);
            if (ends) {
                advance();
            }
            return !ends;
        }

        private boolean isSpace() {
            return SPACE.matcher(token).matches();
        }

        private void advance() {
            line += (int) token.chars().filter(c -> c == '\n').count();
            do {
                token = tokens.find() ? tokens.group() : "";
            } while (token.startsWith("#") || token.startsWith("//"));
            if (token.equals("\"")) {
                // The library stops at a string that is never closed. Searching on would take quadratic time.
                tokens.reset("");
            }
        }

        private void checkDepth(int depth) {
            if (depth > MAX_DEPTH) {
                throw new InvalidSettingException(file + ", line " + line + ": values are nested more than " + MAX_DEPTH
                        + " levels deep. Check for missing closing brackets.");
            }
        }
    }
}
