package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.metadata.codec.Outcome;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Versioning;
import flare.model.BucketLock;
import flare.model.BucketLock.DefaultRetention;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.ChunkId;
import flare.model.CiphertextSize;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.PartInfo;
import flare.model.Quota;
import flare.model.UploadId;
import flare.model.UploadRef;
import flare.model.VersionId;
import flare.model.VersionLock.Mode;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRules;
import flare.model.lifecycle.Lifecycles;
import flare.model.replica.Replica;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Makes random changes to a bucket, as clients, replication and lifecycle rules do. Unlike {@link RandomCommands}, it reads
 * the real state, so it also finds the objects that a restore or fork has written.
 */
final class RandomWrites {

    interface Sink {
        /** Applies a command that may change the bucket. */
        Outcome apply(BucketId bucket, Command<?> command);
    }

    /** Several keys are prefixes of others, and the last two differ in their UTF-8 and UTF-16 order. */
    static final List<String> KEYS = List.of("a", "a\1", "a/", "a/b", "ab", "\uff5e", "\ud83d\ude00");

    private static final LifecycleRules RULES = Lifecycles.of(List.of(new LifecycleRule(
            "all",
            true,
            Lifecycles.prefix(""),
            Optional.of(Lifecycles.afterDays(1)),
            Optional.empty(),
            Optional.empty(),
            false,
            List.of())));

    private final Random random;
    private final SteppedState state;
    private final Sink sink;
    private final RandomKeys keys;
    private final List<String> objectKeys;
    private long blobs;

    RandomWrites(Random random, SteppedState state, Sink sink) {
        this(random, state, sink, KEYS);
    }

    RandomWrites(Random random, SteppedState state, Sink sink, List<String> objectKeys) {
        this.objectKeys = objectKeys;
        this.random = random;
        this.state = state;
        this.sink = sink;
        this.keys = new RandomKeys(random, new ModelState());
    }

    /** Changes the bucket. A copy reads from {@code source}. */
    void write(BucketInfo bucket, BucketId source) {
        BucketId id = bucket.id();
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3 -> sink.apply(id, put(id, Optional.empty()));
            case 4, 5 -> sink.apply(id, Commands.deleteObject(id, key(), WriteCondition.NONE));
            case 6 -> upload(id);
            case 7 -> anyVersion(source).ifPresent(version -> sink.apply(id, copy(sourceOf(source, version), id)));
            case 8, 9 -> sink.apply(id, configure(bucket));
            case 10 -> expire(id);
            case 11, 12, 13 ->
                sink.apply(id, bucket.versioning() == Versioning.ENABLED ? lateReplica(id) : put(id, Optional.empty()));
            default -> anyVersion(id).ifPresent(version -> sink.apply(id, change(bucket, version)));
        }
    }

    /** Deletes all versions and then the bucket, with every permission that S3 has. */
    void destroy(BucketId bucket) {
        for (ObjectInfo version : state.versions(bucket)) {
            Optional<VersionId> id = Optional.of(version.versionId());
            if (version.extras().lock().hasLegalHold()) {
                sink.apply(bucket, new Command.SetLegalHold(bucket, version.key(), id, false));
            }
            sink.apply(bucket, new Command.DeleteObject(bucket, version.key(), id, WriteCondition.NONE, true));
        }
        assertThat(sink.apply(bucket, new Command.DeleteBucket(bucket))).isInstanceOf(Outcome.Accepted.class);
    }

    Command.NewContent.Blob blob(long size) {
        BlobId id = new BlobId(state.session, ++blobs);
        return new Command.NewContent.Blob(
                id, 1, List.of(new ChunkRecord(new ChunkId(id, 0), size, 5, List.of(SteppedState.NODE))));
    }

    <T> T pick(List<T> candidates) {
        return candidates.get(random.nextInt(candidates.size()));
    }

    /** Leaves every third bucket unversioned, because versioning cannot be turned off again. */
    private Command<?> configure(BucketInfo bucket) {
        BucketId id = bucket.id();
        if (id.value() % 3 == 0 || random.nextInt(4) == 0) {
            long objects = Math.max(1, state.versions(id).size() - 1);
            return new Command.SetQuota(
                    id, random.nextInt(3) > 0 ? Quota.NONE : new Quota(Optional.empty(), Optional.of(objects)));
        }
        return id.value() % 3 == 1 && random.nextInt(3) == 0
                ? new Command.SetObjectLock(
                        id, new BucketLock(Optional.of(new DefaultRetention(Mode.GOVERNANCE, 1, 0))))
                : new Command.SetVersioning(id, bucket.versioning() != Versioning.ENABLED);
    }

    private Command<?> change(BucketInfo bucket, ObjectInfo version) {
        Optional<VersionId> id = Optional.of(version.versionId());
        return switch (random.nextInt(6)) {
            case 0 ->
                new Command.AmendVersion(
                        bucket.id(),
                        version.key(),
                        id,
                        Optional.of(tags()),
                        Optional.of("public-read").filter(acl -> random.nextBoolean()));
            case 1 ->
                bucket.lock().isPresent()
                        ? new Command.SetLegalHold(bucket.id(), version.key(), id, random.nextBoolean())
                        : new Command.RenameObject(sourceOf(bucket.id(), version), key(), WriteCondition.NONE, 0);
            default ->
                new Command.DeleteObject(bucket.id(), version.key(), id, WriteCondition.NONE, random.nextInt(4) > 0);
        };
    }

    /** Half of the objects differ only in their content, because a restore must not rely on the ETag. */
    private Command<?> put(BucketId bucket, Optional<Replica> replica) {
        boolean plain = random.nextBoolean();
        int size = plain ? 5 : 1 + random.nextInt(30);
        ObjectExtras extras = plain ? ObjectExtras.NONE : extras();
        return new Command.PutObject(
                bucket,
                key(),
                size,
                "e" + size,
                plain ? ObjectAttributes.NONE : attributes(),
                extras,
                content(size, extras),
                random.nextInt(10) > 0 || replica.isPresent()
                        ? WriteCondition.NONE
                        : new WriteCondition(List.of(), List.of("*")),
                replica);
    }

    private Command<?> lateReplica(BucketId bucket) {
        Instant time = state.clock().minusMillis(random.nextInt(500));
        Replica replica = Replica.replicated(
                VersionId.parse(new UUID(random.nextLong(), 9).toString()), time, time.toEpochMilli());
        return random.nextInt(4) == 0
                ? new Command.PutReplicaMarker(bucket, key(), replica)
                : put(bucket, Optional.of(replica));
    }

    private Command<?> copy(Command.CopySource source, BucketId bucket) {
        return Commands.copyObject(
                source,
                bucket,
                key(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of("copier"),
                Optional.empty(),
                WriteCondition.NONE);
    }

    private void upload(BucketId bucket) {
        ObjectKey key = key();
        ObjectExtras extras = extras();
        Command<?> create =
                new Command.CreateUpload(bucket, key, attributes(), extras, Optional.empty(), Checksum.Type.COMPOSITE);
        if (sink.apply(bucket, create) instanceof Outcome.Accepted created) {
            UploadRef upload = new UploadRef(bucket, key, (UploadId) created.value());
            List<Command.PartRef> parts = new ArrayList<>();
            for (int number = 1; number <= 2; number++) {
                Command<?> put = new Command.PutPart(upload, number, 7, "part", Optional.empty(), content(7, extras));
                if (sink.apply(bucket, put) instanceof Outcome.Accepted part) {
                    parts.add(new Command.PartRef(number, ((PartInfo) part.value()).version()));
                }
            }
            Command<?> complete = new Command.CompleteUpload(
                    upload, parts, "m-2", Optional.empty(), WriteCondition.NONE, Optional.empty());
            if (parts.isEmpty() || sink.apply(bucket, complete) instanceof Outcome.Rejected) {
                sink.apply(bucket, new Command.AbortUpload(upload));
            }
        }
    }

    private void expire(BucketId bucket) {
        if (state.query(new Query.GetLifecycle(bucket)).isEmpty()) {
            sink.apply(bucket, new Command.SetLifecycle(bucket, Optional.of(RULES)));
            sink.apply(bucket, new Command.IndexAges(bucket, 1000, SteppedState.TERM));
        }
        List<ObjectInfo> versions = state.versions(bucket);
        List<Command.Expiry> expiries = IntStream.range(0, versions.size())
                .filter(i -> random.nextInt(3) == 0)
                .mapToObj(i -> new Command.Expiry(
                        versions.get(i).key(),
                        versions.get(i).version(),
                        versions.get(i).mark().latest()
                                ? 0
                                : versions.get(i - 1).version(),
                        0,
                        Map.of()))
                .toList();
        long rules = state.query(new Query.GetLifecycle(bucket)).orElseThrow().number();
        sink.apply(
                bucket,
                new Command.ExpireVersions(
                        bucket, rules, state.clock(), expiries, List.of(), false, SteppedState.TERM));
    }

    private Command.NewContent content(int size, ObjectExtras extras) {
        boolean encrypted = extras.encryption().isPresent();
        byte[] bytes = new byte[size + (encrypted ? CiphertextSize.TAG_BYTES : 0)];
        random.nextBytes(bytes);
        Command.NewContent stored = random.nextBoolean() ? blob(bytes.length) : new Command.NewContent.Inline(bytes);
        return encrypted ? keys.encrypted(stored) : stored;
    }

    private ObjectExtras extras() {
        Checksum checksum = new Checksum(ChecksumAlgorithm.CRC32, "AAAAAA==", Checksum.Type.FULL_OBJECT);
        return keys.maybeEncrypted(
                new ObjectExtras(tags(), Optional.of(checksum), Optional.of("writer"), Optional.empty()));
    }

    private ObjectAttributes attributes() {
        return new ObjectAttributes(Optional.of("text/plain"), Map.of("expires", "never"), tags());
    }

    private Map<String, String> tags() {
        return Map.of("t", "" + random.nextInt(9));
    }

    ObjectKey key() {
        return ObjectKey.of(pick(objectKeys));
    }

    private Optional<ObjectInfo> anyVersion(BucketId bucket) {
        return Optional.of(state.versions(bucket)).filter(all -> !all.isEmpty()).map(this::pick);
    }

    private static Command.CopySource sourceOf(BucketId bucket, ObjectInfo version) {
        return new Command.CopySource(
                bucket,
                version.key(),
                Optional.of(version.versionId()).filter(id -> !version.mark().latest()),
                version.version());
    }
}
