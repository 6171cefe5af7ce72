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
 * A parsed Markdown file.
 *
 * @param prose the text without code blocks
 */
record Page(Path file, String prose, List<Block> blocks) {

    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\S*)\\n(.*?)^ *```$");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern SPAN = Pattern.compile("`([^`\n]+)`");

    /** A fenced code block. The language is empty if the fence names none. */
    record Block(String language, String text) {}

    static Page read(Path file) {
        String text = text(file);
        List<Block> blocks = BLOCK.matcher(text)
                .results()
                .map(match -> new Block(match.group(1), match.group(2)))
                .toList();
        return new Page(file, BLOCK.matcher(text).replaceAll(""), blocks);
    }

    /**
     * Returns all pages except the design decisions, which may mention old names, and ARCHITECTURE.md, whose package
     * names look like settings.
     */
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

    /** Returns the inline code spans. */
    List<String> spans() {
        return SPAN.matcher(prose).results().map(match -> match.group(1)).toList();
    }

    /** Returns the inline code spans and the lines of all code blocks except Java blocks. */
    Stream<String> code() {
        return Stream.concat(
                spans().stream(),
                blocks.stream().filter(block -> !block.language.equals("java")).flatMap(block -> block.text.lines()));
    }

    /** Returns the link anchors that GitHub generates from the headings. */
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
