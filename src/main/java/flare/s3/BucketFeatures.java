package flare.s3;

import flare.s3.op.UnsupportedConfigHandlers;
import flare.s3.route.BucketRoute;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What can be set for a bucket here, so that a page offers nothing else. */
public final class BucketFeatures {

    /** In words of their own, since S3's parameters are none. */
    private static final Map<String, String> WORDS = Map.of(
            "versioning", "versions",
            "tagging", "tags",
            "policy", "policies",
            "acl", "acls",
            "ownershipControls", "ownership",
            "publicAccessBlock", "public-access",
            "notification", "notifications",
            "object-lock", "lock");

    private BucketFeatures() {}

    /** By the route table: a setting that is learned there is known here. */
    public static List<String> known() {
        return Stream.of(BucketRoute.values())
                .filter(route -> route.rule().method().equals("PUT") && !UnsupportedConfigHandlers.answers(route))
                .flatMap(route -> route.rule().selector().stream())
                .filter(selector -> !selector.equals("requestPayment"))
                .map(selector -> WORDS.getOrDefault(selector, selector))
                .sorted()
                .toList();
    }
}
