package flare.metadata.state;

import flare.config.ObjectSettings;
import flare.metadata.Command;
import flare.metadata.Extent;
import flare.model.ByteRange;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.ObjectPart;
import flare.model.PartInfo;
import flare.model.UploadId;
import flare.model.UploadInfo;
import flare.model.UploadRef;
import flare.model.VersionMark;
import flare.model.encryption.WrappedKey;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The model's open and completed multipart uploads. */
final class ModelUploads {

    record Part(PartInfo info, ModelBucket.Content content) {}

    static final class Upload {
        final UploadRef ref;
        final UploadInfo info;
        final TreeMap<Integer, Part> parts = new TreeMap<>();

        @Nullable
        ObjectInfo completed;

        Upload(UploadRef ref, UploadInfo info) {
            this.ref = ref;
            this.info = info;
        }
    }

    final TreeMap<UploadId, Upload> all = new TreeMap<>();
    private final ModelEntry entry;
    private final ModelBuckets buckets;
    private final ModelBlobs blobs;
    private final ModelObjects objects;
    private final ModelLocks locks;
    private final ModelKeys namedKeys;
    private final ModelQuotas quotas;

    ModelUploads(
            ModelEntry entry,
            ModelBuckets buckets,
            ModelBlobs blobs,
            ModelObjects objects,
            ModelLocks locks,
            ModelQuotas quotas,
            ModelKeys namedKeys) {
        this.quotas = quotas;
        this.locks = locks;
        this.namedKeys = namedKeys;
        this.entry = entry;
        this.buckets = buckets;
        this.blobs = blobs;
        this.objects = objects;
    }

    Upload find(UploadRef ref) {
        Upload upload = all.get(ref.id());
        if (upload == null || !upload.ref.equals(ref)) {
            throw new FlareException(Fault.NO_SUCH_UPLOAD, "upload");
        }
        return upload;
    }

    Upload open(UploadRef ref) {
        Upload upload = find(ref);
        ModelEntry.require(upload.completed == null, Fault.NO_SUCH_UPLOAD, "finished");
        return upload;
    }

    boolean discard(Command.DiscardPart discard) {
        Upload upload = all.get(discard.upload().id());
        Part part = upload == null ? null : upload.parts.get(discard.number());
        if (part == null || part.info().version() != discard.version()) {
            return false;
        }
        open(discard.upload()).parts.remove(discard.number());
        blobs.count(part.content(), -1);
        return true;
    }

    Object execute(Command<?> command) {
        if (command instanceof Command.CreateUpload create) {
            ModelBucket bucket = buckets.get(create.bucket());
            namedKeys.requireEnabled(create.extras().encryption());
            locks.require(bucket, create.extras().lock());
            UploadId id = new UploadId(entry.version());
            all.put(
                    id,
                    new Upload(
                            new UploadRef(create.bucket(), create.key(), id),
                            new UploadInfo(
                                    id,
                                    create.key(),
                                    entry.now(),
                                    create.attributes(),
                                    create.extras(),
                                    create.algorithm(),
                                    create.checksumType())));
            bucket.uploads++;
            return id;
        } else if (command instanceof Command.PutPart put) {
            ModelBucket bucket = buckets.get(put.upload().bucket());
            Upload upload = open(put.upload());
            namedKeys.requireEnabled(upload.info.extras().encryption());
            Optional<WrappedKey> key = upload.info.extras().encryption();
            boolean encrypted = put.content() instanceof Command.NewContent.Encrypted;
            ModelEntry.require(key.isPresent() == encrypted || put.size() == 0, Fault.INVALID_REQUEST, "not alike");
            checkQuota(bucket, upload, put.number(), put.size());
            ModelBucket.Content content = objects.content(put.content(), put.size(), key);
            PartInfo info =
                    new PartInfo(put.number(), entry.version(), put.size(), put.etag(), entry.now(), put.checksum());
            return storePart(upload, new Part(info, content));
        } else if (command instanceof Command.CopyPart copy) {
            return copy(copy);
        } else if (command instanceof Command.CompleteUpload complete) {
            return complete(complete);
        } else if (command instanceof Command.AbortUpload abort) {
            buckets.get(abort.upload().bucket());
            return abort(open(abort.upload()));
        }
        Command.ExpireUploads expire = (Command.ExpireUploads) command;
        entry.requireTerm(expire.term());
        for (UploadId id : expire.uploads()) {
            Upload upload = all.get(id);
            // These tests never run long enough for the result of a completed upload to expire.
            if (upload != null && upload.completed == null && isDue(upload, expire)) {
                abort(upload);
            }
        }
        return new Command.Done();
    }

    private boolean isDue(Upload upload, Command.ExpireUploads expire) {
        ModelBucket bucket = buckets.all.get(upload.ref.bucket().value());
        return bucket == null
                || (upload.info.created().toEpochMilli() < expire.createdBeforeMillis()
                        && bucket.lifecycle.number == expire.rules());
    }

    private PartInfo storePart(Upload upload, Part part) {
        Part old = upload.parts.put(part.info().number(), part);
        if (old != null) {
            blobs.count(old.content(), -1);
        }
        return part.info();
    }

    private PartInfo copy(Command.CopyPart copy) {
        ModelBucket bucket = buckets.get(copy.upload().bucket());
        Upload upload = open(copy.upload());
        namedKeys.requireEnabled(upload.info.extras().encryption());
        ModelBucket.Version source = objects.source(copy.source());
        ModelEntry.require(copy.range().end() <= source.info().size(), Fault.RANGE_NOT_SATISFIABLE, "range");
        boolean whole = copy.range().length() == source.info().size();
        String etag = copy.etag()
                .orElse(
                        whole && !source.info().etag().contains("-")
                                ? source.info().etag()
                                : String.format("%032x-1", entry.version()));
        ModelBucket.Content all =
                copy.keys().isEmpty() ? source.content() : ModelKeys.with(source.content(), copy.keys());
        ModelBucket.Content cut = cut(all, copy.range());
        ModelKeys.requireMatchingEncryption(upload.info.extras().encryption(), cut);
        checkQuota(bucket, upload, copy.number(), copy.range().length());
        blobs.count(cut, 1);
        PartInfo info =
                new PartInfo(copy.number(), entry.version(), copy.range().length(), etag, entry.now(), copy.checksum());
        return storePart(upload, new Part(info, cut));
    }

    private static ModelBucket.Content cut(ModelBucket.Content content, ByteRange range) {
        byte[] inline = content.inline();
        if (inline != null) {
            byte[] some = Arrays.copyOfRange(inline, (int) range.offset(), (int) range.end());
            return new ModelBucket.Content(some, List.of(), List.of());
        }
        List<Extent> cut = new ArrayList<>();
        long start = 0;
        for (Extent extent : content.extents()) {
            long from = Math.max(range.offset(), start);
            long until = Math.min(range.end(), start + extent.length());
            if (from < until && extent instanceof Extent.Slice slice) {
                cut.add(new Extent.Slice(slice.blob(), slice.offset() + from - start, until - from));
            } else if (from < until && extent instanceof Extent.EncryptedSlice encrypted) {
                cut.add(new Extent.EncryptedSlice(
                        encrypted.stored(),
                        encrypted.key(),
                        encrypted.salt(),
                        encrypted.size(),
                        encrypted.offset() + from - start,
                        until - from));
            } else if (from < until && extent instanceof Extent.InlineBytes run) {
                cut.add(new Extent.InlineBytes(
                        Arrays.copyOfRange(run.bytes(), (int) (from - start), (int) (until - start))));
            }
            start += extent.length();
        }
        return new ModelBucket.Content(null, cut, List.of());
    }

    private ObjectInfo complete(Command.CompleteUpload complete) {
        Upload upload = find(complete.upload());
        if (upload.completed != null) {
            return upload.completed;
        }
        ModelBucket bucket = buckets.get(complete.upload().bucket());
        namedKeys.requireEnabled(upload.info.extras().encryption());
        ModelObjects.checkCondition(
                complete.condition(), bucket.current(complete.upload().key()));
        List<Part> used = new ArrayList<>();
        for (Command.PartRef ref : complete.parts()) {
            Part part = upload.parts.get(ref.number());
            if (part == null || part.info().version() != ref.version()) {
                throw new FlareException(Fault.INVALID_PART, "part");
            }
            used.add(part);
        }
        ModelBucket.Content content = join(used);
        ObjectInfo info = objects.finish(bucket, info(upload.info, complete, content.parts()), complete.replica());
        quotas.check(bucket, upload.info.key(), 0, complete.replica());
        upload.parts.values().stream()
                .filter(part -> !used.contains(part))
                .forEach(part -> blobs.count(part.content(), -1));
        upload.parts.clear();
        bucket.uploads--;
        ObjectInfo created = objects.add(bucket, info, content);
        upload.completed = created.withRulesRevision(0);
        return created;
    }

    private ObjectInfo info(UploadInfo upload, Command.CompleteUpload complete, List<ObjectPart> parts) {
        return new ObjectInfo(
                upload.key(),
                entry.version(),
                parts.stream().mapToLong(ObjectPart::size).sum(),
                complete.etag(),
                entry.now(),
                upload.attributes(),
                upload.extras().withChecksum(complete.checksum()),
                VersionMark.ONLY,
                parts.size());
    }

    private void checkQuota(ModelBucket bucket, Upload upload, int number, long bytes) {
        Part old = upload.parts.get(number);
        quotas.check(
                bucket, upload.info.key(), bytes - (old == null ? 0 : old.info().size()), 0);
    }

    private static ModelBucket.Content join(List<Part> parts) {
        List<Extent> extents = new ArrayList<>();
        List<ObjectPart> sizes = new ArrayList<>();
        ByteArrayOutputStream here = new ByteArrayOutputStream();
        long offset = 0;
        for (Part part : parts) {
            byte[] inline = part.content().inline();
            if (inline == null) {
                extents.addAll(part.content().extents());
            } else if (inline.length > 0) {
                extents.add(new Extent.InlineBytes(inline));
                here.writeBytes(inline);
            }
            sizes.add(new ObjectPart(
                    part.info().number(),
                    offset,
                    part.info().size(),
                    part.info().checksum()));
            offset += part.info().size();
        }
        boolean allInline = parts.stream().allMatch(part -> part.content().inline() != null);
        return allInline && here.size() <= ObjectSettings.MAX_INLINE.bytes()
                ? new ModelBucket.Content(here.toByteArray(), List.of(), sizes)
                : new ModelBucket.Content(null, extents, sizes);
    }

    private Command.Done abort(Upload upload) {
        upload.parts.values().forEach(part -> blobs.count(part.content(), -1));
        ModelBucket bucket = buckets.all.get(upload.ref.bucket().value());
        if (bucket != null) {
            bucket.uploads--;
        }
        all.remove(upload.ref.id());
        return new Command.Done();
    }
}
