package flare.admin.json;

import org.jspecify.annotations.Nullable;

/** The body of {@code POST /admin/users/{name}/keys}. Both keys are given, or both are omitted and generated. */
public record NewKey(@Nullable String accessKey, @Nullable String secretKey) {

    @Override
    public String toString() {
        return "NewKey[accessKey=" + accessKey + "]";
    }
}
