package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRules;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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

    static EntryCodec.Entry entry() {
        long clockMillis = GoldenEntry.STAMP_MILLIS - Duration.ofDays(1).toMillis();
        LifecycleRule rule = new LifecycleRule(
                "rule", true, LifecycleRule.Filter.prefix(""), Optional.empty(), Optional.empty(), Optional.of(7));
        List<Command<?>> commands = List.of(
                new Command.CreateBucket(new BucketName("before")),
                new Command.SetLifecycle(new BucketId(2), Optional.of(new LifecycleRules(List.of(rule)))),
                new Command.ResetTime(Instant.ofEpochMilli(clockMillis + 1)),
                new Command.CreateBucket(new BucketName("after")));
        List<Envelope> envelopes = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            envelopes.add(new Envelope(1, 800 + i, 800, commands.get(i)));
        }
        return new EntryCodec.Entry(new LogTime(clockMillis, clockMillis), envelopes);
    }
}
