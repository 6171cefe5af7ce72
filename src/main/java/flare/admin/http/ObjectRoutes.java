package flare.admin.http;

import flare.admin.Locations;
import flare.admin.OpenUploads;
import flare.admin.json.LocatedObject;
import flare.admin.json.UploadFilter;
import flare.model.BucketName;
import flare.model.ObjectKey;
import flare.model.UploadId;
import flare.model.VersionId;
import flare.object.service.ObjectLocator;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.server.Route;

/** Objects: the locations of their copies, and multipart uploads that are still open. */
final class ObjectRoutes extends AdminRoutes {
    private static final long MAX_CHUNKS = ObjectLocator.MAX_PAGE;
    private static final long DEFAULT_UPLOADS = 1_000;
    private static final long MAX_UPLOADS = 10_000;
    private static final long MAX_AGE_SECONDS = 999_999_999_999L;

    private final Locations locations;
    private final OpenUploads uploads;

    ObjectRoutes(Locations locations, OpenUploads uploads) {
        this.locations = locations;
        this.uploads = uploads;
    }

    @Override
    Route route() {
        return concat(
                getJson("/admin/objects/locate", this::locate),
                getJson("/admin/uploads", query -> uploads.list(uploadFilter(query))),
                postJson("/admin/uploads/abort", query -> uploads.abort(uploadFilter(query))));
    }

    private CompletionStage<LocatedObject> locate(QueryParameters parameters) {
        QueryParameters query = parameters.allowOnly("bucket", "key", "version", "from", "limit", "verify");
        return locations.locate(new ObjectLocator.Request(
                new BucketName(query.require("bucket")),
                ObjectKey.of(query.require("key")),
                query.get("version").map(VersionId::parse),
                query.getLong("from", 0, Long.MAX_VALUE).orElse(0L),
                query.getLong("limit", 1, MAX_CHUNKS).orElse(MAX_CHUNKS).intValue(),
                query.get("verify").filter(String::isEmpty).isPresent() || query.getBoolean("verify")));
    }

    private static UploadFilter uploadFilter(QueryParameters parameters) {
        QueryParameters query = parameters.allowOnly("id", "bucket", "older-than", "limit");
        return new UploadFilter(
                query.get("id").map(UploadId::parse),
                query.get("bucket").map(BucketName::new),
                query.getLong("older-than", 0, MAX_AGE_SECONDS).map(Duration::ofSeconds),
                query.getLong("limit", 1, MAX_UPLOADS).orElse(DEFAULT_UPLOADS).intValue());
    }
}
