package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.Command.NewContent;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ByteRange;
import flare.model.Checksum;
import flare.model.ChunkId;
import flare.model.CiphertextSize;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectKey;
import flare.model.UploadId;
import flare.model.UploadRef;
import flare.model.VersionLock;
import flare.model.WriteCondition;
import flare.model.encryption.MasterKey;
import flare.model.encryption.Salt;
import flare.model.encryption.WrappedKey;
import flare.model.layout.ChunkRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A golden entry with all encryption commands and fields, in a new bucket. It follows {@link GoldenEntry}. */
final class GoldenEncrypted {

    private static final BucketId BUCKET = new BucketId(2);
    private static final ObjectKey SMALL = ObjectKey.of("small");
    private static final ObjectKey LARGE = ObjectKey.of("large");
    private static final long SIZE = 70_000;
    private static final long FIRST = Golden.SECOND.index() * EntryCodec.MAX_COMMANDS;
    private static final UploadRef UPLOAD = new UploadRef(BUCKET, ObjectKey.of("parts"), new UploadId(FIRST + 4));

    private GoldenEncrypted() {}

    private static WrappedKey key(int fill) {
        byte[] wrapped = new byte[WrappedKey.BYTES];
        Arrays.fill(wrapped, (byte) fill);
        return fill % 2 == 0
                ? new WrappedKey(WrappedKey.Mode.SSE_C, "", wrapped)
                : new WrappedKey(WrappedKey.Mode.SSE_S3, "master-1", wrapped);
    }

    private static NewContent blob(long counter) {
        BlobId id = new BlobId(1, counter);
        return new NewContent.Encrypted(
                new NewContent.Blob(
                        id,
                        1,
                        List.of(new ChunkRecord(
                                new ChunkId(id, 0), CiphertextSize.of(SIZE), 7, List.of(new NodeId(1))))),
                new Salt(counter, -2));
    }

    private static MasterKey masterKey(int number) {
        return new MasterKey(
                "master-" + number,
                "file-1",
                "ab".repeat(WrappedKey.BYTES),
                Instant.ofEpochMilli(GoldenEntry.STAMP_MILLIS),
                MasterKey.UNNAMED);
    }

    private static ObjectExtras extras(int key) {
        return ObjectExtras.NONE.withEncryption(Optional.of(key(key)));
    }

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = List.of(
                new Command.CreateBucket(new BucketName("encrypted"), "", Map.of(), false),
                new Command.SetMasterKeys(List.of(masterKey(1)), 0),
                new Command.PutObject(
                        BUCKET,
                        SMALL,
                        1,
                        "etag",
                        ObjectAttributes.NONE,
                        extras(1),
                        new NewContent.Encrypted(
                                new NewContent.Inline(new byte[1 + CiphertextSize.TAG_BYTES]), new Salt(1, 2)),
                        WriteCondition.NONE,
                        Optional.empty()),
                new Command.PutObject(
                        BUCKET,
                        LARGE,
                        SIZE,
                        "etag",
                        ObjectAttributes.NONE,
                        extras(2),
                        blob(100),
                        WriteCondition.NONE,
                        Optional.empty()),
                new Command.CreateUpload(
                        BUCKET,
                        UPLOAD.key(),
                        ObjectAttributes.NONE,
                        extras(3),
                        Optional.empty(),
                        Checksum.Type.COMPOSITE),
                new Command.PutPart(UPLOAD, 1, SIZE, "part", Optional.empty(), blob(101)),
                new Command.CopyPart(
                        UPLOAD,
                        2,
                        new Command.CopySource(BUCKET, LARGE, Optional.empty(), FIRST + 3),
                        new ByteRange(65_530, 10),
                        Optional.empty(),
                        Optional.empty(),
                        List.of(key(5))),
                new Command.CompleteUpload(
                        UPLOAD,
                        List.of(new Command.PartRef(1, FIRST + 5), new Command.PartRef(2, FIRST + 6)),
                        "whole-2",
                        Optional.empty(),
                        WriteCondition.NONE,
                        Optional.empty()),
                new Command.CopyObject(
                        new Command.CopySource(BUCKET, UPLOAD.key(), Optional.empty(), FIRST + 7),
                        BUCKET,
                        ObjectKey.of("copy"),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        VersionLock.NONE,
                        Optional.of(new Command.NewKeys(Optional.of(key(4)), List.of(key(4), key(6)))),
                        WriteCondition.NONE),
                new Command.SetMasterKeys(List.of(masterKey(1), masterKey(2)), FIRST + 1));
        List<Envelope> envelopes = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            envelopes.add(new Envelope(1, 600 + i, 600, commands.get(i)));
        }
        return new EntryCodec.Entry(LogTime.of(GoldenEntry.STAMP_MILLIS + 1), envelopes);
    }
}
