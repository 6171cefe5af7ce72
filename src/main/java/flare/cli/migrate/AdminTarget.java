package flare.cli.migrate;

import flare.admin.KeyAdministration;
import flare.admin.json.NamedKeyList;
import flare.admin.json.S3Address;
import flare.admin.json.SpaceStatus;
import flare.admin.json.SpaceTotals;
import flare.admin.json.Status;
import flare.admin.json.target.TargetList;
import flare.admin.json.target.TargetStatus;
import flare.admin.json.user.UserImportRequest;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.Text;
import flare.cli.user.UserImport;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.encryption.NamedKey;
import flare.sync.client.Endpoint;
import java.net.URI;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The admin API of the server that an import writes to. */
final class AdminTarget {

    private final AdminConnection server;
    private final String sourceAccessKey;
    private final @Nullable String userSource;
    private final Map<String, SpaceStatus.BucketSpace> buckets = new HashMap<>();
    private final Set<String> keyNames = new HashSet<>();

    AdminTarget(AdminConnection server, String sourceAccessKey, @Nullable String userSource) {
        this.server = server;
        this.sourceAccessKey = sourceAccessKey;
        this.userSource = userSource;
    }

    void requireMetadata() {
        Status status = server.fetch("/admin/status", Status.class);
        if (status.cluster() == null) {
            throw new CommandFailedException("The server at " + server.url() + " is not ready: "
                    + Objects.requireNonNullElse(status.problem(), "it cannot read the metadata"));
        }
    }

    /** With TLS, prefers the public URL, because the certificate is valid for that name. */
    Endpoint findS3Endpoint() {
        S3Address address = server.fetch("/admin/s3-endpoint", S3Address.class);
        String direct = (address.tls() ? "https://" : "http://")
                + URI.create(server.url()).getHost() + ":" + address.port();
        return Endpoint.parse(address.tls() && address.publicUrl() != null ? address.publicUrl() : direct);
    }

    String url() {
        return server.url();
    }

    Set<String> listBuckets() {
        for (String after = ""; after != null; ) {
            SpaceStatus page = server.fetch("/admin/space?limit=1000&after=" + Text.encoded(after), SpaceStatus.class);
            page.buckets().forEach(bucket -> buckets.put(bucket.name(), bucket));
            after = page.next();
        }
        return Set.copyOf(buckets.keySet());
    }

    /** Returns the notification and replication targets. */
    List<TargetStatus> listTargets() {
        return server.fetch("/admin/targets", TargetList.class).targets();
    }

    /** Returns the number of object bytes that still fit, or empty if the server does not know it yet. */
    OptionalLong freeBytes() {
        SpaceTotals totals =
                server.fetch("/admin/space?limit=1", SpaceStatus.class).totals();
        return totals.raw().unheardNodes() > 0
                ? OptionalLong.empty()
                : OptionalLong.of(totals.roomByDefault().freeBytes());
    }

    /** Returns true if the bucket has this quota or a stricter one, which an import never raises. */
    boolean hasQuota(String bucket, long maxBytes) {
        SpaceStatus.BucketSpace current = buckets.get(bucket);
        return current != null && current.maxBytes() != null && current.maxBytes() <= maxBytes;
    }

    /** Sets a bucket's size limit and keeps its limit on objects. Returns false if the limit was already set. */
    boolean setQuota(String bucket, long maxBytes) {
        if (hasQuota(bucket, maxBytes)) {
            return false;
        }
        SpaceStatus.BucketSpace current = buckets.get(bucket);
        String objects = current == null || current.maxObjects() == null ? "" : "&max-objects=" + current.maxObjects();
        server.sendQuietly(
                "POST", "/admin/buckets/quota?bucket=" + Text.encoded(bucket) + "&max-bytes=" + maxBytes + objects);
        return true;
    }

    /** Imports the zip file of MinIO's IAM export, and returns the entries for the report. */
    List<ImportReport.Entry> importUsers(byte[] export, boolean dryRun) {
        return UserImport.run(server, new UserImportRequest(export, sourceAccessKey, userSource), dryRun)
                .entries()
                .stream()
                .map(entry -> new ImportReport.Entry(
                        ImportReport.Kind.valueOf(entry.kind().name()), entry.subject(), null, null, entry.message()))
                .toList();
    }

    /** Creates a named key for SSE-KMS, and returns false if it already exists. Thread-safe. */
    synchronized boolean createKey(String name) {
        if (!keyNames.contains(name)) {
            server.fetch(KeyAdministration.KEYS, NamedKeyList.class).keys().forEach(key -> keyNames.add(key.name()));
        }
        if (keyNames.contains(name)) {
            return false;
        }
        try {
            server.sendQuietly("POST", KeyAdministration.pathOf(name, NamedKey.Action.CREATE));
        } catch (CommandFailedException e) {
            throw new FlareException(
                    Fault.NO_SUCH_KMS_KEY, "Cannot create the encryption key " + name + ": " + e.getMessage(), e);
        }
        return keyNames.add(name);
    }
}
