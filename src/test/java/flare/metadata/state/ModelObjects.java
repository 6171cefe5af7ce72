package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.Extent;
import flare.metadata.state.ModelBucket.Version;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketInfo.Versioning;
import flare.model.CiphertextSize;
import flare.model.Deletion;
import flare.model.Fault;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.VersionId;
import flare.model.VersionLock;
import flare.model.VersionMark;
import flare.model.WriteCondition;
import flare.model.encryption.WrappedKey;
import flare.model.replica.Replica;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Adds, changes and removes the model's versions and delete markers. */
final class ModelObjects {

    private final ModelEntry entry;
    private final ModelBuckets buckets;
    private final ModelBlobs blobs;
    private final ModelCopies copies;
    private final ModelLocks locks;
    private final ModelKeys namedKeys;
    private final ModelQuotas quotas;
    private final ModelReplicas replicas;

    ModelObjects(
            ModelEntry entry,
            ModelBuckets buckets,
            ModelBlobs blobs,
            ModelCopies copies,
            ModelLocks locks,
            ModelQuotas quotas,
            ModelReplicas replicas,
            ModelKeys namedKeys) {
        this.replicas = replicas;
        this.quotas = quotas;
        this.locks = locks;
        this.namedKeys = namedKeys;
        this.entry = entry;
        this.buckets = buckets;
        this.blobs = blobs;
        this.copies = copies;
    }

    ObjectInfo put(Command.PutObject put) {
        ModelBucket bucket = buckets.get(put.bucket());
        namedKeys.requireEnabled(put.extras().encryption());
        checkCondition(put.condition(), bucket.current(put.key()));
        locks.require(bucket, put.extras().lock());
        ModelEntry.require(
                put.extras().encryption().isPresent() || !bucket.documents.containsKey(DocumentKind.ENCRYPTION),
                Fault.ENCRYPTION_WANTED,
                "plain");
        ObjectInfo written =
                new ObjectInfo(put.key(), entry.version(), put.size(), put.etag(), entry.now(), put.attributes());
        ObjectInfo info = finish(bucket, written.withExtras(put.extras()), put.replica());
        quotas.check(bucket, put.key(), put.size(), put.replica());
        return add(bucket, info, content(put.content(), put.size(), put.extras().encryption()));
    }

    /** Adds the properties of the replica, and the bucket's default retention. */
    ObjectInfo finish(ModelBucket bucket, ObjectInfo info, Optional<Replica> replica) {
        VersionLock lock = locks.lockForNewVersion(bucket, info.extras().lock());
        if (replica.isEmpty()) {
            return info.withExtras(info.extras().withLock(lock));
        }
        ObjectInfo imported = replicas.admit(bucket, info, replica.get());
        return entry.featureLevel < 13
                ? imported
                : imported.withExtras(imported.extras()
                        .withLock(locks.lockForNewVersion(bucket, replica.get().lock())));
    }

    /** Converts new content. It adds no references, except that a new blob starts with one. */
    ModelBucket.Content content(Command.NewContent content, long size, Optional<WrappedKey> key) {
        if (content instanceof Command.NewContent.Encrypted encrypted) {
            ModelBucket.Content stored = content(encrypted.stored(), CiphertextSize.of(size), key);
            Extent all = ModelKeys.encrypt(stored, encrypted.salt(), size, key.orElseThrow());
            return new ModelBucket.Content(null, List.of(all), List.of());
        }
        if (content instanceof Command.NewContent.Inline inline) {
            return new ModelBucket.Content(inline.bytes(), List.of(), List.of());
        }
        Command.NewContent.Blob blob = (Command.NewContent.Blob) content;
        copies.create(blob, size);
        return new ModelBucket.Content(null, List.of(new Extent.Slice(blob.id(), 0, size)), List.of());
    }

    /** Adds the newest version of a key, and releases the references of any version that it replaces. */
    ObjectInfo add(ModelBucket bucket, ObjectInfo info, ModelBucket.Content content) {
        return add(bucket, info, content, false);
    }

    private ObjectInfo add(ModelBucket bucket, ObjectInfo info, ModelBucket.Content content, boolean expiry) {
        if (info.provenance().isPresent()) {
            return replicas.add(bucket, info, content);
        }
        boolean named = bucket.versioning == Versioning.ENABLED;
        VersionId id = named ? bucket.localId(info.version()) : VersionId.NULL;
        ObjectInfo created = bucket.order(info, expiry)
                .withMark(new VersionMark(id, true, info.mark().deleteMarker()));
        bucket.add(new Version(created, content)).forEach(gone -> blobs.count(gone.content(), -1));
        return created.withRulesRevision(bucket.lifecycle.number);
    }

    ObjectInfo copy(Command.CopyObject copy) {
        ModelBucket bucket = buckets.get(copy.bucket());
        namedKeys.requireEnabled(copy.keys().flatMap(Command.NewKeys::own));
        Version from = source(copy.source());
        checkCondition(copy.condition(), bucket.current(copy.key()));
        locks.require(bucket, copy.lock());
        quotas.check(bucket, copy.key(), from.info().size());
        ModelBucket.Content content = copy.keys()
                .map(keys -> ModelKeys.with(from.content(), keys.content()))
                .orElse(from.content());
        ModelKeys.requireMatchingEncryption(copy.keys().flatMap(Command.NewKeys::own), content);
        ObjectExtras extras = new ObjectExtras(
                copy.tags().orElse(from.info().extras().tags()),
                copy.checksum().or(() -> from.info().extras().checksum()),
                copy.owner(),
                copy.acl(),
                locks.lockForNewVersion(bucket, copy.lock()),
                copy.keys().isPresent()
                        ? copy.keys().get().own()
                        : from.info().extras().encryption());
        blobs.count(from.content(), 1);
        ObjectInfo info = new ObjectInfo(
                copy.key(),
                entry.version(),
                from.info().size(),
                from.info().etag(),
                entry.now(),
                copy.attributes().orElse(from.info().attributes()),
                extras,
                VersionMark.ONLY,
                from.info().parts());
        return add(bucket, info, content);
    }

    /** Ignores the token, which the random commands do not use. */
    Command.Done rename(Command.RenameObject rename) {
        ModelBucket bucket = buckets.get(rename.source().bucket());
        ModelEntry.require(bucket.versioning == Versioning.UNVERSIONED, Fault.NOT_IMPLEMENTED, "versioned");
        Version from = source(rename.source());
        checkCondition(rename.condition(), bucket.current(rename.key()));
        if (!rename.key().equals(rename.source().key())) {
            ObjectInfo old = from.info();
            Version replaced = bucket.current(rename.key());
            quotas.checkPrefixes(
                    bucket,
                    Optional.of(old.key()),
                    rename.key(),
                    old.size() - (replaced == null ? 0 : replaced.info().size()),
                    replaced == null ? 1 : 0);
            ModelEntry.require(
                    entry.featureLevel < 13
                            || old.extras().encryption().isPresent()
                            || !bucket.documents.containsKey(DocumentKind.ENCRYPTION),
                    Fault.INVALID_REQUEST,
                    "not encrypted");
            blobs.count(from.content(), 1);
            add(
                    bucket,
                    new ObjectInfo(
                            rename.key(),
                            entry.version(),
                            old.size(),
                            old.etag(),
                            old.lastModified(),
                            old.attributes(),
                            old.extras(),
                            VersionMark.ONLY,
                            old.parts()),
                    from.content());
            remove(bucket, from);
        }
        return new Command.Done();
    }

    Version source(Command.CopySource source) {
        Version from = buckets.get(source.bucket()).readable(source.key(), source.version());
        ModelEntry.require(from.info().version() == source.expectedVersion(), Fault.CONFLICT, "another version");
        namedKeys.requireEnabled(from.info().extras().encryption());
        return from;
    }

    ObjectInfo amend(Command.AmendVersion amend) {
        ModelBucket bucket = buckets.get(amend.bucket());
        Version old = bucket.readable(amend.key(), amend.version());
        ObjectExtras extras = amend.tags()
                .map(tags -> old.info().extras().withTags(tags))
                .orElse(old.info().extras());
        ObjectInfo info = old.info().withExtras(amend.acl().map(extras::withAcl).orElse(extras));
        if (amend.tags().isPresent()) {
            info = bucket.stamp(entry, info, true, false);
        }
        bucket.replace(old, new Version(info, old.content()));
        return info;
    }

    Deletion delete(Command.DeleteObject delete) {
        return delete(delete, false);
    }

    Deletion delete(Command.DeleteObject delete, boolean expiry) {
        ModelBucket bucket = buckets.get(delete.bucket());
        if (delete.version().isPresent()) {
            VersionId id = delete.version().get();
            Version version = bucket.find(delete.key(), id);
            if (version == null) {
                return new Deletion(false, Optional.of(id), false);
            }
            boolean marker = version.info().mark().deleteMarker();
            checkCondition(delete.condition(), marker ? null : version);
            locks.requireFree(version, delete.bypass());
            remove(bucket, version);
            return new Deletion(true, Optional.of(id), marker);
        }
        Version current = bucket.current(delete.key());
        checkCondition(delete.condition(), current);
        if (bucket.versioning == Versioning.UNVERSIONED) {
            if (current != null) {
                blobs.count(bucket.remove(entry, current).content(), -1);
            }
            return new Deletion(current != null, Optional.empty(), false);
        }
        ObjectInfo marker = new ObjectInfo(delete.key(), entry.version(), 0, "", entry.now(), ObjectAttributes.NONE)
                .withMark(new VersionMark(VersionId.NULL, true, true));
        ObjectInfo created = add(bucket, marker, ModelBucket.Content.NONE, expiry);
        return new Deletion(current != null, Optional.of(created.versionId()), true);
    }

    boolean discard(Command.DiscardVersion discard) {
        ModelBucket bucket = buckets.all.get(discard.bucket().value());
        Optional<Version> found = Optional.ofNullable(bucket).stream()
                .flatMap(each -> each.all().stream())
                .filter(each -> each.info().key().equals(discard.key()))
                .filter(each -> each.info().version() == discard.version()
                        && !each.info().mark().deleteMarker())
                .findFirst();
        if (bucket == null || found.isEmpty()) {
            return false;
        }
        locks.requireFree(found.get(), false);
        bucket.discard(found.get());
        blobs.count(found.get().content(), -1);
        return true;
    }

    void remove(ModelBucket bucket, Version version) {
        blobs.count(bucket.remove(entry, version).content(), -1);
    }

    static void checkCondition(WriteCondition condition, @Nullable Version version) {
        boolean match = condition.ifMatch().isEmpty() || (version != null && matches(condition.ifMatch(), version));
        boolean noneMatch =
                condition.ifNoneMatch().isEmpty() || version == null || !matches(condition.ifNoneMatch(), version);
        Fault fault = match || version != null ? Fault.PRECONDITION_FAILED : Fault.NO_SUCH_KEY;
        ModelEntry.require(match && noneMatch, fault, "condition");
    }

    private static boolean matches(List<String> etags, Version version) {
        return etags.contains("*") || etags.contains(version.info().etag());
    }
}
