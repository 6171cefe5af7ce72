package flare.model.change;

import flare.model.Cause;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.VersionLock;
import flare.model.encryption.WrappedKey;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * One row of a bucket's change log. The size, ETag and details are those of the version that was added, changed or
 * removed.
 *
 * @param sequence the position in the log, which starts at 1 and has no gaps
 * @param versionId empty if versioning was never enabled on the bucket
 * @param number the version number of the command that made the change. It never decreases, even after a restore. The
 *     changes of one lifecycle command share a number.
 * @param sequencer the value by which consumers order the events of a key. It never decreases.
 * @param time the time of the change
 * @param modified the version's modification time
 * @param deleteMarker true if the version is a delete marker
 * @param cause empty if no S3 request made the change, or if the request raced with the start of the log
 */
public record BucketChange(
        long sequence,
        ChangeKind kind,
        ChangeSource source,
        ObjectKey key,
        Optional<VersionId> versionId,
        long number,
        long sequencer,
        Instant time,
        Instant modified,
        boolean deleteMarker,
        long size,
        String etag,
        Details details,
        Optional<Cause> cause) {

    /**
     * The properties that a listing does not show, and that are therefore hidden from some readers.
     *
     * @param needsCustomerKey true if the version is encrypted with SSE-C
     */
    public record Details(ObjectAttributes attributes, VersionLock lock, boolean needsCustomerKey) {

        public static Details of(ObjectInfo version) {
            ObjectExtras extras = version.extras();
            return new Details(
                    version.attributes(),
                    extras.lock(),
                    extras.encryption().map(WrappedKey::mode).equals(Optional.of(WrappedKey.Mode.SSE_C)));
        }

        public Details withOnlyContentType() {
            return new Details(
                    new ObjectAttributes(attributes.contentType(), Map.of(), Map.of()),
                    VersionLock.NONE,
                    needsCustomerKey);
        }

        public Details withLock(VersionLock other) {
            return new Details(attributes, other, needsCustomerKey);
        }
    }

    public BucketChange withDetails(Details other) {
        return new BucketChange(
                sequence,
                kind,
                source,
                key,
                versionId,
                number,
                sequencer,
                time,
                modified,
                deleteMarker,
                size,
                etag,
                other,
                cause);
    }
}
