package flare.admin.json;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.Quota;
import flare.model.prefix.PrefixRule;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The JSON request of {@code PUT /admin/buckets/prefixes}: all prefixes that the bucket will have. */
public record PrefixRequest(@Nullable List<@Nullable Prefix> prefixes) {

    /** A null limit means unlimited. */
    public record Prefix(
            @Nullable String prefix,
            @Nullable Long maxBytes,
            @Nullable Long maxObjects) {}

    /** Fails with INVALID_ARGUMENT. */
    public List<PrefixRule> toRules() {
        try {
            return PrefixRule.checked(required(prefixes, "prefixes").stream()
                    .map(each -> toRule(required(each, "prefix")))
                    .toList());
        } catch (IllegalArgumentException e) {
            throw new FlareException(Fault.INVALID_ARGUMENT, String.valueOf(e.getMessage()), e);
        }
    }

    private static PrefixRule toRule(Prefix each) {
        return PrefixRule.ofInput(
                required(each.prefix, "prefix"),
                new Quota(Optional.ofNullable(each.maxBytes), Optional.ofNullable(each.maxObjects)));
    }

    private static <T> T required(@Nullable T value, String field) {
        if (value == null) {
            throw new IllegalArgumentException("The field '" + field + "' is missing");
        }
        return value;
    }
}
