package flare.metadata;

import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ObjectKey;
import flare.model.UploadId;
import flare.model.VersionId;

/** An object version or a part of an open upload that has data in a chunk. */
public sealed interface Referent {

    BucketName bucket();

    ObjectKey key();

    Content content();

    /** The bucket's id and the internal version number. Unlike names and version ids, they are never reused. */
    record Content(BucketId bucket, long version) {}

    /** An object version. {@code newest} is true if it is the current version of its key. */
    record Version(BucketName bucket, ObjectKey key, VersionId version, boolean newest, Content content)
            implements Referent {}

    /** A deleted or overwritten version that only the history of the bucket keeps. */
    record InHistory(BucketName bucket, ObjectKey key, Content content) implements Referent {}

    record Part(BucketName bucket, ObjectKey key, UploadId upload, int number, Content content) implements Referent {}
}
