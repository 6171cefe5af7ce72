package flare.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A Markdown file, taken apart.
 *
 * @param prose the text without code blocks
 */
record Page(Path file, String prose, List<Block> blocks) {

    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\S*)\\n(.*?)^ *```$");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern SPAN = Pattern.compile("`([^`\n]+)`");

    /** @param language as the fence names it, empty if it doesn't */
    record Block(String language, String text) {}

    static Page read(Path file) {
        String text = text(file);
        List<Block> blocks = BLOCK.matcher(text)
                .results()
                .map(match -> new Block(match.group(1), match.group(2)))
                .toList();
        return new Page(file, BLOCK.matcher(text).replaceAll(""), blocks);
    }

    /** What users read: neither the decisions, which tell of their own time, nor the names of packages. */
    static List<Page> manual() {
        return all().filter(page -> !page.file.startsWith("docs/development/decisions"))
                .filter(page -> !page.file.endsWith("ARCHITECTURE.md"))
                .toList();
    }

    static Stream<Page> all() {
        return Stream.concat(markdown(Path.of(""), 1), markdown(Path.of("docs"), 9))
                .map(Page::read);
    }

    static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What is in `backticks`. */
    List<String> spans() {
        return SPAN.matcher(prose).results().map(match -> match.group(1)).toList();
    }

    /** What is typed or set: spans, and the lines of blocks but those of Java. */
    Stream<String> code() {
        return Stream.concat(
                spans().stream(),
                blocks.stream().filter(block -> !block.language.equals("java")).flatMap(block -> block.text.lines()));
    }

    /** What a link may name behind #, as GitHub makes it from headings. */
    Set<String> anchors() {
        return HEADING.matcher(prose)
                .results()
                .map(match -> match.group(1).toLowerCase(Locale.ROOT))
                .map(heading -> heading.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
                .collect(Collectors.toSet());
    }

    List<MatchResult> find(Pattern pattern) {
        return pattern.matcher(prose).results().toList();
    }

    private static Stream<Path> markdown(Path directory, int depth) {
        try (Stream<Path> files = Files.walk(directory, depth)) {
            return files.filter(file -> file.toString().endsWith(".md")).sorted().toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
