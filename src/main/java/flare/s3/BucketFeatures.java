package flare.s3;

import flare.s3.op.UnsupportedConfigHandlers;
import flare.s3.route.BucketRoute;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Lists the bucket settings that this server supports. The console offers only these settings. */
public final class BucketFeatures {

    /** Maps an S3 subresource to the console's name for that feature, if the two names differ. */
    private static final Map<String, String> FEATURE_NAMES = Map.of(
            "versioning", "versions",
            "tagging", "tags",
            "policy", "policies",
            "acl", "acls",
            "ownershipControls", "ownership",
            "publicAccessBlock", "public-access",
            "notification", "notifications",
            "object-lock", "lock");

    private BucketFeatures() {}

    /** Derives the list from the route table, so that newly implemented settings appear automatically. */
    public static List<String> supported() {
        return Stream.of(BucketRoute.values())
                .filter(route -> route.rule().method().equals("PUT") && !UnsupportedConfigHandlers.handles(route))
                .flatMap(route -> route.rule().selector().stream())
                .filter(selector -> !selector.equals("requestPayment"))
                .map(selector -> FEATURE_NAMES.getOrDefault(selector, selector))
                .sorted()
                .toList();
    }
}
