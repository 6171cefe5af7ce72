package flare.admin.json;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /admin/apply}: a declaration with everything that it refers to.
 *
 * @param name the name of the declaration in error messages
 * @param text the declaration, in HOCON or JSON
 * @param files the text of each file that the declaration names, keyed by the path as it is written there
 * @param variables the value of each environment variable that the declaration uses
 * @param defaultName the name under which the grants are recorded if the text has no key {@code name}
 */
public record ApplyRequest(
        @Nullable String name,
        @Nullable String text,
        @Nullable Map<String, String> files,
        @Nullable Map<String, String> variables,
        @Nullable String defaultName) {

    /** Omits the contents, which include secret keys. */
    @Override
    public String toString() {
        return "ApplyRequest[name=" + name + "]";
    }
}
