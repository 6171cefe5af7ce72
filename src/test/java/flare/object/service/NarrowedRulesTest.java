package flare.object.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.state.StoredMetadata;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketName;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.change.Purpose;
import flare.model.target.Target;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import flare.object.rules.EventFilter;
import flare.object.rules.EventFormat;
import flare.object.rules.NotificationRule;
import flare.object.rules.NotificationRules;
import flare.object.rules.NotificationTimeline;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the backlog of narrowed notification rules (invariant EV2). Below feature level 13, it is counted as discarded. */
class NarrowedRulesTest {

    private static final int BACKLOG = 3;

    private StoredMetadata metadata;
    private BucketId bucket;

    @BeforeEach
    void createBacklog(@TempDir Path directory) throws IOException {
        metadata = new StoredMetadata(directory.resolve("state"));
        bucket = metadata.execute(new Command.CreateBucket(new BucketName("photos")));
        for (String name : List.of("one", "two")) {
            Target target =
                    new Target(new TargetName(name), TargetKind.WEBHOOK, Map.of(), Map.of(), Set.of("*"), Set.of());
            metadata.execute(new ChangeCommand.SetTarget(target, false));
        }
        metadata.execute(prepare(rule("one", "a"), rule("two", "a")));
        for (int i = 0; i < BACKLOG; i++) {
            metadata.execute(Commands.putObject(
                    bucket,
                    ObjectKey.of("a"),
                    1,
                    "etag",
                    ObjectAttributes.NONE,
                    new Command.NewContent.Inline(new byte[1]),
                    WriteCondition.NONE));
        }
    }

    @AfterEach
    void close() {
        metadata.close();
    }

    @Test
    void countsOnlyTheNarrowedTargetAndKeepsItsBacklog() {
        Command<?> narrow = prepare(rule("one", "ab"), rule("two", ""));
        metadata.execute(narrow);
        metadata.execute(narrow);
        assertThat(metadata.state.query(new ChangeQuery.CountDiscarded())).isEqualTo(BACKLOG);
        assertThat(metadata.state.query(new ChangeQuery.GetSubscriptions(bucket)))
                .hasSize(2)
                .allMatch(saved -> saved.backlog().changes() == BACKLOG);
    }

    @Test
    void countsEachTargetOnceAfterAConcurrentChange() {
        Command<?> outdated = prepare(rule("one", "a"));
        metadata.execute(prepare(rule("one", ""), rule("two", "")));
        assertThat(metadata.state.query(new ChangeQuery.CountDiscarded())).isZero();
        metadata.execute(outdated);
        assertThat(metadata.state.query(new ChangeQuery.CountDiscarded())).isEqualTo(2 * BACKLOG);
    }

    @Test
    void keepsTheEarlierRulesAndRejectsAnOutdatedCommand() {
        metadata.finishUpgrade();
        Command<?> outdated = prepare(rule("one", ""));
        metadata.execute(prepare(rule("one", "ab")));

        assertThatThrownBy(() -> metadata.execute(outdated)).hasMessageContaining("at the same time");
        assertThat(metadata.state.query(new ChangeQuery.CountDiscarded())).isZero();
        assertThat(metadata.state.query(new ChangeQuery.GetSubscriptions(bucket)))
                .hasSize(2);
    }

    @Test
    void readsTheStoredFormOfEarlierRules() {
        String stored = """
                {"version":1,"rules":[],"earlier":[{"target":"one","end":5,"rules":[]},{"target":"one","end":0,"rules":[
                {"id":"one","element":"Queue","arn":"arn:aws:sqs:::one","target":"one","prefix":"a","suffix":"",
                "events":["s3:ObjectCreated:*"]}]}]}""";

        assertThat(NotificationTimeline.decode(new ChangeQuery.StoredRules(9, new Document(stored.getBytes(UTF_8))))
                        .earlier())
                .containsExactly(
                        new NotificationTimeline.Period(new TargetName("one"), 5, NotificationRules.NONE),
                        new NotificationTimeline.Period(
                                new TargetName("one"), 9, new NotificationRules(List.of(rule("one", "a")))));
    }

    @Test
    void replacesRulesThatCannotBeDecoded() {
        NotificationRules rules = new NotificationRules(List.of(rule("one", "")));
        metadata.execute(new ChangeCommand.SetRules(
                bucket, Purpose.NOTIFICATION, new Document(new byte[] {'{'}), rules.destinations(), Optional.empty()));
        metadata.execute(prepare(rule("one", "")));
        assertThat(metadata.state.query(new ChangeQuery.GetRules(bucket, Purpose.NOTIFICATION)))
                .map(ChangeQuery.StoredRules::document)
                .contains(rules.encode());
    }

    private Command<?> prepare(NotificationRule... list) {
        NotificationRules rules = new NotificationRules(List.of(list));
        return new RuleChanges(metadata)
                .prepare(bucket, rules)
                .toCompletableFuture()
                .join()
                .orElseThrow();
    }

    private static NotificationRule rule(String target, String prefix) {
        EventFilter filter = EventFilter.of(EventFormat.S3, List.of("s3:ObjectCreated:*"), prefix, "");
        return new NotificationRule(target, "Queue", "arn:aws:sqs:::" + target, new TargetName(target), filter);
    }
}
