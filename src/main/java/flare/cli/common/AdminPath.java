package flare.cli.common;

import org.jspecify.annotations.Nullable;

/** A path of the admin API, with its query. */
public record AdminPath(String text) {

    /** Adds a parameter, unless its value is null. */
    public AdminPath with(String name, @Nullable Object value) {
        return value == null
                ? this
                : new AdminPath(text + (text.contains("?") ? "&" : "?") + name + "=" + Text.encoded(value.toString()));
    }

    /** Adds the parameter once for each value. */
    public AdminPath withEach(String name, Iterable<String> values) {
        AdminPath path = this;
        for (String value : values) {
            path = path.with(name, value);
        }
        return path;
    }
}
