package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.ProvisionalGap;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.TimeGaps;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import flare.model.WriteCondition;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.Lifecycles;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/** A golden entry that sets the time back a day between creating two buckets. It follows {@link GoldenEntry}. */
final class GoldenResetTime {

    private GoldenResetTime() {}

    /** Returns an entry with the leader's running time and its bound on the real time, which confirms the time. */
    static EntryCodec.Entry confirmation() {
        long millis = GoldenEntry.STAMP_MILLIS + Duration.ofDays(1).toMillis();
        return new EntryCodec.Entry(
                new LogTime(millis, Long.MAX_VALUE, false, 2_000, millis + 5_000),
                List.of(new Envelope(1, 800, 800, new Command.ConfirmTime())));
    }

    /** Returns an entry that saves a gap at level 12, finishes the upgrade, and sets a retention after the gap. */
    static EntryCodec.Entry retentionAfterGap() {
        long millis = GoldenEntry.STAMP_MILLIS + Duration.ofDays(1).toMillis();
        var gap = new ProvisionalGap(12, TimeGaps.NONE, GoldenEntry.STAMP_MILLIS, Golden.SECOND.term(), 1);
        List<Command<?>> commands = new ArrayList<>(List.of(
                gap.advance(millis, 1).toCommand(),
                new Command.CloseSession(1),
                new Command.OpenSession(new UUID(98, 99), Optional.empty(), 13)));
        IntStream.rangeClosed(2, 13).mapToObj(Command.RaiseFeatureLevel::new).forEach(commands::add);
        BucketId bucket = new BucketId(3);
        ObjectKey key = ObjectKey.of("key");
        var content = new Command.NewContent.Inline(new byte[1]);
        var retention = new Retention(Mode.COMPLIANCE, Instant.ofEpochMilli(millis + 1));
        commands.addAll(List.of(
                new Command.CreateBucket(new BucketName("locked"), "", Map.of(), true),
                Commands.putObject(bucket, key, 1, "e", ObjectAttributes.NONE, content, WriteCondition.NONE),
                new Command.SetRetention(bucket, key, Optional.empty(), Optional.of(retention), false)));
        return new EntryCodec.Entry(
                LogTime.of(millis),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }

    static EntryCodec.Entry entry() {
        long clockMillis = GoldenEntry.STAMP_MILLIS - Duration.ofDays(1).toMillis();
        LifecycleRule rule = new LifecycleRule(
                "rule",
                true,
                Lifecycles.prefix(""),
                Optional.empty(),
                Optional.empty(),
                Optional.of(7),
                false,
                List.of());
        List<Command<?>> commands = List.of(
                new Command.CreateBucket(new BucketName("before")),
                new Command.SetLifecycle(new BucketId(2), Optional.of(Lifecycles.of(List.of(rule)))),
                new Command.ResetTime(Instant.ofEpochMilli(clockMillis + 1)),
                new Command.CreateBucket(new BucketName("after")));
        List<Envelope> envelopes = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            envelopes.add(new Envelope(1, 800 + i, 800, commands.get(i)));
        }
        return new EntryCodec.Entry(new LogTime(clockMillis, clockMillis), envelopes);
    }
}
