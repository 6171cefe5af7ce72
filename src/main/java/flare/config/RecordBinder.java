package flare.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import flare.config.oidc.OidcSettings;
import flare.config.oidc.ProviderSettings;
import flare.config.value.Inlined;
import flare.config.value.NotAllowedException;
import flare.config.value.Secret;
import flare.config.value.ValueReader;
import flare.model.text.Spelling;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Binds a HOCON block to a record. The component {@code chunkSize} reads the key {@code chunk-size}, and a nested
 * record reads a nested block. Unknown keys are rejected, so that a misspelled setting is never ignored. Each error
 * names the full key, the value as it was written, and what was expected.
 */
final class RecordBinder {

    private final Config whole;

    /** @param whole the value of a component of the type {@link Config}, which has no key */
    RecordBinder(Config whole) {
        this.whole = whole;
    }

    /** @param path the path that precedes each key in messages, such as {@code flare} */
    <T extends Record> T bind(Config block, Class<T> type, String path) {
        rejectUnknownKeys(block, type, path);
        return bindAt(block, type, path);
    }

    private <T extends Record> T bindAt(Config block, Class<T> type, String path) {
        RecordComponent[] components = type.getRecordComponents();
        Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            values[i] = value(block, components[i], path);
        }
        try {
            return constructor(type).newInstance(values);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof InvalidSettingException invalid) {
                throw invalid;
            }
            if (e.getCause() instanceof NotAllowedException notAllowed) {
                throw invalidValue(
                        block, path, notAllowed.key(), keys(type).get(notAllowed.key()), notAllowed.allowed());
            }
            if (e.getCause() instanceof IllegalArgumentException invalid) {
                throw new InvalidSettingException(path + "." + invalid.getMessage());
            }
            throw new IllegalStateException("Cannot instantiate " + type, e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot instantiate " + type, e);
        }
    }

    private static <T extends Record> Constructor<T> constructor(Class<T> type) throws NoSuchMethodException {
        Class<?>[] types = Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        Constructor<T> constructor = type.getDeclaredConstructor(types);
        constructor.setAccessible(true);
        return constructor;
    }

    private Object value(Config block, RecordComponent component, String path) {
        if (component.isAnnotationPresent(Inlined.class)) {
            return bindAt(block, component.getType().asSubclass(Record.class), path);
        }
        if (component.getType() == Config.class) {
            return whole;
        }
        String key = key(component);
        if (component.getType() == OidcSettings.class) {
            return bindProviders(block.root().get(key), path + "." + key);
        }
        if (isBlock(component)) {
            return bindAt(block.getConfig(key), component.getType().asSubclass(Record.class), path + "." + key);
        }
        try {
            return ValueReader.read(block, key, component.getGenericType());
        } catch (ConfigException.Missing e) {
            throw new InvalidSettingException(
                    path + "." + key + " is not set: expected " + ValueReader.allowed(component.getGenericType()));
        } catch (ConfigException | IllegalArgumentException e) {
            throw invalidValue(block, path, key, component, ValueReader.allowed(component.getGenericType()));
        }
    }

    /** Binds blocks that the operator names. The one block of this kind in reference.conf provides the defaults. */
    private OidcSettings bindProviders(@Nullable ConfigValue value, String path) {
        if (!(value instanceof ConfigObject blocks)) {
            throw notAllowed(path, render(value), "a block of settings { … }");
        }
        Map<String, ProviderSettings> bound = new LinkedHashMap<>();
        blocks.forEach((name, named) -> {
            if (!(named instanceof ConfigObject object)) {
                throw new InvalidSettingException(
                        "Unknown setting " + path + "." + name + "; put it in a block with" + " a name, such as " + path
                                + "." + referenceBlock(path).getKey() + "." + name);
            }
            Config settings = object.toConfig();
            if (!settings.root()
                    .keySet()
                    .containsAll(keys(ProviderSettings.class).keySet())) {
                settings = settings.withFallback(referenceBlock(path).getValue());
            }
            bound.put(name, bind(settings, ProviderSettings.class, path + "." + name));
        });
        try {
            return OidcSettings.of(bound);
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingException(String.valueOf(e.getMessage()));
        }
    }

    private static Map.Entry<String, ConfigValue> referenceBlock(String path) {
        return ConfigFactory.parseResources(RecordBinder.class.getClassLoader(), "reference.conf")
                .getObject(path)
                .entrySet()
                .iterator()
                .next();
    }

    private static InvalidSettingException invalidValue(
            Config block, String path, String key, @Nullable RecordComponent component, String allowed) {
        if (!block.hasPath(key)) {
            return new InvalidSettingException(path + "." + key + " is not set: expected " + allowed);
        }
        boolean secret = key.endsWith("-secret") || (component != null && component.isAnnotationPresent(Secret.class));
        return notAllowed(
                path + "." + key, secret ? "(not shown)" : render(block.root().get(key)), allowed);
    }

    private static InvalidSettingException notAllowed(String fullKey, String value, String allowed) {
        return new InvalidSettingException(fullKey + " = " + value + " is not allowed: expected " + allowed);
    }

    private static String render(@Nullable ConfigValue value) {
        return value == null ? "null" : value.render(ConfigRenderOptions.concise());
    }

    private void rejectUnknownKeys(Config block, Class<?> type, String path) {
        Map<String, RecordComponent> known = keys(type);
        for (Map.Entry<String, ConfigValue> entry : block.root().entrySet()) {
            String key = entry.getKey();
            RecordComponent component = known.get(key);
            if (component == null) {
                String hint = Spelling.closest(key, known.keySet())
                        .map(intended -> "did you mean " + intended + "?")
                        .orElseGet(() -> "valid keys here are: "
                                + known.keySet().stream().sorted().collect(Collectors.joining(", ")));
                throw new InvalidSettingException("Unknown setting " + path + "." + key + "; " + hint);
            }
            if (isBlock(component)) {
                if (!(entry.getValue() instanceof ConfigObject nested)) {
                    throw notAllowed(path + "." + key, render(entry.getValue()), "a block of settings { … }");
                }
                rejectUnknownKeys(nested.toConfig(), component.getType(), path + "." + key);
            }
        }
    }

    /** Returns the keys of a block, including those of inlined records. */
    private static Map<String, RecordComponent> keys(Class<?> type) {
        Map<String, RecordComponent> keys = new LinkedHashMap<>();
        for (RecordComponent component : type.getRecordComponents()) {
            if (component.isAnnotationPresent(Inlined.class)) {
                keys.putAll(keys(component.getType()));
            } else if (component.getType() != Config.class) {
                keys.put(key(component), component);
            }
        }
        return keys;
    }

    private static boolean isBlock(RecordComponent component) {
        Class<?> type = component.getType();
        return type.isRecord() && type != OidcSettings.class && !ValueReader.isValue(type);
    }

    private static String key(RecordComponent component) {
        return component.getName().replaceAll("([a-z0-9])([A-Z])", "$1-$2").toLowerCase(Locale.ROOT);
    }
}
