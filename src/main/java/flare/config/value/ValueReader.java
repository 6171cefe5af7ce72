package flare.config.value;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueType;
import flare.model.AddressBlock;
import flare.model.ByteSize;
import flare.util.Labels;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads a setting as the type of its record component, and describes the values that a type allows. */
public final class ValueReader {

    /** @param allowed a phrase that follows "expected", such as {@code a whole number} */
    private record Kind(Reader reader, String allowed) {}

    @FunctionalInterface
    private interface Reader {
        Object read(Config block, String key);
    }

    private ValueReader() {}

    /** Returns true if a record type is a single value rather than a block of settings. */
    public static boolean isValue(Class<?> type) {
        return type == ByteSize.class;
    }

    /**
     * Throws {@link com.typesafe.config.ConfigException} or {@link IllegalArgumentException} for an invalid value. An
     * empty string leaves an optional setting unset, because environment variables cannot express null.
     */
    public static Object read(Config block, String key, Type type) {
        if (raw(type) == Optional.class) {
            boolean absent = !block.hasPath(key) || (block.getAnyRef(key) instanceof String text && text.isEmpty());
            return absent ? Optional.empty() : Optional.of(read(block, key, argument(type)));
        }
        return kind(type).reader.read(block, key);
    }

    public static String allowed(Type type) {
        return raw(type) == Optional.class ? allowed(argument(type)) : kind(type).allowed;
    }

    private static Kind kind(Type generic) {
        Class<?> type = raw(generic);
        if (type == int.class) {
            return new Kind(Config::getInt, "a whole number");
        }
        if (type == long.class) {
            return new Kind(Config::getLong, "a whole number");
        }
        if (type == double.class) {
            return new Kind(Config::getDouble, "a number");
        }
        if (type == boolean.class || type == Boolean.class) {
            return new Kind(Config::getBoolean, "true or false");
        }
        if (type == Duration.class) {
            return new Kind(Config::getDuration, "a duration such as 500ms, 10s or 2h");
        }
        if (type == ByteSize.class) {
            return new Kind((block, key) -> new ByteSize(block.getBytes(key)), "a size such as 64KiB, 8MiB or 5GiB");
        }
        if (type == List.class || type == Set.class) {
            return listKind(type, raw(argument(generic)));
        }
        return new Kind((block, key) -> parse(block.getString(key), type), oneAllowed(type));
    }

    private static Kind listKind(Class<?> type, Class<?> element) {
        Reader reader = (block, key) -> {
            List<Object> elements = texts(block, key, element).stream()
                    .map(text -> parse(text, element))
                    .toList();
            return type == List.class ? elements : Set.copyOf(elements);
        };
        String example = element == AddressBlock.class ? "[\"10.0.0.0/8\", \"::1\"]" : "[\"a\", \"b\"]";
        return new Kind(reader, element.isEnum() ? "a list of " + spellings(element) : "a list such as " + example);
    }

    /** Also accepts a comma-separated string, because environment variables and {@code -D} cannot express lists. */
    public static List<String> texts(Config block, String key, Class<?> element) {
        boolean splits = element == String.class || element == URI.class || element == AddressBlock.class;
        if (!splits || block.getValue(key).valueType() != ConfigValueType.STRING) {
            return block.getStringList(key);
        }
        return CommaList.split(block.getString(key));
    }

    private static Object parse(String text, Class<?> type) {
        if (type == String.class) {
            return text;
        }
        if (type == Path.class) {
            // Only a shell expands these. Taken literally, they name a directory below the working directory.
            if (text.matches("[~\"'].*")) {
                throw new IllegalArgumentException(text);
            }
            return Path.of(text);
        }
        if (type == URI.class) {
            return URI.create(text);
        }
        if (type == AddressBlock.class) {
            return AddressBlock.parse(text);
        }
        if (type.isEnum()) {
            return Arrays.stream(type.getEnumConstants())
                    .filter(constant -> spelling(constant).equals(text))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(text));
        }
        throw new IllegalStateException("Unsupported setting type " + type);
    }

    private static String oneAllowed(Class<?> type) {
        if (type.isEnum()) {
            return "one of " + spellings(type);
        }
        if (type == URI.class) {
            return "a URL such as http://10.0.0.7:9000";
        }
        return type == Path.class ? "a path that does not start with ~ or a quote" : "a string";
    }

    private static String spellings(Class<?> type) {
        return Arrays.stream(type.getEnumConstants()).map(ValueReader::spelling).collect(Collectors.joining(", "));
    }

    private static String spelling(Object constant) {
        return Labels.of((Enum<?>) constant);
    }

    private static Class<?> raw(Type type) {
        return type instanceof ParameterizedType parameterized
                ? (Class<?>) parameterized.getRawType()
                : (Class<?>) type;
    }

    private static Type argument(Type type) {
        return ((ParameterizedType) type).getActualTypeArguments()[0];
    }
}
