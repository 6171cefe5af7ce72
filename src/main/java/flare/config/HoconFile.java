package flare.config;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import flare.util.io.SecretFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Parses a settings file and the files that it includes. The library's own reader would replace invalid bytes. */
final class HoconFile {

    private static final List<String> EXTENSIONS = List.of(".conf", ".json", ".properties");
    private static final int MAX_DEPTH = 50;

    private HoconFile() {}

    /** Throws {@link InvalidSettingException} if a file is unreadable, and the library's exceptions for its syntax. */
    static ConfigObject parse(Path file) {
        return parse(file, 0);
    }

    private static ConfigObject parse(Path file, int depth) {
        if (depth > MAX_DEPTH) {
            throw new InvalidSettingException("Cannot read " + file + ": includes are nested more than " + MAX_DEPTH
                    + " levels deep. Check for a file that includes itself.");
        }
        String text;
        try {
            text = SecretFile.readWithMarks(file).replaceFirst("^" + SecretFile.BYTE_ORDER_MARK, "");
        } catch (IOException e) {
            throw new InvalidSettingException(SecretFile.explain(file, e));
        }
        ConfigParseOptions options = ConfigParseOptions.defaults()
                .setSyntaxFromFilename(file.toString())
                .setOriginDescription(file.toString())
                .setIncluder(new Includes(file, depth, null));
        boolean isProperties = options.getSyntax() == ConfigSyntax.PROPERTIES;
        return ConfigFactory.parseString(isProperties ? text : HoconText.prepare(file.toString(), text), options)
                .root();
    }

    /** @param library handles resources, URLs and missing files */
    private record Includes(
            Path parent, int depth, @Nullable ConfigIncluder library) implements ConfigIncluder, ConfigIncluderFile {

        @Override
        public ConfigIncluder withFallback(ConfigIncluder fallback) {
            return new Includes(parent, depth, fallback);
        }

        @Override
        public ConfigObject include(ConfigIncludeContext context, String name) {
            return parseExisting(parent.resolveSibling(name).toString())
                    .orElseGet(() -> Objects.requireNonNull(library).include(context, name));
        }

        @Override
        public ConfigObject includeFile(ConfigIncludeContext context, File name) {
            return parseExisting(name.getPath())
                    .orElseGet(() -> ConfigFactory.parseFileAnySyntax(name, context.parseOptions())
                            .root());
        }

        /** As HOCON specifies, a name without an extension stands for the files of all formats. */
        private Optional<ConfigObject> parseExisting(String name) {
            List<String> endings = EXTENSIONS.stream().anyMatch(name::endsWith) ? List.of("") : EXTENSIONS;
            List<Path> files = endings.stream()
                    .map(ending -> Path.of(name + ending))
                    .filter(file -> !Files.notExists(file))
                    .toList();
            // The library would skip an existing file such as "secrets" or "secrets.txt" without a word.
            return (files.isEmpty() && Files.isRegularFile(Path.of(name)) ? List.of(Path.of(name)) : files)
                    .stream().map(file -> parse(file, depth + 1)).reduce(ConfigObject::withFallback);
        }
    }
}
