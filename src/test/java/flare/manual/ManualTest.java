package flare.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import flare.cli.FlareCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Checks that the links, commands, settings, variables, metrics and tests mentioned in the docs exist. */
class ManualTest {

    private static final Path SOURCES = Path.of("src/main/java");
    private static final Config REFERENCE = ConfigFactory.parseResources("reference.conf");

    private static final CommandLine COMMANDS = FlareCommand.createWithAll();
    /** Commands that the launcher handles itself, and upper-case placeholders. */
    private static final String LAUNCHER_COMMAND_OR_PLACEHOLDER = "server|package|ready|[A-Z]+";

    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern COMMAND = Pattern.compile("(?:^\\s*|\\./|/bin/)flare( +(?:[a-z]|--)[^|&#;>]*)");
    /** A setting key. File and host names, such as flare.conf and flare.example.com, do not match. */
    private static final Pattern SETTING = Pattern.compile(
            "(?<![\\w/.@-])flare\\.(?!(?:conf|jar|service|default|example\\.com)\\b)[a-z][a-z0-9-]*(?:\\.[a-z][a-z0-9-]*)*(?![\\w(/])");

    private static final Pattern VARIABLE = Pattern.compile("\\bFLARE_[A-Z_]*[A-Z]\\b");
    private static final Pattern METRIC = Pattern.compile("\\bflare_[a-z_]*[a-z]\\b");
    /** A prefix of metric names that the code completes at run time. */
    private static final Pattern METRIC_GROUP = Pattern.compile("(?<=\")flare\\.[a-z]+\\.[a-z.]*\\.(?=\")");
    /** The suffixes that the metrics library appends to a name. */
    private static final String METRIC_UNITS = "(?:_(?:total|seconds|bytes|max))+$";

    private static final Pattern TEST = Pattern.compile("\\b[A-Z]\\w+Test\\b");
    private static final Pattern PROGRAM = Pattern.compile("(?<![\\w/.])(?:bin|\\.ci|compat)/[a-z][a-z-]*(?![\\w/.])");

    @Test
    void linkTargetsExist() {
        List<String> broken = new ArrayList<>();
        Page.all().forEach(page -> {
            for (MatchResult link : page.find(LINK)) {
                if (!link.group(1).matches("[a-z]+:.*") && !targetExists(page, link.group(1))) {
                    broken.add(page.file() + ": " + link.group(1));
                }
            }
        });
        assertThat(broken).isEmpty();
    }

    private static boolean targetExists(Page page, String link) {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty()
                ? page.file()
                : page.file().resolveSibling(parts[0]).normalize();
        return Files.exists(target)
                && (parts.length == 1 || Page.read(target).anchors().contains(parts[1]));
    }

    @Test
    void commandsAndTheirOptionsExist() {
        assertThat(missing(page -> page.code()
                        .flatMap(line -> COMMAND.matcher(line).results())
                        .map(match -> match.group(1).trim())
                        .filter(words -> !isCommand(words))))
                .isEmpty();
    }

    /** Returns true if the words after "flare" name a command and use only its options. Arguments are ignored. */
    private static boolean isCommand(String words) {
        CommandLine command = COMMANDS;
        for (String word : words.split("\\s+", -1)) {
            if (word.matches("--[a-z].*")) {
                if (!command.getCommandSpec().optionsMap().containsKey(word.replaceAll("=.*", ""))) {
                    return false;
                }
            } else if (!command.getSubcommands().isEmpty() && !word.isEmpty()) {
                CommandLine next = command.getSubcommands().get(word);
                if (next == null) {
                    return word.matches(LAUNCHER_COMMAND_OR_PLACEHOLDER);
                }
                command = next;
            }
        }
        return true;
    }

    @Test
    void settingsExist() {
        assertThat(missing(page -> page.code()
                        .flatMap(line -> SETTING.matcher(line).results())
                        .map(MatchResult::group)
                        .filter(name -> !isSetting(name) && !isJavaPackage(name))))
                .isEmpty();
    }

    @Test
    void configurationExamplesUseExistingSettings() {
        assertThat(missing(page -> page.blocks().stream()
                        .filter(block ->
                                block.language().isEmpty() && block.text().matches("(?s).*\\bflare\\b[^\\n]*[{=].*"))
                        .flatMap(block -> settings(block.text()))
                        .filter(setting -> !isSetting(setting))))
                .isEmpty();
    }

    /** Operators choose the names of OpenID Connect providers, and reference.conf describes only one provider. */
    private static boolean isSetting(String key) {
        return REFERENCE.hasPathOrNull(key.replaceFirst("^flare\\.oidc\\.[^.]+", "flare.oidc.sso"));
    }

    private static boolean isJavaPackage(String name) {
        return Files.isDirectory(Path.of("src/main/java", name.replace('.', '/')));
    }

    private static Stream<String> settings(String example) {
        String standalone = example.replaceAll("(?m)^\\s*include .*$", "").replaceAll("\\$\\{\\w+}", "given");
        return ConfigFactory.parseString(standalone).entrySet().stream().map(entry -> entry.getKey());
    }

    @Test
    void environmentVariablesExist() throws IOException {
        String readers =
                Page.text(Path.of("src/main/resources/application.conf")) + Page.text(Path.of("flare")) + sources();
        assertThat(missing(page -> page.code()
                        .flatMap(line -> VARIABLE.matcher(line).results())
                        .map(MatchResult::group)
                        .filter(variable -> !readers.contains(variable))))
                .isEmpty();
    }

    @Test
    void metricsExist() throws IOException {
        String sources = sources();
        Set<String> prefixes = names(METRIC_GROUP, sources).stream()
                .map(name -> name.replace('.', '_'))
                .collect(Collectors.toSet());
        Set<String> known = names(Pattern.compile("flare\\.[a-z.]*[a-z]"), sources).stream()
                .map(name -> name.replace('.', '_'))
                .flatMap(name -> Stream.of(name, name.replaceAll(METRIC_UNITS, "")))
                .collect(Collectors.toSet());
        assertThat(missing(page -> page.code()
                        .flatMap(line -> METRIC.matcher(line).results())
                        .map(MatchResult::group)
                        .filter(metric -> prefixes.stream().noneMatch(metric::startsWith))
                        .filter(metric ->
                                !known.contains(metric) && !known.contains(metric.replaceAll(METRIC_UNITS, "")))))
                .isEmpty();
    }

    @Test
    void testsAndProgramsExist() throws IOException {
        Set<String> tests;
        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            tests = files.map(file -> file.getFileName().toString().replace(".java", ""))
                    .collect(Collectors.toSet());
        }
        assertThat(missing(page -> page.code()
                        .flatMap(line -> Stream.concat(
                                TEST.matcher(line)
                                        .results()
                                        .map(MatchResult::group)
                                        .filter(test -> !tests.contains(test)),
                                PROGRAM.matcher(line)
                                        .results()
                                        .map(MatchResult::group)
                                        .filter(program -> !Files.exists(Path.of(program)))))))
                .isEmpty();
    }

    /** Collects the unknown names that the function finds in each page, prefixed with the page's file name. */
    private static List<String> missing(Function<Page, Stream<String>> found) {
        return Page.manual().stream()
                .flatMap(page -> found.apply(page).map(name -> page.file() + ": " + name))
                .distinct()
                .toList();
    }

    private static Set<String> names(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
    }

    private static String sources() throws IOException {
        try (Stream<Path> files = Files.walk(SOURCES)) {
            return files.filter(Files::isRegularFile).map(Page::text).collect(Collectors.joining("\n"));
        }
    }
}
