package flare.metadata.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import flare.metadata.ChangeCommand;
import flare.metadata.Command;
import flare.metadata.HistoryCommand;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.setting.SettingCondition;
import flare.model.setting.SettingRef;
import flare.model.target.Target;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * A golden entry with a conditional document, the settings of a deleted bucket, and a target for root's buckets. It follows
 * {@link GoldenEntry}.
 */
final class GoldenKeptSettings {

    private GoldenKeptSettings() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = new ArrayList<>(
                List.of(new Command.CloseSession(1), new Command.OpenSession(new UUID(98, 99), Optional.empty(), 13)));
        for (int level = 2; level <= 13; level++) {
            commands.add(new Command.RaiseFeatureLevel(level));
        }
        BucketId bucket = new BucketId(3);
        commands.addAll(List.of(
                new Command.CreateBucket(new BucketName("kept")),
                new HistoryCommand.SetHistory(bucket, Duration.ofDays(1), Optional.empty(), false),
                new Command.SetVersioning(bucket, true),
                new Command.SetDocument(bucket, DocumentKind.POLICY, policy("Allow")),
                new Command.Conditional(
                        new SettingCondition(
                                new SettingRef(SettingRef.Kind.DOCUMENT, "kept", DocumentKind.POLICY.name()),
                                policy("Allow").map(Document::bytes).map(SettingCondition::etagOf)),
                        new Command.SetDocument(bucket, DocumentKind.POLICY, policy("Deny"))),
                new Command.DeleteBucket(bucket),
                new ChangeCommand.SetTarget(
                        new Target(new TargetName("hook"), TargetKind.WEBHOOK, Map.of(), Map.of(), Set.of(), Set.of()),
                        false)));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }

    private static Optional<Document> policy(String effect) {
        return Optional.of(new Document(("{\"Statement\":{\"Effect\":\"" + effect + "\"}}").getBytes(UTF_8)));
    }
}
