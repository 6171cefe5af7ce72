package flare.model;

import flare.model.setting.SettingCondition;
import java.util.Optional;

/**
 * The bucket that a request refers to. If the request was authorized against a bucket's configuration, the request
 * applies only to that bucket, and never to a new bucket with the same name (I5).
 *
 * @param authorized the bucket that was used for authorization, or empty if the name alone identifies the bucket
 * @param cause the request, which is recorded with its changes if the bucket has a change log or a history
 * @param announcement present if the request may send the id of its new version before the commit
 * @param condition the precondition of a request that changes one of the bucket's settings
 */
public record BucketRef(
        BucketName name,
        Optional<BucketInfo> authorized,
        Optional<Cause> cause,
        Optional<VersionAnnouncement> announcement,
        Optional<SettingCondition> condition) {

    public BucketRef(BucketName name, Optional<BucketInfo> authorized) {
        this(name, authorized, Optional.empty(), Optional.empty(), Optional.empty());
    }

    public static BucketRef named(BucketName name) {
        return new BucketRef(name, Optional.empty());
    }

    public static BucketRef of(BucketInfo authorised) {
        return new BucketRef(authorised.name(), Optional.of(authorised));
    }

    public BucketRef withCause(Cause request) {
        return new BucketRef(name, authorized, Optional.of(request), announcement, condition);
    }

    public BucketRef withCondition(Optional<SettingCondition> required) {
        return new BucketRef(name, authorized, cause, announcement, required);
    }

    /** Returns the same request, bound to the given state of its bucket. */
    public BucketRef in(BucketInfo bucket) {
        return new BucketRef(bucket.name(), Optional.of(bucket), cause, announcement, condition);
    }

    public BucketRef with(VersionAnnouncement early) {
        return new BucketRef(name, authorized, cause, Optional.of(early), condition);
    }

    /** Returns the cause for the command that adds the request's version. Call it immediately before the commit. */
    public Optional<Cause> causeOfCommit() {
        return cause.map(request -> request.withAnnouncedVersion(announcement.flatMap(VersionAnnouncement::close)));
    }

    public Optional<BucketId> id() {
        return authorized.map(BucketInfo::id);
    }

    @Override
    public String toString() {
        return name.toString();
    }
}
