package flare.admin.console;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The admin calls that an administrator may make after logging in with a key that has a limit or an expiry.
 *
 * <p>Such a key must not obtain a credential without its restrictions (invariant A3). A GET request can reveal one, as
 * the metadata backup does, so every route is closed until it is listed here. List a route only if it changes nothing
 * and returns no secret.
 */
final class ViewCalls {

    /** The paths below {@code /admin/}. An asterisk matches one path segment. */
    private static final List<Pattern> PATHS = Stream.of(
                    "status",
                    "doctor",
                    "disks",
                    "figures",
                    "space",
                    "settings",
                    "nodes",
                    "raft",
                    "recode",
                    "backup",
                    "rebalance",
                    "repair",
                    "scrub",
                    "lifecycle",
                    "history",
                    "history/jobs",
                    "events",
                    "encryption",
                    "encryption/keys",
                    "uploads",
                    "buckets/settings",
                    "buckets/prefixes",
                    "objects/locate",
                    "users",
                    "users/*",
                    "users/*/can",
                    "users/*/keys/*",
                    "users/*/policies/*",
                    "targets",
                    "targets/*",
                    "replication",
                    "audit",
                    "groups",
                    "groups/*",
                    "policies",
                    "policies/*")
            .map(path -> Pattern.compile("/admin/" + path.replace("*", "[^/]+")))
            .toList();

    private ViewCalls() {}

    /** @param path the normalized path, exactly as the admin routes receive it */
    static boolean contains(String method, String path) {
        return (method.equals("GET") || method.equals("HEAD"))
                && PATHS.stream().anyMatch(pattern -> pattern.matcher(path).matches());
    }
}
