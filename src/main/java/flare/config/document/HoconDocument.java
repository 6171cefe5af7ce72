package flare.config.document;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigResolver;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import flare.config.HoconErrors;
import flare.config.HoconText;
import flare.config.InvalidSettingException;
import java.io.File;
import java.net.URL;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses HOCON or JSON text without any I/O, so that text from a request cannot read this process's files or variables. */
public final class HoconDocument {

    private static final Pattern INCLUDE = Pattern.compile("(?m)^[^#\\n]*\\binclude\\s");

    /** Matches a quoted string, or the start of a substitution with the first element of its path. */
    private static final Pattern TOKEN =
            Pattern.compile(HoconText.QUOTED + "|\\$\\{\\??(" + HoconText.QUOTED + "|[^\".}]++)");

    private static final int MAX_SUBSTITUTED_CHARACTERS = 1024 * 1024;

    private HoconDocument() {}

    /**
     * Throws {@link InvalidSettingException} for a syntax error. The message quotes no value.
     *
     * @param file the name of the text in messages
     * @param variables looks up the value of a substitution
     */
    public static HoconNode parse(String file, String text, Function<String, Optional<String>> variables) {
        String lines = HoconText.prepare(file, text.replace("\r\n", "\n"));
        ConfigParseOptions options = ConfigParseOptions.defaults()
                .setSyntax(ConfigSyntax.CONF)
                .setOriginDescription(file)
                .setIncluder(new NoIncludes(file, lines));
        HoconOutline outline = HoconOutline.of(file, lines);
        try {
            Config parsed = ConfigFactory.parseString(lines, options);
            rejectReferences(file, lines, parsed.root());
            Variables resolver = new Variables(file, variables, new AtomicLong());
            ConfigObject root = parsed.resolve(ConfigResolveOptions.noSystem().appendResolver(resolver))
                    .root();
            return new HoconNode(file, 1, "", root, outline);
        } catch (ConfigException.Parse e) {
            throw new InvalidSettingException(HoconErrors.describe(e));
        } catch (ConfigException e) {
            int line = e.origin() == null ? 1 : Math.max(1, e.origin().lineNumber());
            throw new InvalidSettingException(
                    file + ", line " + line + ": expected entries in the form name = value, with one value each.");
        }
    }

    /**
     * Rejects a substitution that refers to the text itself. Each one can double the size of a value, and the library
     * has no limit. It shows unresolved substitutions only in the rendered text, which has no comments.
     */
    private static void rejectReferences(String file, String text, ConfigObject root) {
        Matcher token = TOKEN.matcher(root.render(ConfigRenderOptions.concise()));
        while (token.find()) {
            String first = token.group(1);
            if (first != null && root.containsKey(ConfigUtil.splitPath(first).get(0))) {
                Pattern written = Pattern.compile("\\$\\{\\??\\s*" + Pattern.quote(first) + "|\\+=");
                throw new InvalidSettingException(file + ", line " + findLine(text, written)
                        + ": references to other values in this file, including +=, are not supported. Copy the value,"
                        + " or use an environment variable.");
            }
        }
    }

    /** Returns the line of the first match, or 1 if there is none. */
    private static long findLine(String text, Pattern pattern) {
        Matcher match = pattern.matcher(text);
        return 1
                + text.substring(0, match.find() ? match.start() : 0)
                        .chars()
                        .filter(character -> character == '\n')
                        .count();
    }

    private record Variables(String file, Function<String, Optional<String>> values, AtomicLong substituted)
            implements ConfigResolver {

        @Override
        public @Nullable ConfigValue lookup(String path) {
            Optional<String> value = values.apply(path);
            if (substituted.addAndGet(value.map(String::length).orElse(0)) > MAX_SUBSTITUTED_CHARACTERS) {
                throw new InvalidSettingException(file
                        + ": the values of environment variables may have up to 1 MiB together, counting each use.");
            }
            return value.map(ConfigValueFactory::fromAnyRef).orElse(null);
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
            long line = findLine(text, INCLUDE);
            return new InvalidSettingException(
                    file + ", line " + line + ": include is not supported. Copy the included text into this file.");
        }
    }
}
