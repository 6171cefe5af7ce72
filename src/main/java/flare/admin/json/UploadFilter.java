package flare.admin.json;

import flare.model.BucketName;
import flare.model.UploadId;
import java.time.Duration;
import java.util.Optional;

/** Selects up to {@code limit} multipart uploads. The age of an upload is measured from its initiation. */
public record UploadFilter(
        Optional<UploadId> id, Optional<BucketName> bucket, Optional<Duration> olderThan, int limit) {}
