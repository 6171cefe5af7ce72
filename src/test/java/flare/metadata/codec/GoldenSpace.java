package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.ByteRange;
import flare.model.Checksum;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectKey;
import flare.model.UploadId;
import flare.model.UploadRef;
import flare.model.VersionId;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A golden entry that starts space accounting. It follows {@link GoldenEntry}. */
final class GoldenSpace {

    private GoldenSpace() {}

    static EntryCodec.Entry entry() {
        BlobId blob = new BlobId(1, 11);
        BucketId bucket = new BucketId(2);
        ObjectKey key = ObjectKey.of("k");
        UploadRef upload = new UploadRef(bucket, key, new UploadId(version(6)));
        Command.NewContent content = new Command.NewContent.Blob(
                blob, 1, List.of(new ChunkRecord(new ChunkId(blob, 0), 400, 5, List.of(new NodeId(1)))));
        List<Command<?>> commands = List.of(
                new Command.CountSpace(1, 3),
                new Command.CountSpace(2, 3),
                new Command.CountSpace(100, 3),
                new Command.SetVersioning(bucket, true),
                Commands.putObject(bucket, key, 400, "e", ObjectAttributes.NONE, content, WriteCondition.NONE),
                Commands.putObject(
                        bucket,
                        key,
                        3,
                        "f",
                        ObjectAttributes.NONE,
                        new Command.NewContent.Inline(new byte[] {1, 2, 3}),
                        WriteCondition.NONE),
                new Command.CreateUpload(
                        bucket,
                        key,
                        ObjectAttributes.NONE,
                        ObjectExtras.NONE,
                        Optional.empty(),
                        Checksum.Type.FULL_OBJECT),
                new Command.CopyPart(
                        upload,
                        2,
                        new Command.CopySource(bucket, key, Optional.of(new VersionId(version(4))), version(4)),
                        new ByteRange(100, 50),
                        Optional.empty(),
                        Optional.empty(),
                        List.of()),
                new Command.DeleteObject(
                        bucket, key, Optional.of(new VersionId(version(4))), WriteCondition.NONE, false),
                new Command.AbandonCopy(new ChunkId(new BlobId(1, 7), 1), new NodeId(2), 1));
        List<Envelope> envelopes = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            envelopes.add(new Envelope(1, 500 + i, 500, commands.get(i)));
        }
        return new EntryCodec.Entry(LogTime.of(GoldenEntry.STAMP_MILLIS + 1), envelopes);
    }

    /** Returns the version number of the command at this index in the entry. */
    private static long version(int place) {
        return Golden.SECOND.index() * EntryCodec.MAX_COMMANDS + place;
    }
}
