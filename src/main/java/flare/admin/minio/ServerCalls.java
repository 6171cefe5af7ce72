package flare.admin.minio;

import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.admin.SpaceAdministration;
import flare.admin.events.TargetAdministration;
import flare.admin.json.NodeStatus;
import flare.admin.json.SpaceStatus.BucketSpace;
import flare.http.GuardHeaders;
import flare.model.BucketName;
import flare.model.Quota;
import flare.telemetry.BuildInfo;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The calls of {@code mc admin info}, {@code mc stat} and {@code mc quota}. */
final class ServerCalls {

    private final SpaceAdministration space;
    private final TargetAdministration targets;
    private final String region;
    private final InstantSource clock;
    private final Instant started;

    ServerCalls(SpaceAdministration space, TargetAdministration targets, String region, InstantSource clock) {
        this.space = space;
        this.targets = targets;
        this.region = region;
        this.clock = clock;
        this.started = clock.instant();
    }

    /** Describes this server and the stored data. The data nodes of the whole store are listed as this server's drives. */
    CompletionStage<HttpResponse> info(AdminRequest request) {
        return space.disks().thenCompose(disks -> info(request, disks));
    }

    private CompletionStage<HttpResponse> info(AdminRequest request, SpaceAdministration.Disks disks) {
        return space.allBuckets().thenCombine(targets.list(), (buckets, listed) -> {
            ObjectNode info = AdminResponses.object().put("mode", "online").put("region", region);
            info.set(
                    "sqsARN",
                    AdminResponses.strings(listed.targets().stream()
                            .flatMap(target -> target.arns().stream())
                            .filter(arn -> arn.startsWith("arn:minio:sqs:"))
                            .toList()));
            info.putObject("buckets").put("count", buckets.size());
            info.putObject("objects").put("count", sum(buckets, BucketSpace::objects));
            info.putObject("usage").put("size", sum(buckets, ServerCalls::size));
            info.set("backend", backend(disks));
            info.putArray("servers")
                    .addObject()
                    .put("state", "online")
                    .put(
                            "endpoint",
                            request.head().headers().first(GuardHeaders.HOST).orElse(""))
                    .put("uptime", Duration.between(started, clock.instant()).toSeconds())
                    .put("version", "Flare " + BuildInfo.version())
                    .putArray("drives")
                    .addAll(disks.nodes().stream().map(ServerCalls::drive).toList());
            return AdminResponses.json(info);
        });
    }

    /** Lists no erasure sets, because Flare has none. mc looks up the size of each drive's pool. */
    private static ObjectNode backend(SpaceAdministration.Disks disks) {
        long online = disks.nodes().stream().filter(ServerCalls::isOnline).count();
        ObjectNode backend = AdminResponses.object()
                .put("backendType", "Erasure")
                .put("onlineDisks", online)
                .put("offlineDisks", disks.nodes().size() - online)
                .put("standardSCParity", disks.redundancy());
        backend.putArray("totalDrivesPerSet").add(disks.nodes().size());
        return backend;
    }

    private static ObjectNode drive(NodeStatus node) {
        long total = Math.max(0, node.totalBytes());
        long free = Math.max(0, node.freeBytes());
        return AdminResponses.object()
                .put("endpoint", node.url())
                .put("path", node.directory())
                .put("uuid", node.uuid())
                .put("state", isOnline(node) ? "ok" : "offline")
                .put("totalspace", total)
                .put("usedspace", total - free)
                .put("availspace", free);
    }

    /** Counts a full or draining node as online, because it still serves reads. */
    private static boolean isOnline(NodeStatus node) {
        return !SpaceAdministration.isUnavailable(node);
    }

    /** Counts delete markers as versions. */
    CompletionStage<HttpResponse> dataUsage() {
        return space.allBuckets().thenApply(buckets -> {
            ObjectNode usage = AdminResponses.object()
                    // 'flare import' must not take this server for MinIO.
                    .put("flareVersion", BuildInfo.version())
                    .put("lastUpdate", clock.instant().toString())
                    .put("bucketsCount", buckets.size())
                    .put("objectsCount", sum(buckets, BucketSpace::objects))
                    .put("objectsTotalSize", sum(buckets, ServerCalls::size));
            ObjectNode byName = usage.putObject("bucketsUsageInfo");
            buckets.forEach(bucket -> byName.putObject(bucket.name())
                    .put("size", size(bucket))
                    .put("objectsCount", bucket.objects())
                    .put("versionsCount", bucket.objects() + bucket.olderVersions()));
            return AdminResponses.json(usage);
        });
    }

    private static long size(BucketSpace bucket) {
        return bucket.bytes() + bucket.olderBytes();
    }

    private static long sum(List<BucketSpace> buckets, ToLongFunction<BucketSpace> value) {
        return buckets.stream().mapToLong(value).sum();
    }

    CompletionStage<HttpResponse> quota(AdminRequest request) {
        return space.quota(bucket(request)).thenApply(quota -> {
            long bytes = quota.maxBytes().orElse(0L);
            return AdminResponses.json(AdminResponses.object()
                    .put("quota", bytes)
                    .put("size", bytes)
                    .put("quotatype", bytes > 0 ? "hard" : ""));
        });
    }

    /** Sets or removes the limit on bytes. A limit on the number of objects stays, because MinIO has none. */
    CompletionStage<HttpResponse> setQuota(AdminRequest request) {
        BucketName bucket = bucket(request);
        Fields fields = request.fields();
        Optional<Long> bytes = fields.positiveNumber("size").or(() -> fields.positiveNumber("quota"));
        return space.quota(bucket)
                .thenCompose(old -> space.setQuota(bucket, new Quota(bytes, old.maxObjects())))
                .thenApply(done -> AdminResponses.OK);
    }

    private static BucketName bucket(AdminRequest request) {
        return new BucketName(request.requireParameter("bucket"));
    }
}
