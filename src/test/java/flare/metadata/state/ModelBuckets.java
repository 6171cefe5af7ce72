package flare.metadata.state;

import flare.metadata.Command;
import flare.model.BucketId;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketInfo.Versioning;
import flare.model.BucketLock;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.setting.SettingCondition;
import flare.model.setting.SettingRef;
import java.util.Optional;
import java.util.TreeMap;

/** The model's buckets by id, with their configuration. */
final class ModelBuckets {

    final TreeMap<Long, ModelBucket> all = new TreeMap<>();
    private final ModelEntry entry;
    private long last;

    ModelBuckets(ModelEntry entry) {
        this.entry = entry;
    }

    BucketId create(Command.CreateBucket create) {
        named(create.name()).ifPresent(other -> {
            boolean own = other.owner.equals(create.owner());
            throw new FlareException(own ? Fault.BUCKET_ALREADY_OWNED : Fault.BUCKET_ALREADY_EXISTS, "name");
        });
        last++;
        ModelBucket created = new ModelBucket(new BucketId(last), create.name(), create.owner(), entry.now());
        created.documents.putAll(create.documents());
        if (create.objectLock()) {
            created.versioning = Versioning.ENABLED;
            created.lock = Optional.of(new BucketLock(Optional.empty()));
        }
        all.put(last, created);
        return created.id;
    }

    Command.Done delete(Command.DeleteBucket delete) {
        ModelEntry.require(get(delete.bucket()).isEmpty(), Fault.BUCKET_NOT_EMPTY, "not empty");
        get(delete.bucket()).log.ifPresent(log -> {
            log.deleted = true;
            log.removeFinished();
        });
        all.remove(delete.bucket().value());
        return new Command.Done();
    }

    Command.Done setVersioning(Command.SetVersioning set) {
        ModelBucket bucket = get(set.bucket());
        ModelEntry.require(set.enabled() || bucket.lock.isEmpty(), Fault.INVALID_BUCKET_STATE, "locks");
        ModelEntry.require(
                set.enabled() || bucket.replicationRevision() == 0, Fault.INVALID_BUCKET_STATE, "replication");
        bucket.versioning = set.enabled() ? Versioning.ENABLED : Versioning.SUSPENDED;
        return new Command.Done();
    }

    Command.Done setDocument(Command.SetDocument set) {
        ModelBucket bucket = get(set.bucket());
        bucket.documents.remove(set.kind());
        set.document().ifPresent(document -> bucket.documents.put(set.kind(), document));
        return new Command.Done();
    }

    /** The model has ETags only for documents, because the others depend on the encoding of rows. */
    Optional<String> etag(SettingRef setting) {
        return Optional.of(setting)
                .filter(any -> setting.kind() == SettingRef.Kind.DOCUMENT)
                .flatMap(any -> named(new BucketName(setting.subject())))
                .map(bucket -> bucket.documents.get(DocumentKind.valueOf(setting.part())))
                .map(document -> SettingCondition.etagOf(document.bytes()));
    }

    ModelBucket get(BucketId id) {
        ModelBucket bucket = all.get(id.value());
        if (bucket == null) {
            throw new FlareException(Fault.NO_SUCH_BUCKET, "bucket");
        }
        return bucket;
    }

    Optional<ModelBucket> named(BucketName name) {
        return all.values().stream().filter(bucket -> bucket.name.equals(name)).findFirst();
    }
}
