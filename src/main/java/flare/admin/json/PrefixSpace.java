package flare.admin.json;

import flare.model.Quota;
import flare.model.prefix.PrefixUsage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A declared prefix, with the components of {@link PrefixUsage}. A null limit means unlimited.
 */
public record PrefixSpace(
        String bucket,
        String prefix,
        @Nullable Long maxBytes,
        @Nullable Long maxObjects,
        boolean counted,
        List<PrefixUsage.Counter> counters,
        int omittedFolders) {

    /** The JSON response of {@code /admin/buckets/prefixes}. */
    public record All(List<PrefixSpace> prefixes) {}

    public static PrefixSpace of(PrefixUsage usage) {
        Quota quota = usage.rule().quota();
        return new PrefixSpace(
                usage.bucket().value(),
                usage.rule().pattern(),
                quota.maxBytes().orElse(null),
                quota.maxObjects().orElse(null),
                usage.counted(),
                usage.counters(),
                usage.omitted());
    }
}
