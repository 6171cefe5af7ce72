package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.metadata.codec.CommandSpecs;
import flare.metadata.codec.Envelope;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.ByteRange;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.ChunkId;
import flare.model.CiphertextSize;
import flare.model.FlareException;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.Quota;
import flare.model.UploadId;
import flare.model.UploadRef;
import flare.model.VersionId;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import flare.model.prefix.PrefixRule;
import flare.model.setting.SettingCondition;
import flare.model.setting.SettingRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/** Generates a mix of valid and invalid commands. They use few distinct names, so that they often interact. */
public final class RandomCommands {

    private final Random random;
    private final ModelState model;
    private final RandomIds ids;
    private final RandomCluster cluster;
    private final RandomUsers users;
    private final RandomLocks locks;
    private final RandomKeys keys;
    private final RandomLifecycle lifecycle;
    private final RandomStripes stripes;
    private final RandomReplicas replicas;
    private final RandomChanges changes;

    public RandomCommands(Random random, ModelState model) {
        this.random = random;
        this.model = model;
        this.ids = new RandomIds(random, model);
        this.cluster = new RandomCluster(random, model, ids);
        this.users = new RandomUsers(random);
        this.lifecycle = new RandomLifecycle(random, model, ids);
        this.locks = new RandomLocks(random, model, ids, this::version);
        this.keys = new RandomKeys(random, model);
        this.stripes = new RandomStripes(random, model, ids);
        this.replicas = new RandomReplicas(random, model, ids, locks);
        this.changes = new RandomChanges(random, model, ids);
    }

    public List<Envelope> entry(long term) {
        List<Envelope> commands = new ArrayList<>();
        int size = 1 + random.nextInt(5);
        for (int i = 0; i < size; i++) {
            long session = random.nextInt(8) == 0 ? 0 : ids.session();
            long sequence = ids.sequence();
            long lowest = Math.max(0, sequence - random.nextInt(30));
            Command<?> command = command(random.nextInt(12) == 0 ? term - 1 : term);
            if (mayBeProposed(command)) {
                commands.add(new Envelope(session, sequence, lowest, changes.maybeWithCause(command)));
            }
        }
        return commands;
    }

    /** Returns the setup commands, so that not every command of a short sequence is rejected. */
    public List<Envelope> firstEntry() {
        return Stream.concat(cluster.first().stream(), changes.first().stream())
                .map(command -> new Envelope(0, 0, 0, command))
                .toList();
    }

    private static boolean mayBeProposed(Command<?> command) {
        try {
            CommandSpecs.of(command).check(command);
            return true;
        } catch (FlareException rejected) {
            return false;
        }
    }

    private Command<?> command(long term) {
        return switch (random.nextInt(66)) {
            case 65 -> discard();
            case 59, 60, 61, 62, 63, 64 -> changes.command(term);
            case 56, 57, 58 -> replicas.command();
            case 53, 54, 55 -> new RandomIdentities(random).command();
            case 49, 50, 51, 52 -> stripes.recodeCommand(term);
            case 45, 46, 47, 48 -> stripes.command(term);
            case 43, 44 -> lifecycle.command(term);
            case 40, 41 -> locks.command();
            case 42 -> keys.command();
            case 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12 -> cluster.command(term);
            case 13, 14 -> users.command();
            case 15, 16 -> session(term);
            case 17, 18 -> bucketCommand();
            case 19, 20, 21, 22 -> putBlob();
            case 23, 24 -> putInline();
            case 25, 26 -> Commands.deleteObject(ids.bucket(), ids.key(), condition());
            case 27, 28 ->
                new Command.DeleteObject(
                        ids.bucket(), ids.key(), Optional.of(version()), condition(), random.nextBoolean());
            case 29 ->
                new Command.AmendVersion(
                        ids.bucket(),
                        ids.key(),
                        random.nextBoolean() ? Optional.of(version()) : Optional.empty(),
                        random.nextBoolean() ? Optional.of(Map.of("t", "" + random.nextInt(9))) : Optional.empty(),
                        random.nextBoolean() ? Optional.of("private") : Optional.empty());
            case 30 -> copy();
            case 31 -> copyOrRename();
            default -> uploadCommand(term);
        };
    }

    /** Returns a command that removes a version or a part, which usually exists. */
    private Command<?> discard() {
        List<Command<?>> choices = new ArrayList<>(List.of(new Command.DiscardVersion(ids.bucket(), ids.key(), 77)));
        long offset = random.nextInt(5) / 4;
        if (random.nextBoolean()) {
            model.buckets.all.forEach((id, bucket) -> bucket.all()
                    .forEach(version -> choices.add(new Command.DiscardVersion(
                            new BucketId(id),
                            version.info().key(),
                            version.info().version() + offset))));
        } else {
            model.uploads
                    .all
                    .values()
                    .forEach(upload -> upload.parts.forEach((number, part) -> choices.add(new Command.DiscardPart(
                            upload.ref, number, part.info().version() + offset))));
        }
        return choices.get(random.nextInt(choices.size()));
    }

    private Command<?> session(long term) {
        return switch (random.nextInt(6)) {
            case 0, 1 -> new Command.OpenSession(new UUID(3, random.nextInt(3)), Optional.of(ids.url()), supported());
            case 2 ->
                random.nextBoolean()
                        ? new Command.CloseSession(ids.session())
                        : new Command.ExpireSession(ids.session(), term);
            default -> renew();
        };
    }

    private int supported() {
        return FeatureLevel.SUPPORTED - random.nextInt(5) / 4;
    }

    private Quota quota() {
        return random.nextInt(3) == 0
                ? Quota.NONE
                : new Quota(
                        Optional.of(1L + random.nextInt(400)),
                        random.nextBoolean() ? Optional.of(1L + random.nextInt(6)) : Optional.empty());
    }

    private Command<?> bucketCommand() {
        return switch (random.nextInt(7)) {
            case 0, 1 ->
                new Command.CreateBucket(
                        new BucketName("bucket" + random.nextInt(3)),
                        random.nextInt(4) == 0 ? "someone" : "",
                        random.nextBoolean() ? Map.of() : Map.of(documentKind(), document()),
                        random.nextInt(3) == 0);
            case 2 -> new Command.DeleteBucket(ids.emptyBucket());
            case 5 -> new Command.SetQuota(ids.bucket(), quota());
            case 6 ->
                new Command.SetPrefixes(
                        ids.bucket(),
                        Stream.of("*/", "k3/")
                                .filter(pattern -> random.nextInt(3) > 0)
                                .map(pattern -> new PrefixRule(pattern, quota()))
                                .toList());
            case 3 -> new Command.SetVersioning(ids.bucket(), random.nextInt(3) > 0);
            default ->
                maybeConditional(new Command.SetDocument(
                        ids.bucket(),
                        documentKind(),
                        random.nextBoolean() ? Optional.of(document()) : Optional.empty()));
        };
    }

    /** Derives the condition from the command, so that it draws no random numbers. */
    private static Command<?> maybeConditional(Command.SetDocument set) {
        int size = set.document().map(Document::size).orElse(0);
        if (size < 2) {
            return set;
        }
        SettingRef setting = new SettingRef(
                SettingRef.Kind.DOCUMENT,
                "bucket" + set.bucket().value() % 3,
                set.kind().name());
        Optional<String> etag = size == 2 ? Optional.empty() : Optional.of(SettingCondition.etagOf(new byte[1]));
        return new Command.Conditional(new SettingCondition(setting, etag), set);
    }

    private DocumentKind documentKind() {
        return random.nextInt(6) == 0
                ? DocumentKind.ENCRYPTION
                : List.of(DocumentKind.values()).get(random.nextInt(3));
    }

    private Document document() {
        return new Document(new byte[random.nextInt(4)]);
    }

    private Command<?> uploadCommand(long term) {
        return switch (random.nextInt(13)) {
            case 0, 1 ->
                new Command.CreateUpload(
                        ids.bucket(),
                        ids.key(),
                        attributes(),
                        keys.maybeEncrypted(extras()),
                        random.nextBoolean() ? Optional.of(ChecksumAlgorithm.CRC32) : Optional.empty(),
                        Checksum.Type.COMPOSITE);
            case 2, 3, 4, 5 -> putPart();
            case 6, 7 -> copyPart();
            case 8, 9, 10 -> complete();
            case 11 -> new Command.AbortUpload(upload());
            default ->
                new Command.ExpireUploads(
                        List.of(upload().id(), upload().id()),
                        1_000_000L + random.nextInt(600),
                        term,
                        Optional.ofNullable(model.buckets.all.get(ids.bucket().value()))
                                .map(bucket -> bucket.lifecycle.number)
                                .orElse(0L));
        };
    }

    /** Returns the null version, an existing version or an unknown one. */
    private VersionId version() {
        List<VersionId> known = new ArrayList<>(List.of(VersionId.NULL, new VersionId(77)));
        model.buckets
                .all
                .values()
                .forEach(bucket ->
                        bucket.all().forEach(version -> known.add(version.info().versionId())));
        return known.get(random.nextInt(known.size()));
    }

    private Command<?> copy() {
        List<ModelBucket> buckets = List.copyOf(model.buckets.all.values());
        List<ModelBucket.Version> all = buckets.isEmpty()
                ? List.of()
                : buckets.get(random.nextInt(buckets.size())).all();
        Command.CopySource source = new Command.CopySource(ids.bucket(), ids.key(), Optional.empty(), 77);
        if (!all.isEmpty()) {
            ModelBucket.Version from = all.get(random.nextInt(all.size()));
            BucketId bucket = buckets.stream()
                    .filter(one -> one.all().contains(from))
                    .findFirst()
                    .map(one -> one.id)
                    .orElseThrow();
            source = new Command.CopySource(
                    bucket,
                    from.info().key(),
                    random.nextBoolean() ? Optional.of(from.info().versionId()) : Optional.empty(),
                    from.info().version() - random.nextInt(8) / 7);
        }
        return new Command.CopyObject(
                source,
                ids.bucket(),
                ids.key(),
                random.nextBoolean() ? Optional.of(attributes()) : Optional.empty(),
                random.nextBoolean() ? Optional.of(Map.of("copied", "yes")) : Optional.empty(),
                Optional.empty(),
                Optional.of("owner"),
                Optional.empty(),
                locks.lock(),
                random.nextInt(3) > 0 ? Optional.empty() : Optional.of(newKeys(source.expectedVersion())),
                condition());
    }

    private Command.NewKeys newKeys(long version) {
        return new Command.NewKeys(Optional.of(keys.key()), keys.newKeys(version));
    }

    private UploadRef upload() {
        List<UploadRef> known = new ArrayList<>();
        model.uploads.all.values().forEach(upload -> known.add(upload.ref));
        return known.isEmpty() || random.nextInt(12) == 0
                ? new UploadRef(ids.bucket(), ids.key(), new UploadId(5))
                : known.get(known.size() - 1 - random.nextInt(Math.min(3, known.size())));
    }

    private Command<?> putPart() {
        UploadRef upload = upload();
        ModelUploads.Upload known = model.uploads.all.get(upload.id());
        boolean encrypted = known != null && known.info.extras().encryption().isPresent();
        boolean encryptContent = encrypted != (random.nextInt(20) == 0);
        int number = 1 + random.nextInt(4);
        String etag = "p" + random.nextInt(3);
        if (random.nextBoolean()) {
            byte[] bytes = new byte[random.nextInt(6) + (encryptContent ? CiphertextSize.TAG_BYTES : 0)];
            random.nextBytes(bytes);
            Command.NewContent content = new Command.NewContent.Inline(bytes);
            return new Command.PutPart(
                    upload,
                    number,
                    encryptContent ? bytes.length - CiphertextSize.TAG_BYTES : bytes.length,
                    etag,
                    extras().checksum(),
                    encryptContent ? keys.encrypted(content) : content);
        }
        Command.NewContent.Blob blob = newBlob(ids.session());
        long size = size(blob);
        return new Command.PutPart(
                upload,
                number,
                encryptContent ? size - CiphertextSize.TAG_BYTES : size,
                etag,
                Optional.empty(),
                encryptContent ? keys.encrypted(blob) : blob);
    }

    private Command<?> copyOrRename() {
        Command.CopyObject copy = (Command.CopyObject) copy();
        return copy.tags().isPresent()
                ? new Command.RenameObject(copy.source(), copy.key(), copy.condition(), 0)
                : copy;
    }

    private Command<?> copyPart() {
        Command.CopySource source = ((Command.CopyObject) copy()).source();
        long size = 20;
        ModelBucket bucket = model.buckets.all.get(source.bucket().value());
        if (bucket != null) {
            size = bucket.all().stream()
                    .filter(version -> version.info().version() == source.expectedVersion())
                    .mapToLong(version -> version.info().size())
                    .findFirst()
                    .orElse(20);
        }
        int offset = random.nextBoolean() ? 0 : random.nextInt((int) size + 1);
        ByteRange range = new ByteRange(
                offset, random.nextBoolean() ? Math.max(1, size - offset) : 1 + random.nextInt((int) size + 1));
        return new Command.CopyPart(
                upload(),
                1 + random.nextInt(4),
                source,
                range,
                Optional.empty(),
                Optional.empty(),
                random.nextInt(3) > 0 ? List.of() : keys.newKeys(source.expectedVersion()));
    }

    private Command<?> complete() {
        UploadRef upload = upload();
        ModelUploads.Upload known = model.uploads.all.get(upload.id());
        List<Command.PartRef> parts = new ArrayList<>();
        if (known != null) {
            known.parts.values().forEach(part -> {
                if (random.nextInt(5) > 0) {
                    parts.add(new Command.PartRef(
                            part.info().number(), part.info().version() - random.nextInt(20) / 19));
                }
            });
        }
        if (parts.isEmpty()) {
            parts.add(new Command.PartRef(1, 7));
        }
        return new Command.CompleteUpload(
                upload, parts, "m-" + parts.size(), Optional.empty(), condition(), replicas.maybe(upload.bucket()));
    }

    private ObjectExtras extras() {
        Checksum checksum = new Checksum(ChecksumAlgorithm.CRC32, "AAAAAA==", Checksum.Type.FULL_OBJECT);
        ObjectExtras extras = random.nextBoolean()
                ? ObjectExtras.NONE
                : new ObjectExtras(
                        Map.of("b", "2", "a", ""), Optional.of(checksum), Optional.of("me"), Optional.empty());
        return extras.withLock(locks.lock());
    }

    private WriteCondition condition() {
        return switch (random.nextInt(8)) {
            case 0 -> new WriteCondition(List.of("*"), List.of());
            case 1 -> new WriteCondition(List.of(), List.of("*"));
            case 2 -> new WriteCondition(List.of("e1"), List.of("e2"));
            default -> WriteCondition.NONE;
        };
    }

    private Command.NewContent.Blob newBlob(long session) {
        BlobId id = ids.newBlob(session);
        if (random.nextInt(3) == 0) {
            return stripes.blob(id);
        }
        List<ChunkRecord> chunks = new ArrayList<>();
        int count = 1 + random.nextInt(3);
        for (int i = 0; i < count; i++) {
            chunks.add(new ChunkRecord(new ChunkId(id, i), 1 + random.nextInt(99), random.nextInt(), ids.nodes()));
        }
        return new Command.NewContent.Blob(id, 1 + random.nextInt(3), chunks);
    }

    private static long size(Command.NewContent.Blob blob) {
        return blob.chunks().stream()
                .filter(chunk -> !chunk.isParity())
                .mapToLong(ChunkRecord::length)
                .sum();
    }

    /** Returns copies of an existing or deleted blob. Only some of them are recorded locations. */
    private Command.NewContent.Blob unusedCopies(BlobId id) {
        return new Command.NewContent.Blob(
                id, 1, List.of(new ChunkRecord(new ChunkId(id, random.nextInt(3)), 1, 0, ids.nodes())));
    }

    private Command.PutObject putBlob() {
        Command.NewContent.Blob blob = newBlob(ids.session());
        long size = size(blob);
        long claimed = random.nextInt(30) == 0 ? size + 1 : size;
        return put(claimed, blob);
    }

    private Command.PutObject putInline() {
        byte[] bytes = new byte[random.nextInt(10) + (random.nextInt(3) > 0 ? 0 : CiphertextSize.TAG_BYTES)];
        random.nextBytes(bytes);
        return put(bytes.length, new Command.NewContent.Inline(bytes));
    }

    private Command.PutObject put(long size, Command.NewContent content) {
        ObjectExtras extras = size > CiphertextSize.TAG_BYTES ? keys.maybeEncrypted(extras()) : extras();
        boolean encrypted = extras.encryption().isPresent();
        BucketId bucket = ids.bucket();
        return new Command.PutObject(
                bucket,
                ids.key(),
                encrypted ? size - CiphertextSize.TAG_BYTES : size,
                "e" + random.nextInt(3),
                attributes(),
                extras,
                encrypted ? keys.encrypted(content) : content,
                condition(),
                replicas.maybe(bucket));
    }

    private ObjectAttributes attributes() {
        return random.nextBoolean()
                ? ObjectAttributes.NONE
                : new ObjectAttributes(Optional.of("t"), Map.of("expires", "never"), Map.of("b", "2", "a", "1"));
    }

    private Command<?> renew() {
        long session = ids.session();
        List<Command.NewContent.Blob> abandoned = switch (random.nextInt(4)) {
            case 0, 1 -> List.of();
            case 2 -> List.of(newBlob(random.nextInt(20) == 0 ? 1 : session));
            default -> List.of(unusedCopies(ids.blob()));
        };
        return new Command.RenewSession(
                session, Math.max(0, ids.blobCount() - random.nextInt(20)), random.nextInt(500), abandoned);
    }
}
