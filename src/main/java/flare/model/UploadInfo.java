package flare.model;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * A multipart upload in progress, with the properties that the completed object will have.
 *
 * @param algorithm the object's checksum algorithm, if the client chose one when it created the upload
 */
public record UploadInfo(
        UploadId id,
        ObjectKey key,
        Instant created,
        ObjectAttributes attributes,
        ObjectExtras extras,
        Optional<ChecksumAlgorithm> algorithm,
        Checksum.Type checksumType) {

    public UploadInfo {
        Objects.requireNonNull(id);
        Objects.requireNonNull(key);
        Objects.requireNonNull(created);
        Objects.requireNonNull(algorithm);
        Objects.requireNonNull(checksumType);
    }
}
