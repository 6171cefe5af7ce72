package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.HistoryCommand;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.Quota;
import flare.model.WriteCondition;
import flare.model.prefix.PrefixRule;
import flare.model.setting.SettingCondition;
import flare.model.setting.SettingRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * A golden entry that declares prefixes and leaves their count unfinished. It also deletes a bucket with a prefix and a
 * history. It follows {@link GoldenEntry}.
 */
final class GoldenPrefixes {

    private GoldenPrefixes() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = new ArrayList<>(
                List.of(new Command.CloseSession(1), new Command.OpenSession(new UUID(98, 99), Optional.empty(), 13)));
        IntStream.rangeClosed(2, 13).mapToObj(Command.RaiseFeatureLevel::new).forEach(commands::add);
        commands.add(new Command.CreateBucket(new BucketName("prefixes")));
        BucketId bucket = new BucketId(3);
        commands.add(new Command.SetVersioning(bucket, true));
        var content = new Command.NewContent.Inline(new byte[3]);
        for (String key : List.of("logs/a", "logs/a", "teams/red/a", "teams/blue/a")) {
            commands.add(Commands.putObject(
                    bucket, ObjectKey.of(key), 3, "e", ObjectAttributes.NONE, content, WriteCondition.NONE));
        }
        List<PrefixRule> rules = List.of(
                new PrefixRule("logs/", Quota.NONE),
                new PrefixRule("teams/*/", new Quota(Optional.of(100L), Optional.of(7L))));
        commands.add(new Command.Conditional(
                new SettingCondition(new SettingRef(SettingRef.Kind.PREFIXES, "prefixes"), Optional.empty()),
                new Command.SetPrefixes(bucket, rules, 3)));
        commands.add(new Command.CreateBucket(new BucketName("deleted")));
        BucketId deleted = new BucketId(4);
        commands.add(new HistoryCommand.SetHistory(deleted, Duration.ofDays(1), Optional.empty(), false));
        commands.add(new Command.SetPrefixes(deleted, rules, 1));
        commands.add(new Command.DeleteBucket(deleted));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }
}
