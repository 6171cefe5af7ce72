package flare.config;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigResolver;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.io.File;
import java.net.URL;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses HOCON or JSON text without any I/O, so that text from a request cannot read this process's files or variables. */
public final class HoconDocument {

    private static final Pattern INCLUDE = Pattern.compile("(?m)^[^#\\n]*\\binclude\\s");

    private HoconDocument() {}

    /**
     * Throws {@link InvalidSettingException} for a syntax error. The message quotes no value.
     *
     * @param file the name of the text in messages
     * @param variables looks up a substitution that the text does not define
     */
    public static HoconNode parse(String file, String text, Function<String, Optional<String>> variables) {
        // HOCON ends a line, and thus a comment, only at a line feed.
        String lines = text.replace("\r\n", "\n").replace('\r', '\n');
        ConfigParseOptions options = ConfigParseOptions.defaults()
                .setSyntax(ConfigSyntax.CONF)
                .setOriginDescription(file)
                .setIncluder(new NoIncludes(file, lines));
        try {
            ConfigObject root = ConfigFactory.parseString(lines, options)
                    .resolve(ConfigResolveOptions.noSystem().appendResolver(new Variables(variables)))
                    .root();
            return new HoconNode(file, 1, "", root);
        } catch (ConfigException.Parse e) {
            throw new InvalidSettingException(HoconErrors.describe(e));
        } catch (ConfigException e) {
            int line = e.origin() == null ? 1 : Math.max(1, e.origin().lineNumber());
            throw new InvalidSettingException(
                    file + ", line " + line + ": expected entries in the form name = value, with one value each.");
        }
    }

    private record Variables(Function<String, Optional<String>> values) implements ConfigResolver {

        @Override
        public @Nullable ConfigValue lookup(String path) {
            return values.apply(path).map(ConfigValueFactory::fromAnyRef).orElse(null);
        }

        @Override
        public ConfigResolver withFallback(ConfigResolver fallback) {
            return this;
        }
    }

    /** Rejects every form of include. The library would load a form itself if its interface were missing here. */
    private record NoIncludes(String file, String text)
            implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL, ConfigIncluderClasspath {

        @Override
        public ConfigIncluder withFallback(ConfigIncluder fallback) {
            return this;
        }

        @Override
        public ConfigObject include(ConfigIncludeContext context, String name) {
            throw rejection();
        }

        @Override
        public ConfigObject includeFile(ConfigIncludeContext context, File name) {
            throw rejection();
        }

        @Override
        public ConfigObject includeURL(ConfigIncludeContext context, URL name) {
            throw rejection();
        }

        @Override
        public ConfigObject includeResources(ConfigIncludeContext context, String name) {
            throw rejection();
        }

        private InvalidSettingException rejection() {
            Matcher include = INCLUDE.matcher(text);
            long line = 1
                    + text.substring(0, include.find() ? include.start() : 0)
                            .lines()
                            .count();
            return new InvalidSettingException(
                    file + ", line " + line + ": include is not supported. Copy the included text into this file.");
        }
    }
}
