package flare.config.document;

import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import flare.config.InvalidSettingException;
import flare.model.text.Spelling;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A value in a {@link HoconDocument}. If a value is not of the requested kind, the accessors throw an
 * {@link InvalidSettingException} that names the file, the line and the key, but never the value.
 */
public final class HoconNode {

    private final String file;
    private final int line;
    private final String path;
    private final ConfigValue value;
    private final HoconOutline outline;

    HoconNode(String file, int line, String path, ConfigValue value, HoconOutline outline) {
        this.file = file;
        this.line = line;
        this.path = path;
        this.value = value;
        this.outline = outline;
    }

    public boolean isBlock() {
        return value instanceof ConfigObject;
    }

    public boolean isList() {
        return value instanceof ConfigList;
    }

    /** Returns the entries of a block in the order of their lines. The value null counts as an empty block. */
    public Map<String, HoconNode> entries() {
        if (isNull()) {
            return Map.of();
        }
        if (!(value instanceof ConfigObject block)) {
            throw mistake("expected a block in curly braces");
        }
        Map<String, HoconNode> entries = new LinkedHashMap<>();
        block.entrySet().stream()
                .sorted(Comparator.<Map.Entry<String, ConfigValue>>comparingInt(entry -> lineOf(entry.getValue()))
                        .thenComparing(Map.Entry::getKey))
                .forEach(entry -> {
                    String childPath = (path.isEmpty() ? "" : path + ".") + ConfigUtil.joinPath(entry.getKey());
                    entries.put(entry.getKey(), child(childPath, entry.getValue(), entry.getKey()));
                });
        return entries;
    }

    /** Returns the entries of a block that are not null. Rejects a key that is not allowed. */
    public Map<String, HoconNode> fields(Collection<String> allowed) {
        return fields(allowed, "");
    }

    /** @param advice a sentence for an unknown key that resembles none of the allowed keys */
    public Map<String, HoconNode> fields(Collection<String> allowed, String advice) {
        Map<String, HoconNode> fields = new LinkedHashMap<>();
        entries().forEach((key, node) -> {
            if (!allowed.contains(key)) {
                throw node.mistake("unknown key; "
                        + Spelling.closest(key, allowed)
                                .map(intended -> "did you mean " + intended + "?")
                                .orElse("valid keys here are " + String.join(", ", allowed)
                                        + (advice.isEmpty() ? "" : ". " + advice)));
            }
            if (!node.isNull()) {
                fields.put(key, node);
            }
        });
        return fields;
    }

    public List<HoconNode> elements() {
        if (!(value instanceof ConfigList list)) {
            throw mistake("expected a list in square brackets");
        }
        List<HoconNode> elements = new ArrayList<>();
        for (ConfigValue element : list) {
            elements.add(child(path + "[" + elements.size() + "]", element, Integer.toString(elements.size())));
        }
        return elements;
    }

    /** Returns a string, number or boolean as it was written. */
    public String text() {
        if (isNull() || isBlock() || isList()) {
            throw mistake(
                    "expected a single value, but found " + (isNull() ? "null" : isList() ? "a list" : "a block"));
        }
        return value.atKey("value").getString("value");
    }

    public boolean isTrue() {
        return switch (text().toLowerCase(Locale.ROOT)) {
            case "true", "on", "yes" -> true;
            case "false", "off", "no" -> false;
            default -> throw mistake("expected true or false");
        };
    }

    /** Returns the error for a repeated field within this value, which a strict JSON parser would reject. */
    public Optional<InvalidSettingException> findRepetition() {
        return outline.findRepetition()
                .map(repeated -> mistake("Duplicate field '" + repeated.field() + "' on line " + repeated.line()
                        + " would replace the earlier one. Write each field once, and put several values in a list"));
    }

    /** Returns the error for a field within this value that is missing because its optional variable is unset. */
    public Optional<InvalidSettingException> findDroppedField() {
        if (!(value instanceof ConfigObject block)) {
            return isList() ? findDroppedField(elements()) : Optional.empty();
        }
        return outline.optionalFields()
                .filter(name -> !block.containsKey(name))
                .findFirst()
                .map(name -> mistake("the field '" + name + "' would be left out, because its variable is not set."
                        + " Set the variable, or assign a default to the field first"))
                .or(() -> findDroppedField(entries().values()));
    }

    private static Optional<InvalidSettingException> findDroppedField(Collection<HoconNode> nodes) {
        return nodes.stream().flatMap(node -> node.findDroppedField().stream()).findFirst();
    }

    /** Renders the value as JSON with sorted keys. A repeated field has its last value. */
    public String json() {
        return value.render(ConfigRenderOptions.concise());
    }

    /** Returns the file, the line and the key, as the start of a message. */
    public String location() {
        return file + ", line " + line + (path.isEmpty() ? "" : ": " + path);
    }

    public InvalidSettingException mistake(String problem) {
        return new InvalidSettingException(location() + ": " + problem + (problem.matches("(?s).*[.?]") ? "" : "."));
    }

    /** Returns the allowed name that the user probably meant. */
    public Optional<String> closest(Collection<String> allowed) {
        return Spelling.closest(text(), allowed);
    }

    private boolean isNull() {
        return value.valueType() == ConfigValueType.NULL;
    }

    private HoconNode child(String childPath, ConfigValue child, String name) {
        return new HoconNode(file, lineOf(child), childPath, child, outline.child(name));
    }

    /** The value of an environment variable has no line, so it gets the line of the enclosing block. */
    private int lineOf(ConfigValue child) {
        int own = child.origin().lineNumber();
        return own > 0 ? own : line;
    }
}
