package flare.admin.declare;

import flare.config.InvalidSettingException;
import flare.model.BucketName;
import flare.model.FlareException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses the short form of a declaration, such as {@code uploads,assets:public}. */
final class BucketList {

    /** The stored name of this declaration. */
    private static final String NAME = "FLARE_BUCKETS";

    private static final Pattern SEPARATOR = Pattern.compile("[,;\\s\\uFEFF]+");

    private BucketList() {}

    /** Adds the listed buckets to a declaration. Throws {@link InvalidSettingException} for an invalid entry. */
    static Declaration addTo(Declaration declaration, String list) {
        Map<BucketName, Declaration.Bucket> buckets = new LinkedHashMap<>();
        declaration.buckets().forEach(bucket -> buckets.put(bucket.name(), bucket));
        List<Declaration.Bucket> listed = SEPARATOR
                .splitAsStream(list.replaceAll("\\s*:\\s*", ":"))
                .filter(entry -> !entry.isEmpty())
                .map(BucketList::parse)
                .toList();
        listed.forEach(bucket -> buckets.merge(bucket.name(), bucket, BucketList::merge));
        return declaration
                .withBuckets(List.copyOf(buckets.values()))
                .withGrants(NAME, Grant.allOf(Declaration.EMPTY.withBuckets(listed)));
    }

    private static Declaration.Bucket parse(String entry) {
        String[] parts = entry.split(":", 2);
        Optional<Boolean> publicRead = parts.length == 1 ? Optional.empty() : Optional.of(isPublic(parts[0], parts[1]));
        try {
            return new Declaration.Bucket(
                    new BucketName(parts[0]),
                    Map.of(),
                    publicRead,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        } catch (FlareException e) {
            throw mistake(String.valueOf(e.getMessage()));
        }
    }

    private static boolean isPublic(String bucket, String access) {
        return switch (access.toLowerCase(Locale.ROOT)) {
            case "public" -> true;
            case "private" -> false;
            default ->
                throw mistake("Invalid entry '" + bucket + ":" + access + "': write " + bucket + ", " + bucket
                        + ":public or " + bucket + ":private");
        };
    }

    private static Declaration.Bucket merge(Declaration.Bucket first, Declaration.Bucket listed) {
        Optional<Boolean> publicRead = first.publicRead().or(listed::publicRead);
        if (listed.publicRead().isPresent() && !listed.publicRead().equals(publicRead)) {
            throw mistake("Bucket " + first.name() + " is declared as both public and private. Remove one of the two");
        }
        return new Declaration.Bucket(
                first.name(), first.settings(), publicRead, first.quota(), first.history(), first.prefixes());
    }

    private static InvalidSettingException mistake(String problem) {
        return new InvalidSettingException("flare.declare.buckets (FLARE_BUCKETS): " + problem + ".");
    }
}
