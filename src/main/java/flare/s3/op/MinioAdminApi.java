package flare.s3.op;

import flare.http.Headers;
import flare.http.RawTarget;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.object.BucketService;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rejects requests to MinIO's admin API with an error that names the equivalent {@code flare} command.
 *
 * <p>The paths of that API are also valid object paths in a bucket named {@code minio}. If such a bucket exists, only
 * requests from MinIO's admin client are rejected.
 */
public final class MinioAdminApi {

    private static final Pattern PATH = Pattern.compile("/minio/admin/v[0-9]+/(.*)");
    private static final BucketName BUCKET = new BucketName("minio");
    /** The library that {@code mc} uses for the admin API, as it appears in User-Agent. */
    private static final String ADMIN_CLIENT = "madmin-go";

    /** Maps a pattern for the path after {@code /minio/admin/vN/} to the equivalent command. The first match wins. */
    private static final List<Map.Entry<String, String>> COMMANDS = List.of(
            Map.entry(".*polic.*", "flare user policy"),
            Map.entry(".*(service-account|access-key).*", "flare user key"),
            Map.entry(".*user.*", "flare user"),
            Map.entry(".*quota.*", "flare bucket quota"),
            Map.entry("(background-)?heal(/.*)?", "flare repair status"),
            Map.entry("rebalance/.*", "flare rebalance"),
            Map.entry("pools/.*", "flare node"),
            Map.entry("(storage|datausage)info", "flare space"),
            Map.entry("info", "flare status"),
            Map.entry("healthinfo", "flare doctor"));

    private final BucketService buckets;

    public MinioAdminApi(BucketService buckets) {
        this.buckets = buckets;
    }

    /** Returns true if a path-style request may be meant for the admin API. */
    public static boolean matches(RawTarget target) {
        return PATH.matcher(target.rawPath()).matches();
    }

    /** Fails with NOT_IMPLEMENTED, unless the request is for an object in the bucket {@code minio}. */
    public CompletionStage<Void> requireObjectRequest(RawTarget target, Headers headers) {
        if (headers.first("user-agent").orElse("").contains(ADMIN_CLIENT)) {
            return CompletableFuture.failedFuture(notAvailable(target));
        }
        return buckets.find(BUCKET).thenAccept(bucket -> {
            if (bucket.isEmpty()) {
                throw notAvailable(target);
            }
        });
    }

    private static FlareException notAvailable(RawTarget target) {
        Matcher path = PATH.matcher(target.rawPath());
        String endpoint = path.matches() ? path.group(1) : "";
        String advice = COMMANDS.stream()
                .filter(command -> endpoint.matches(command.getKey()))
                .map(command -> "Use `" + command.getValue() + "` instead")
                .findFirst()
                .orElse("Run `flare help` for the administration commands");
        return new FlareException(
                Fault.NOT_IMPLEMENTED, "MinIO's admin API is not available: this server is Flare. " + advice);
    }
}
