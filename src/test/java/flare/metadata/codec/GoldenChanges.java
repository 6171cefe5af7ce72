package flare.metadata.codec;

import flare.metadata.ChangeCommand;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketName;
import flare.model.Cause;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.WriteCondition;
import flare.model.change.Destination;
import flare.model.change.OpenItem;
import flare.model.change.Purpose;
import flare.model.change.SubscriptionId;
import flare.model.target.BucketPair;
import flare.model.target.Target;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import flare.model.target.TargetSecret;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/** A golden entry with all {@link ChangeCommand}s (feature level 11), in a new bucket. It follows {@link GoldenEntry}. */
final class GoldenChanges {
    private static final BucketId BUCKET = new BucketId(3);
    private static final BucketName NAME = new BucketName("logged");
    private static final BucketName REMOTE = new BucketName("remote");
    private static final TargetName HOOK = new TargetName("hook");
    private static final TargetName SITE = new TargetName("site");
    private static final ObjectKey KEY = ObjectKey.of("a/ü");

    private GoldenChanges() {}

    static EntryCodec.Entry entry() {
        Document rules = new Document("<Rules/>".getBytes(StandardCharsets.UTF_8));
        SubscriptionId hook = new SubscriptionId(BUCKET, HOOK, Optional.empty());
        ObjectAttributes attributes =
                new ObjectAttributes(Optional.of("text/plain"), Map.of("expires", "0"), Map.of("a", "1"));
        Command.PutObject put = Commands.putObject(
                BUCKET, KEY, 1, "etag", attributes, new Command.NewContent.Inline(new byte[1]), WriteCondition.NONE);
        long term = Golden.SECOND.term();
        List<Command<?>> commands = List.of(
                new Command.CreateBucket(NAME, "", Map.of(), true),
                new ChangeCommand.SetTarget(target(HOOK, TargetKind.WEBHOOK), false),
                new ChangeCommand.SetTarget(target(SITE, TargetKind.FLARE), true),
                new ChangeCommand.SetRules(
                        BUCKET,
                        Purpose.NOTIFICATION,
                        rules,
                        List.of(Destination.notification(HOOK)),
                        Optional.of(new ChangeCommand.Narrowing(1, List.of(HOOK)))),
                new ChangeCommand.SetRules(
                        BUCKET,
                        Purpose.REPLICATION,
                        rules,
                        List.of(Destination.replication(SITE, REMOTE, true)),
                        Optional.empty()),
                new ChangeCommand.SetFeed(BUCKET, Optional.of(Duration.ofDays(1))),
                new ChangeCommand.WatchBucket(BUCKET),
                put,
                new ChangeCommand.WithCause<>(new Cause("ann", "192.0.2.1", "REQUEST", "PostObject", "curl"), put),
                new Command.SetLegalHold(BUCKET, KEY, Optional.empty(), true),
                Commands.deleteObject(BUCKET, KEY, WriteCondition.NONE),
                new ChangeCommand.AdvanceSubscriptions(List.of(progress()), term),
                new ChangeCommand.AcknowledgeLoss(hook),
                new ChangeCommand.TrimChanges(BUCKET, 1, 1, term),
                new ChangeCommand.SkipChanges(hook, 3),
                new ChangeCommand.PauseSubscription(hook, true),
                new ChangeCommand.RequestScan(hook, "prefix=a"),
                new ChangeCommand.RemoveRules(new BucketId(1), Purpose.NOTIFICATION),
                new ChangeCommand.RemoveTarget(HOOK));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }

    /** Returns an entry that logs a change, raises the feature level to 12, and then uses the additions of that level. */
    static EntryCodec.Entry upgrade() {
        List<Command<?>> commands = new ArrayList<>(List.of(
                new Command.CloseSession(1),
                new Command.OpenSession(new UUID(61, 62), Optional.empty(), 12),
                new Command.CreateBucket(NAME, "", Map.of(), true),
                new ChangeCommand.SetTarget(target(SITE, TargetKind.S3), true),
                new ChangeCommand.WatchBucket(BUCKET)));
        for (int level = 2; level <= 11; level++) {
            commands.add(new Command.RaiseFeatureLevel(level));
        }
        commands.add(Commands.deleteObject(BUCKET, KEY, WriteCondition.NONE));
        commands.add(new Command.RaiseFeatureLevel(12));
        commands.addAll(commandsWith(OptionalLong.of(0), Optional.of("5:null")));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }

    static List<Command<?>> commandsWith(OptionalLong revision, Optional<String> stamp) {
        Command.DeleteObject delete =
                new Command.DeleteObject(BUCKET, KEY, Optional.empty(), WriteCondition.NONE, false, stamp);
        return List.of(
                new ChangeCommand.SetRules(
                        BUCKET,
                        Purpose.REPLICATION,
                        new Document(new byte[1]),
                        List.of(Destination.replication(SITE, REMOTE, false)),
                        Optional.empty(),
                        revision),
                new ChangeCommand.RemoveRules(BUCKET, Purpose.REPLICATION, revision),
                delete,
                new ChangeCommand.WithCause<>(new Cause("ann", "192.0.2.1", "REQUEST", "DeleteObject", ""), delete));
    }

    private static ChangeCommand.Progress progress() {
        long revision = Golden.SECOND.index() * EntryCodec.MAX_COMMANDS + 4;
        Instant time = Instant.ofEpochMilli(GoldenEntry.STAMP_MILLIS);
        OpenItem item = new OpenItem(
                new OpenItem.Id(KEY, new VersionId(7)),
                true,
                time,
                1,
                true,
                "denied",
                2,
                time.plusSeconds(1),
                time.plusSeconds(2));
        return new ChangeCommand.Progress(
                new SubscriptionId(BUCKET, SITE, Optional.of(REMOTE)),
                revision,
                2,
                Optional.of(new ChangeCommand.ScanProgress(revision, Optional.of(KEY), 5, true, true)),
                List.of(item),
                List.of(item.id()),
                "timeout",
                "7-1500000000123",
                true);
    }

    private static Target target(TargetName name, TargetKind kind) {
        return new Target(
                name,
                kind,
                Map.of("url", "http://127.0.0.1:1"),
                Map.of("token", new TargetSecret("dummy")),
                Set.of(Target.ALL_BUCKETS),
                Set.of(new BucketPair(NAME, REMOTE)));
    }
}
