package flare.admin.json.user;

import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /admin/users/{name}/keys}. Specify both keys, or omit both to have them generated.
 *
 * @param expires a time or a date in ISO 8601, or a lifetime such as {@code 30d}
 * @param limit the JSON of a policy that narrows the key's permissions, or the name of a built-in policy
 */
public record NewKey(
        @Nullable String accessKey,
        @Nullable String secretKey,
        @Nullable String name,
        @Nullable String expires,
        @Nullable String limit) {

    @Override
    public String toString() {
        return "NewKey[accessKey=" + accessKey + "]";
    }
}
