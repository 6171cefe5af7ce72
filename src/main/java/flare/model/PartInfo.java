package flare.model;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * One part of a multipart upload in progress.
 *
 * @param version a unique internal version that distinguishes repeated uploads of the same part number
 * @param etag without quotes
 */
public record PartInfo(
        int number, long version, long size, String etag, Instant lastModified, Optional<Checksum> checksum) {

    public static final int MAX_NUMBER = 10_000;

    public PartInfo {
        Objects.requireNonNull(lastModified);
        Objects.requireNonNull(checksum);
    }

    /** Describes the part as an object with the upload's encryption, so that it can be read like one. */
    public ObjectInfo asObjectOf(UploadInfo upload) {
        return new ObjectInfo(
                upload.key(),
                version,
                size,
                etag,
                lastModified,
                upload.attributes(),
                upload.extras(),
                VersionMark.ONLY,
                0);
    }
}
