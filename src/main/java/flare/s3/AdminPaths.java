package flare.s3;

import flare.http.Headers;
import flare.http.RawTarget;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.object.BucketService;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes requests for MinIO's admin API, and names the {@code flare} command that replaces a call.
 *
 * <p>The paths of that API are also valid object paths in a bucket named {@code minio}. If such a bucket exists, only
 * requests from MinIO's admin clients belong to the API.
 */
public final class AdminPaths {

    public static final String LDAP_ADVICE =
            "Set MINIO_IDENTITY_LDAP_SERVER_ADDR and the other MINIO_IDENTITY_LDAP_* variables on each server instead (docs/ldap.md)";

    private static final Pattern PATH = Pattern.compile("/minio/(?:admin/|(kms/))v[0-9]+/(.*)");
    private static final BucketName BUCKET = new BucketName("minio");
    /** The library that {@code mc} uses for the admin API, as it appears in User-Agent. */
    private static final String ADMIN_CLIENT = "madmin-go";
    /** The end of a credential scope without a region, which only admin clients send. */
    private static final String EMPTY_REGION = "//s3/aws4_request";

    /** Maps a pattern for the path after {@code /minio/admin/vN/} to the equivalent command. The first match wins. */
    private static final List<Map.Entry<String, String>> COMMANDS = List.of(
            Map.entry("kms/.*", "flare encryption key"),
            Map.entry("revoke-tokens/.*", "flare user end-sessions"),
            Map.entry("import-iam.*", "flare user import"),
            Map.entry("export-iam.*", "flare apply"),
            Map.entry("(import|export)-bucket-metadata", "flare apply"),
            Map.entry(".*polic.*", "flare policy"),
            Map.entry(".*(service-account|access-key).*", "flare user key"),
            Map.entry(".*group.*", "flare group"),
            Map.entry(".*user.*", "flare user"),
            Map.entry(".*remote-target.*|(get|del)-config-kv", "flare target"),
            Map.entry(".*replication.*", "flare replication"),
            Map.entry(".*quota.*", "flare bucket quota"),
            Map.entry("(background-)?heal(/.*)?", "flare repair status"),
            Map.entry("rebalance/.*", "flare rebalance"),
            Map.entry("pools/.*", "flare node"),
            Map.entry("(storage|datausage|account)info", "flare space"),
            Map.entry("trace", "flare trace"),
            Map.entry("info", "flare status"),
            Map.entry("healthinfo", "flare doctor"));

    private final BucketService buckets;

    AdminPaths(BucketService buckets) {
        this.buckets = buckets;
    }

    /** Returns true if a path-style request may be meant for the admin API. */
    static boolean matches(RawTarget target) {
        return PATH.matcher(target.rawPath()).matches();
    }

    /** Returns false if a request that {@link #matches} is for an object in the bucket {@code minio}. */
    CompletionStage<Boolean> isAdminRequest(Headers headers) {
        if (isGoClient(headers) || headers.first("authorization").orElse("").contains(EMPTY_REGION)) {
            return CompletableFuture.completedFuture(true);
        }
        return buckets.find(BUCKET).thenApply(Optional::isEmpty);
    }

    /** Returns true for {@code mc} and other programs that use MinIO's admin library for Go. */
    public static boolean isGoClient(Headers headers) {
        return headers.first("user-agent").orElse("").contains(ADMIN_CLIENT);
    }

    /** Returns the error for every call while the API is turned off. */
    static FlareException turnedOff(RawTarget target) {
        return new FlareException(
                Fault.NOT_IMPLEMENTED,
                "MinIO's admin API is not available: this server is Flare. " + advice(target)
                        + ". To manage users, policies and quotas with mc, set flare.s3.minio-api = true and root credentials");
    }

    public static FlareException unsupported(RawTarget target) {
        return new FlareException(
                Fault.NOT_IMPLEMENTED,
                "This server is Flare, which does not support this call of MinIO's admin API. " + advice(target));
    }

    /** Returns the path after {@code /minio/admin/vN/}. A call below {@code /minio/kms/vN/} gets the prefix {@code kms/}. */
    public static String callOf(RawTarget target) {
        Matcher path = PATH.matcher(target.rawPath());
        return path.matches() ? Objects.toString(path.group(1), "") + path.group(2) : "";
    }

    private static String advice(RawTarget target) {
        String call = callOf(target);
        if (call.startsWith("idp-config/ldap")) {
            return LDAP_ADVICE;
        }
        return COMMANDS.stream()
                .filter(command -> call.matches(command.getKey()))
                .map(command -> "Use `" + command.getValue() + "` instead")
                .findFirst()
                .orElse("Run `flare help` for the administration commands");
    }
}
