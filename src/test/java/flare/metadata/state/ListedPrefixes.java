package flare.metadata.state;

import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.prefix.PrefixRule;
import flare.model.prefix.PrefixUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Computes the counters of a prefix from a full listing, for buckets whose folders all have their own counter. */
final class ListedPrefixes {

    private ListedPrefixes() {}

    static Optional<String> folderOf(PrefixRule rule, ObjectKey key) {
        Matcher matcher = Pattern.compile(Pattern.quote(rule.pattern()).replace("*", "\\E[^/]*\\Q"))
                .matcher(key.text());
        return matcher.lookingAt() ? Optional.of(matcher.group()) : Optional.empty();
    }

    /** @param uploadBytes the size of the parts of each key's open uploads */
    static List<PrefixUsage.Counter> count(
            PrefixRule rule, List<ObjectInfo> versions, Map<ObjectKey, Long> uploadBytes) {
        Map<ObjectKey, long[]> sums = new TreeMap<>();
        Function<ObjectKey, long[]> sumOf = key -> folderOf(rule, key)
                .map(folder -> sums.computeIfAbsent(ObjectKey.of(folder), _ -> new long[5]))
                .orElse(new long[5]);
        if (!rule.hasWildcard()) {
            sums.put(ObjectKey.of(rule.pattern()), new long[5]);
        }
        for (ObjectInfo version : versions) {
            int at = version.mark().latest() && !version.mark().deleteMarker() ? 0 : 2;
            long[] sum = sumOf.apply(version.key());
            sum[at]++;
            sum[at + 1] += version.size();
        }
        uploadBytes.forEach((key, bytes) -> {
            if (bytes > 0) {
                sumOf.apply(key)[4] += bytes;
            }
        });
        List<PrefixUsage.Counter> counters = new ArrayList<>();
        sums.forEach((folder, sum) ->
                counters.add(new PrefixUsage.Counter(folder.text(), sum[0], sum[1], sum[2], sum[3], sum[4])));
        return counters;
    }
}
