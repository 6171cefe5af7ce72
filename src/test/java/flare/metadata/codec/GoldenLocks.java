package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.BucketId;
import flare.model.BucketLock;
import flare.model.BucketLock.DefaultRetention;
import flare.model.BucketName;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectKey;
import flare.model.Quota;
import flare.model.VersionId;
import flare.model.VersionLock;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import flare.model.WriteCondition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A golden entry with all object lock commands and fields, in a new bucket. It follows {@link GoldenEntry}. */
final class GoldenLocks {

    private static final BucketId BUCKET = new BucketId(2);
    private static final ObjectKey KEY = ObjectKey.of("kept");
    private static final Instant LATER =
            Instant.ofEpochMilli(GoldenEntry.STAMP_MILLIS).plusSeconds(3600);

    /** The version that the second command creates. */
    private static final VersionId PUT = new VersionId(Golden.SECOND.index() * EntryCodec.MAX_COMMANDS + 1);

    private GoldenLocks() {}

    static EntryCodec.Entry entry() {
        VersionLock lock = new VersionLock(Optional.of(new Retention(Mode.COMPLIANCE, LATER)), Optional.of(true));
        List<Command<?>> commands = List.of(
                new Command.CreateBucket(new BucketName("locked"), "", Map.of(), true),
                new Command.PutObject(
                        BUCKET,
                        KEY,
                        1,
                        "etag",
                        ObjectAttributes.NONE,
                        ObjectExtras.NONE.withLock(lock),
                        new Command.NewContent.Inline(new byte[1]),
                        WriteCondition.NONE,
                        Optional.empty()),
                new Command.SetObjectLock(
                        BUCKET, new BucketLock(Optional.of(new DefaultRetention(Mode.GOVERNANCE, 0, 2)))),
                new Command.SetRetention(
                        BUCKET,
                        KEY,
                        Optional.empty(),
                        Optional.of(new Retention(Mode.COMPLIANCE, LATER.plusSeconds(1))),
                        false),
                new Command.SetLegalHold(BUCKET, KEY, Optional.empty(), false),
                new Command.CopyObject(
                        new Command.CopySource(BUCKET, KEY, Optional.empty(), PUT.number()),
                        BUCKET,
                        ObjectKey.of("copy"),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        lock,
                        Optional.empty(),
                        WriteCondition.NONE),
                new Command.SetObjectLock(
                        BUCKET, new BucketLock(Optional.of(new DefaultRetention(Mode.COMPLIANCE, 3, 0)))),
                new Command.SetRetention(
                        BUCKET,
                        KEY,
                        Optional.of(PUT),
                        Optional.of(new Retention(Mode.COMPLIANCE, LATER.plusSeconds(2))),
                        true),
                new Command.SetLegalHold(BUCKET, KEY, Optional.of(PUT), true),
                new Command.DeleteObject(BUCKET, KEY, Optional.of(new VersionId(7)), WriteCondition.NONE, true),
                new Command.CountSpace(10_000, Golden.SECOND.term()),
                new Command.SetQuota(BUCKET, new Quota(Optional.of(1L << 40), Optional.of(5L))));
        List<Envelope> envelopes = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            envelopes.add(new Envelope(1, 600 + i, 600, commands.get(i)));
        }
        return new EntryCodec.Entry(LogTime.of(GoldenEntry.STAMP_MILLIS + 1), envelopes);
    }
}
