package flare.s3;

import flare.s3.op.UnsupportedConfigHandlers;
import flare.s3.route.BucketRoute;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The bucket settings that this server supports, so that the console offers only those. */
public final class BucketFeatures {

    /** The console's feature names, where they differ from the S3 subresource. */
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
