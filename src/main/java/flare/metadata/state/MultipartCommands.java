package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.HandlerTable;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.BucketPrefixes;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Extents;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowScan;
import flare.metadata.rows.UploadRows;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.ObjectRow;
import flare.metadata.wire.ObjectValue;
import flare.metadata.wire.PartRow;
import flare.metadata.wire.UploadIdRow;
import flare.metadata.wire.UploadRow;
import flare.model.BucketId;
import flare.model.Checksum;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.PartInfo;
import flare.model.UploadId;
import flare.model.UploadInfo;
import flare.model.UploadRef;
import flare.model.encryption.WrappedKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies commands for multipart uploads. A part holds blob references just as a version does. Completing an upload
 * transfers them to the object, so the blob rows need no update regardless of the number of parts.
 */
final class MultipartCommands {

    static final HandlerTable<MultipartCommands> HANDLERS = new HandlerTable<MultipartCommands>()
            .on(Command.CreateUpload.class, MultipartCommands::create)
            .on(Command.PutPart.class, MultipartCommands::put)
            .on(Command.CopyPart.class, MultipartCommands::copy)
            .on(Command.CompleteUpload.class, MultipartCommands::complete)
            .on(Command.DiscardPart.class, MultipartCommands::discardPart)
            .on(Command.AbortUpload.class, MultipartCommands::abort)
            .on(Command.ExpireUploads.class, MultipartCommands::expire);

    static final int MAX_UPLOADS = 100_000;
    /** The maximum number of extents per version. It limits the size of the row that holds them. */
    static final int MAX_EXTENTS = 50_000;
    /** The maximum number of a version's bytes that are stored in its row instead of in blobs. */
    static final long MAX_INLINE_BYTES = 4L << 20;

    private final ApplyContext entry;
    private final EntryBatch batch;
    private final BucketCommands buckets;
    private final ObjectCommands objects;
    private final UploadRows rows;

    MultipartCommands(ApplyContext entry, BucketCommands buckets, ObjectCommands objects) {
        this.entry = entry;
        this.batch = entry.batch();
        this.buckets = buckets;
        this.objects = objects;
        this.rows = new UploadRows(batch);
    }

    UploadId create(Command.CreateUpload create) {
        BucketRow.Builder bucket = buckets.get(create.bucket());
        KeyCommands.requireEnabled(batch, create.extras().encryption());
        ApplyContext.require(
                bucket.getUploads() < MAX_UPLOADS,
                Fault.SLOW_DOWN,
                () -> "Bucket " + bucket.getName() + " already has " + MAX_UPLOADS + " multipart uploads in progress");
        buckets.requireLockable(bucket, create.extras().lock());
        UploadId id = new UploadId(entry.version());
        UploadRow.Builder row = UploadRow.newBuilder()
                .setCreatedMillis(entry.nowMillis())
                .setAttributes(ValueCodec.encode(create.attributes()))
                .setChecksumComposite(create.checksumType() == Checksum.Type.COMPOSITE);
        if (!create.extras().isNone()) {
            row.setExtras(ValueCodec.encode(create.extras()));
        }
        create.algorithm().ifPresent(algorithm -> row.setChecksumAlgorithm(algorithm.name()));
        batch.put(Family.UPLOAD, Keys.upload(create.bucket(), create.key(), id), row.build());
        batch.put(
                Family.UPLOAD_ID,
                Keys.number(id.number()),
                UploadIdRow.newBuilder()
                        .setBucket(create.bucket().value())
                        .setKey(ValueCodec.bytes(create.key()))
                        .setCreatedMillis(entry.nowMillis())
                        .build());
        bucket.setUploads(bucket.getUploads() + 1);
        return id;
    }

    PartInfo put(Command.PutPart put) {
        BucketRow.Builder bucket = buckets.get(put.upload().bucket());
        Optional<WrappedKey> key = enabledKey(rows.open(put.upload()));
        boolean isEncrypted = put.content() instanceof Command.NewContent.Encrypted;
        requireMatchingEncryption(put.upload(), key, isEncrypted, isEncrypted || put.size() == 0);
        checkQuota(bucket, put.upload(), put.number(), put.size());
        ExtentsRow extents =
                objects.content().store(put.content(), put.size(), key, isCounted(put.upload(), put.number()));
        return storePart(
                put.upload(),
                new PartInfo(put.number(), entry.version(), put.size(), put.etag(), now(), put.checksum()),
                extents);
    }

    PartInfo copy(Command.CopyPart copy) {
        BucketRow.Builder bucket = buckets.get(copy.upload().bucket());
        Optional<WrappedKey> key = enabledKey(rows.open(copy.upload()));
        ObjectRow source = objects.source(copy.source());
        ApplyContext.require(
                copy.range().end() <= source.getSize(),
                Fault.RANGE_NOT_SATISFIABLE,
                () -> "The range ends beyond " + copy.source().key() + ", which has " + source.getSize() + " bytes");
        ExtentsRow all = objects.references().extents(source.getVersion());
        ExtentsRow extents =
                Extents.cut(copy.keys().isEmpty() ? all : Extents.withKeys(all, copy.keys()), copy.range());
        // An unencrypted upload may copy from an encrypted source. The copied bytes stay encrypted.
        requireMatchingEncryption(copy.upload(), key, false, Extents.isFullyEncrypted(extents));
        checkLimits(extents);
        checkQuota(bucket, copy.upload(), copy.number(), copy.range().length());
        objects.references().share(extents, isCounted(copy.upload(), copy.number()));
        String etag = copy.etag().orElseGet(() -> etag(source, copy));
        PartInfo part =
                new PartInfo(copy.number(), entry.version(), copy.range().length(), etag, now(), copy.checksum());
        return storePart(copy.upload(), part, extents);
    }

    private Optional<WrappedKey> enabledKey(UploadRow upload) {
        Optional<WrappedKey> key = ValueCodec.decode(upload.getExtras()).encryption();
        KeyCommands.requireEnabled(batch, key);
        return key;
    }

    /** Rejects plaintext in an encrypted upload, and newly encrypted content in an upload that has no key. */
    private static void requireMatchingEncryption(
            UploadRef upload, Optional<WrappedKey> key, boolean needsKey, boolean hasNoPlainByte) {
        ApplyContext.require(
                key.isPresent() ? hasNoPlainByte : !needsKey,
                Fault.INVALID_REQUEST,
                () -> "Upload " + upload.id()
                        + (key.isPresent()
                                ? " is encrypted, but the part is not"
                                : " is not encrypted, but the part is"));
    }

    private void checkQuota(BucketRow.Builder bucket, UploadRef upload, int number, long bytes) {
        objects.versions().checkHistoryLimit(bucket);
        BucketPrefixes prefixes = batch.prefixes(upload.bucket());
        if (bucket.hasQuota() || prefixes.hasQuota()) {
            PartRow old = batch.read(Family.PART, Keys.part(upload.id(), number), PartRow.parser());
            long replaced = old == null ? 0 : old.getInfo().getSize();
            prefixes.checkQuotas(bucket, upload.key(), bytes - replaced, 0);
        }
    }

    /**
     * Returns the source's ETag if it is the MD5 of the copied bytes, or else a unique ETag in a non-MD5 format.
     */
    private String etag(ObjectRow source, Command.CopyPart copy) {
        boolean whole = copy.range().length() == source.getSize();
        return whole && source.getEtag().indexOf('-') < 0
                ? source.getEtag()
                : String.format("%032x-1", entry.version());
    }

    private Instant now() {
        return Instant.ofEpochMilli(entry.nowMillis());
    }

    private boolean isCounted(UploadRef upload, int number) {
        return batch.space().isCounted(Family.PART, Keys.part(upload.id(), number));
    }

    private PartInfo storePart(UploadRef upload, PartInfo part, ExtentsRow extents) {
        byte[] key = Keys.part(upload.id(), part.number());
        byte[] old = batch.get(Family.PART, key);
        batch.put(
                Family.PART,
                key,
                PartRow.newBuilder()
                        .setInfo(ValueCodec.encode(part))
                        .setExtents(extents)
                        .build());
        count(upload, part.number(), part.size());
        if (old != null) {
            PartRow before = EntryBatch.parse(Family.PART, old, PartRow.parser());
            objects.references().release(before.getExtents(), isCounted(upload, part.number()));
            count(upload, part.number(), -before.getInfo().getSize());
        }
        return part;
    }

    private void count(UploadRef upload, int number, long bytes) {
        batch.space().part(batch.bucket(upload.bucket()), upload, number, bytes);
    }

    ObjectInfo complete(Command.CompleteUpload complete) {
        UploadRef upload = complete.upload();
        UploadIdRow idRow = rows.byId(upload);
        Optional<ObjectInfo> done = UploadRows.completed(idRow, entry.nowMillis());
        if (done.isPresent()) {
            return done.get();
        }
        BucketRow.Builder bucket = buckets.get(upload.bucket());
        UploadInfo info = UploadRows.info(upload.id(), upload.key(), rows.open(upload));
        KeyCommands.requireEnabled(batch, info.extras().encryption());
        objects.checkCurrent(complete.condition(), upload.bucket(), upload.key());
        List<PartRow> used = new ArrayList<>(complete.parts().size());
        List<PartRow> unused = new ArrayList<>();
        selectParts(complete, used, unused);
        ExtentsRow extents = Extents.join(used);
        checkLimits(extents);
        ObjectCommands.NewVersion assembled = new ObjectCommands.NewVersion(
                used.stream().mapToLong(part -> part.getInfo().getSize()).sum(),
                complete.etag(),
                info.attributes(),
                info.extras().withChecksum(complete.checksum()),
                used.size());
        ObjectInfo created = objects.describe(bucket, upload.key(), assembled, complete.replica());
        // The parts' bytes already count toward the quota.
        objects.versions().checkQuota(bucket, upload.key(), created.versionId(), 0);
        used.forEach(part -> moveToObject(upload, part));
        unused.forEach(part -> release(upload, part));
        close(upload);
        ObjectInfo object = objects.add(bucket, created, extents);
        batch.put(
                Family.UPLOAD_ID,
                Keys.number(upload.id().number()),
                idRow.toBuilder()
                        .setCompleted(ObjectValue.newBuilder().setRow(ValueCodec.encode(object)))
                        .setCompletedMillis(entry.nowMillis())
                        .build());
        return object;
    }

    /**
     * Transfers a part's blob references to the object. If the space usage totals are still being computed, the part
     * may have been counted but not the object, or the reverse. In that case, this method adjusts the totals.
     */
    private void moveToObject(UploadRef upload, PartRow part) {
        int number = part.getInfo().getNumber();
        boolean counted = objects.isCounted();
        if (isCounted(upload, number) != counted) {
            objects.references().recount(part.getExtents(), counted);
        }
        count(upload, number, -part.getInfo().getSize());
    }

    private void release(UploadRef upload, PartRow part) {
        int number = part.getInfo().getNumber();
        objects.references().release(part.getExtents(), isCounted(upload, number));
        count(upload, number, -part.getInfo().getSize());
    }

    /**
     * Splits the stored parts into used and unused. Fails with INVALID_PART if a listed part has changed or is gone.
     */
    private void selectParts(Command.CompleteUpload complete, List<PartRow> used, List<PartRow> unused) {
        List<Command.PartRef> wanted = complete.parts();
        try (RowScan scan = rows.parts(complete.upload().id(), 0)) {
            while (scan.next()) {
                PartRow part = UploadRows.part(scan);
                boolean next = used.size() < wanted.size()
                        && wanted.get(used.size()).number() == part.getInfo().getNumber();
                if (next && wanted.get(used.size()).version() == part.getInfo().getVersion()) {
                    used.add(part);
                } else {
                    unused.add(part);
                }
            }
        }
        if (used.size() < wanted.size()) {
            throw new FlareException(
                    Fault.INVALID_PART,
                    "Part " + wanted.get(used.size()).number() + " of upload "
                            + complete.upload().id() + " was replaced or no longer exists");
        }
    }

    private static void checkLimits(ExtentsRow extents) {
        long inlineBytes = Extents.inlineBytes(extents);
        ApplyContext.require(
                extents.getSlicesCount() <= MAX_EXTENTS && inlineBytes <= MAX_INLINE_BYTES,
                Fault.ENTITY_TOO_LARGE,
                () -> "The object would have " + extents.getSlicesCount() + " extents and " + inlineBytes
                        + " inline bytes; the limits are " + MAX_EXTENTS + " and " + MAX_INLINE_BYTES);
    }

    private void close(UploadRef upload) {
        batch.deleteAll(
                Family.PART,
                Keys.part(upload.id(), 1),
                Keys.prefixEnd(Keys.number(upload.id().number())));
        batch.delete(Family.UPLOAD, Keys.upload(upload.bucket(), upload.key(), upload.id()));
        BucketRow.Builder bucket = batch.bucket(upload.bucket());
        if (bucket != null) {
            bucket.setUploads(bucket.getUploads() - 1);
        }
    }

    private boolean discardPart(Command.DiscardPart discard) {
        byte[] key = Keys.part(discard.upload().id(), discard.number());
        PartRow part = batch.read(Family.PART, key, PartRow.parser());
        if (part == null || part.getInfo().getVersion() != discard.version()) {
            return false;
        }
        rows.open(discard.upload());
        release(discard.upload(), part);
        batch.delete(Family.PART, key);
        return true;
    }

    Command.Done abort(Command.AbortUpload abort) {
        UploadRef upload = abort.upload();
        buckets.get(upload.bucket());
        rows.open(upload);
        discard(upload);
        return new Command.Done();
    }

    /** Releases the parts and deletes the upload. The bucket may already have been deleted. */
    private void discard(UploadRef upload) {
        List<PartRow> unused = new ArrayList<>();
        try (RowScan scan = rows.parts(upload.id(), 0)) {
            while (scan.next()) {
                unused.add(UploadRows.part(scan));
            }
        }
        unused.forEach(part -> release(upload, part));
        close(upload);
        batch.delete(Family.UPLOAD_ID, Keys.number(upload.id().number()));
    }

    Command.Done expire(Command.ExpireUploads expire) {
        entry.requireTerm(expire.term());
        for (UploadId id : expire.uploads()) {
            UploadIdRow row = rows.byId(id);
            if (row == null) {
                continue;
            }
            BucketId bucket = new BucketId(row.getBucket());
            BucketRow.Builder bucketRow = batch.bucket(bucket);
            if (UploadRows.isResultExpired(row, entry.nowMillis())) {
                batch.delete(Family.UPLOAD_ID, Keys.number(id.number()));
            } else if (!row.hasCompleted()
                    && (bucketRow == null
                            || (row.getCreatedMillis() < expire.createdBeforeMillis()
                                    && bucketRow.getRules() == expire.rules()))) {
                discard(new UploadRef(bucket, ObjectKey.of(row.getKey().toByteArray()), id));
            }
        }
        return new Command.Done();
    }
}
