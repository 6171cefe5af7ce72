package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.Checksum;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectKey;
import flare.model.UploadId;
import flare.model.UploadRef;
import flare.model.VersionId;
import flare.model.VersionLock;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import flare.model.WriteCondition;
import flare.model.replica.Replica;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Golden entries with all replica writes (feature level 10). Each follows {@link GoldenEntry}. */
final class GoldenReplicaWrites {

    static final BucketId BUCKET = new BucketId(2);
    static final ObjectKey KEY = ObjectKey.of("imported");
    static final VersionId TEXT_ID = VersionId.parse("9b2d6f0e-5c1a-4e7b-8d3f-0a1b2c3d4e5f");

    private static final Instant TIME = Instant.ofEpochMilli(GoldenEntry.STAMP_MILLIS - 1000);
    private static final Command.NewContent CONTENT = new Command.NewContent.Inline(new byte[1]);

    private GoldenReplicaWrites() {}

    /** Writes to a bucket without the import mark, which rejects every replica. */
    static EntryCodec.Entry rejected() {
        return writesTo(BUCKET);
    }

    /** Writes to the bucket that the entry creates. */
    static EntryCodec.Entry accepted() {
        return writesTo(new BucketId(3));
    }

    private static EntryCodec.Entry writesTo(BucketId bucket) {
        Document mark = new Document("<Import><Source>old</Source></Import>".getBytes(StandardCharsets.UTF_8));
        VersionLock lock = new VersionLock(Optional.of(new Retention(Mode.COMPLIANCE, TIME)), Optional.of(false));
        Replica first = replica(TEXT_ID, 0).withEtag("source-etag").withLock(lock);
        Replica removed = replica(VersionId.parse("an.id_that-is-removed"), 3);
        UploadRef upload = new UploadRef(bucket, KEY, new UploadId(version(1)));
        List<Command<?>> commands = List.of(
                new Command.CreateBucket(new BucketName("imported"), "", Map.of(DocumentKind.IMPORT, mark), true),
                new Command.CreateUpload(
                        bucket,
                        KEY,
                        ObjectAttributes.NONE,
                        ObjectExtras.NONE,
                        Optional.empty(),
                        Checksum.Type.COMPOSITE),
                new Command.PutPart(upload, 1, 1, "part", Optional.empty(), CONTENT),
                put(bucket, Optional.of(first)),
                put(bucket, Optional.of(replica(VersionId.NULL, 1))),
                new Command.CompleteUpload(
                        upload,
                        List.of(new Command.PartRef(1, version(2))),
                        "computed-1",
                        Optional.empty(),
                        WriteCondition.NONE,
                        Optional.of(replica(new VersionId(77), 2).withEtag("source-1"))),
                new Command.PutReplicaMarker(bucket, KEY, removed),
                new Command.RemoveReplica(bucket, KEY, removed),
                new Command.PutReplicaMarker(bucket, KEY, replica(VersionId.parse("the-id-of-a-marker"), 4)),
                new Command.AmendReplica(bucket, KEY, first.withLock(lock.withLegalHold(true)), Map.of("a", "1")),
                put(bucket, Optional.of(first)),
                put(bucket, Optional.empty()),
                Commands.deleteObject(bucket, KEY, WriteCondition.NONE),
                new Command.SetLegalHold(bucket, KEY, Optional.of(TEXT_ID), false));
        return entryOf(commands);
    }

    static EntryCodec.Entry entryOf(List<Command<?>> commands) {
        List<Envelope> envelopes = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            envelopes.add(new Envelope(1, 1000 + i, 1000, commands.get(i)));
        }
        return new EntryCodec.Entry(LogTime.of(GoldenEntry.STAMP_MILLIS + 1), envelopes);
    }

    private static long version(int command) {
        return Golden.SECOND.index() * EntryCodec.MAX_COMMANDS + command;
    }

    static Replica replica(VersionId id, int position) {
        return Replica.imported(id, TIME, TIME.toEpochMilli() + position);
    }

    static Command.PutObject put(Optional<Replica> replica) {
        return put(BUCKET, replica);
    }

    static Command.PutObject put(BucketId bucket, Optional<Replica> replica) {
        return new Command.PutObject(
                bucket,
                KEY,
                1,
                "etag",
                ObjectAttributes.NONE,
                ObjectExtras.NONE,
                CONTENT,
                WriteCondition.NONE,
                replica);
    }
}
