package flare.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import flare.sync.client.RemoteException;
import flare.sync.client.RemoteRequest;
import flare.sync.client.RemoteResponse;
import flare.sync.client.S3Client;
import flare.util.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** The read-only calls to MinIO's admin API, for what the S3 API does not reveal. */
final class MinioAdmin {

    private static final String PATH = RemoteRequest.MINIO_ADMIN_PATH;

    /** The owner that every MinIO server reports for its buckets. */
    private static final String OWNER_ID = "02d6176db174dc93cb1b899f7c6078f08654445fe8cf1b6ce98d8855f66bdbf4";

    private final S3Client client;
    private final JsonNode usage;

    private MinioAdmin(S3Client client, JsonNode usage) {
        this.client = client;
        this.usage = usage;
    }

    /**
     * Returns empty for another store. A proxy may replace the Server header, and may block the admin API.
     *
     * @param ownerId the owner in the store's list of buckets
     */
    static Optional<MinioAdmin> detect(S3Client client, String ownerId) {
        RemoteResponse response = client.sendOnce(RemoteRequest.of("GET", PATH + "datausageinfo"));
        JsonNode body = json(response);
        boolean isMinio = ownerId.equals(OWNER_ID)
                || response.header("server").orElse("").startsWith("MinIO")
                || (body.has("bucketsCount") && !body.has("flareVersion"))
                || (response.status() == 403 && body.has("Code") && body.has("Resource"));
        return isMinio ? Optional.of(new MinioAdmin(client, body)) : Optional.empty();
    }

    /** Returns false if the credentials or a proxy do not allow reading the scanner's counts. */
    boolean revealsUsage() {
        return usage.has("bucketsCount");
    }

    /**
     * Returns the number of keys that MinIO's scanner last counted, which can be hours old. It includes keys whose
     * newest version is a delete marker.
     */
    long scannedObjects(String bucket) {
        return usage.path("bucketsUsageInfo").path(bucket).path("objectsCount").asLong();
    }

    /** Returns the time of the scanner's counts, or empty before the first scan. */
    Optional<Instant> scanTime() {
        try {
            return Optional.of(OffsetDateTime.parse(usage.path("lastUpdate").asText())
                            .withNano(0)
                            .toInstant())
                    .filter(Instant.EPOCH::isBefore);
        } catch (DateTimeException missingOrInvalid) {
            return Optional.empty();
        }
    }

    /** Returns the size limit of a bucket, 0 if it has none, or empty if MinIO does not reveal it. */
    Optional<Long> readQuota(String bucket) {
        RemoteResponse response =
                client.probe(RemoteRequest.of("GET", PATH + "get-bucket-quota").parameter("bucket", bucket));
        JsonNode quota = json(response);
        return (response.isSuccess() && quota.isObject()) || response.status() == 404
                ? Optional.of(Math.max(
                        quota.path("size").asLong(), quota.path("quota").asLong()))
                : Optional.empty();
    }

    /** Returns the zip file with all identities and their secret keys, or empty if this version cannot export them. */
    Optional<byte[]> exportUsers() {
        RemoteResponse response = client.sendOnce(RemoteRequest.of("GET", PATH + "export-iam"));
        if (response.status() == 403) {
            throw new ImportRejectedException("The source's credentials may not export MinIO's users. Use MinIO's root"
                    + " credentials, or add --skip-users.");
        }
        byte[] body = response.body();
        boolean isZip = response.isSuccess() && body.length > 2 && body[0] == 'P' && body[1] == 'K';
        return isZip ? Optional.of(body) : Optional.empty();
    }

    /** Throws if this version of MinIO, the credentials or a proxy do not allow {@link #inspect} with a pattern. */
    void requireInspection() throws IOException {
        AtomicBoolean matches = new AtomicBoolean();
        inspect(
                ".minio.sys",
                "format.jso?",
                (path, content) -> matches.compareAndSet(false, path.endsWith("/format.json")));
        if (!matches.get()) {
            throw new IOException("this version of MinIO cannot search its drives");
        }
    }

    /** Reads the matching files of a bucket from all drives, as {@code mc support inspect} does. A retry repeats files. */
    void inspect(String bucket, String pattern, InspectArchive.Visitor visitor) throws IOException {
        RemoteRequest request = RemoteRequest.of("GET", PATH + "inspect-data")
                .parameter("volume", bucket)
                .parameter("file", pattern);
        try {
            client.retries().run(() -> {
                try {
                    InspectArchive.forEachFile(client.download(request).body(), visitor);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (RemoteException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static JsonNode json(RemoteResponse response) {
        try {
            return Json.read(response.body(), JsonNode.class);
        } catch (IOException notJson) {
            return MissingNode.getInstance();
        }
    }
}
