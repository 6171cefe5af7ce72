package flare.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates docs/settings.md from reference.conf and application.conf, and checks that the page is up to date. */
class SettingsPageTest {

    private static final String UPDATE_COMMAND = "mvn test -Dtest=SettingsPageTest -DupdateDocs=true";
    private static final Path PAGE = Path.of("docs/settings.md");
    private static final String REFERENCE = Page.text(Path.of("src/main/resources/reference.conf"));

    /** The environment variable of each setting that has one. */
    private static final Map<String, String> VARIABLES = Pattern.compile("(\\S+) = \\$\\{\\?(\\w+)}")
            .matcher(Page.text(Path.of("src/main/resources/application.conf")))
            .results()
            .collect(Collectors.toMap(match -> "flare." + match.group(1), match -> match.group(2)));

    private static final Entry ROOT =
            new Entry("flare", ConfigFactory.parseString(REFERENCE).getValue("flare"));

    private static final String INTRODUCTION = """
            <!-- Generated from reference.conf and application.conf. To update: %s -->

            # Settings

            This page lists every setting. The [reference](reference.md#settings) explains how to set them. Descriptions name other
            settings without the prefix `flare`.
            """.formatted(UPDATE_COMMAND);

    @Test
    void everySettingAndSectionHasAComment() {
        assertThat(ROOT.descendants().filter(entry -> entry.comment().isEmpty()).map(Entry::key))
                .as("entries of reference.conf without a comment directly above them")
                .isEmpty();
    }

    @Test
    void everyVariableOverridesAnExistingSetting() {
        assertThat(ROOT.descendants().map(Entry::key)).containsAll(VARIABLES.keySet());
    }

    @Test
    void pageIsUpToDate() throws IOException {
        String expected = render();
        if (Boolean.getBoolean("updateDocs")) {
            Files.writeString(PAGE, expected);
        }
        assertThat(Page.text(PAGE).lines().toList())
                .withFailMessage("%s is out of date. To rewrite it, run: %s", PAGE, UPDATE_COMMAND)
                .isEqualTo(expected.lines().toList());
    }

    private static String render() {
        List<Entry> sections = ROOT.children().filter(Entry::isSection).toList();
        StringBuilder page = new StringBuilder(INTRODUCTION).append("\n[General](#general)");
        sections.forEach(section -> page.append(" · [%1$s](#%1$s)".formatted(section.name())));
        page.append("\n\n## General\n\n").append(table(ROOT.children()));
        for (Entry section : sections) {
            page.append("\n## %s\n\n%s\n\n".formatted(section.name(), markdown(section.comment())))
                    .append(table(section.descendants()));
        }
        return page.toString();
    }

    private static String table(Stream<Entry> entries) {
        return "| Setting and environment variable | Default | Description |\n| --- | --- | --- |\n"
                + entries.filter(entry -> !entry.isSection())
                        .map(SettingsPageTest::row)
                        .collect(Collectors.joining());
    }

    private static String row(Entry setting) {
        String variable = VARIABLES.containsKey(setting.key()) ? "<br>`" + VARIABLES.get(setting.key()) + "`" : "";
        return "| `%s`%s | `%s` | %s |\n"
                .formatted(setting.key(), variable, setting.defaultValue(), markdown(setting.comment()));
    }

    /** Escapes Markdown syntax, formats quoted text and lists as code, and turns the names of pages into links. */
    private static String markdown(String comment) {
        return comment.replaceAll("[*|<]", "\\\\$0")
                .replaceAll("(\\[[^]]*])|\"([^\"]*)\"", "`$1$2`")
                .replaceAll("docs/([a-z0-9-]+\\.md)", "[$1]($1)");
    }

    /** A setting or a section of reference.conf. */
    private record Entry(String key, ConfigValue value) {

        boolean isSection() {
            return value instanceof ConfigObject;
        }

        String name() {
            return key.substring(key.lastIndexOf('.') + 1);
        }

        String comment() {
            return value.origin().comments().stream().map(String::strip).collect(Collectors.joining(" "));
        }

        /** Returns the value as it is written in the file, with its unit. */
        String defaultValue() {
            String line = REFERENCE.lines().toList().get(lineNumber() - 1);
            return line.substring(line.indexOf('=') + 1).strip();
        }

        /** Returns the entries of a section in file order. A setting has none. */
        Stream<Entry> children() {
            return value instanceof ConfigObject section
                    ? section.entrySet().stream()
                            .map(child -> new Entry(key + "." + child.getKey(), child.getValue()))
                            .sorted(Comparator.comparingInt(Entry::lineNumber))
                    : Stream.empty();
        }

        Stream<Entry> descendants() {
            return children().flatMap(child -> Stream.concat(Stream.of(child), child.descendants()));
        }

        private int lineNumber() {
            return value.origin().lineNumber();
        }
    }
}
