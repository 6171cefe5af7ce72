package flare.admin.replication;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.json.ReplicationReport;
import flare.background.worker.BlockingMetadata;
import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.StoreFlag;
import flare.metadata.state.StoredMetadata;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.change.Subscription;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import flare.object.rules.Destination;
import flare.object.rules.ReplicationRule;
import flare.sync.targets.TargetDefinition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicationReportsTest {
    private static final BucketName NAME = new BucketName("photos");
    private static final TargetName WEST = new TargetName("west");

    @Test
    void lagOfARestoredStoreIsNoAlarmUntilItIsResumed(@TempDir Path directory) throws IOException {
        try (StoredMetadata stored = new StoredMetadata(directory.resolve("state"))) {
            BlockingMetadata metadata = new BlockingMetadata(stored, Duration.ofMinutes(1));
            BucketId bucket = stored.execute(new Command.CreateBucket(NAME, "", Map.of(), true));
            TargetDefinition west = new TargetDefinition(
                    TargetKind.S3, Map.of("url", "http://127.0.0.1"), Optional.empty(), Optional.of(List.of("photos")));
            stored.execute(new ChangeCommand.SetTarget(west.toTarget(WEST), false));
            new RuleEditor(metadata)
                    .change(
                            bucket,
                            rules -> rules.add(new ReplicationRule(
                                    "all", true, 1, "", Map.of(), new Destination(WEST, NAME), true, false, false)));
            stored.execute(Commands.putObject(
                    bucket,
                    ObjectKey.of("k"),
                    0,
                    "etag",
                    ObjectAttributes.NONE,
                    new Command.NewContent.Inline(new byte[0]),
                    WriteCondition.NONE));
            List<Subscription> subscriptions = metadata.read(new ChangeQuery.GetSubscriptions(bucket));
            ReplicationReports reports =
                    new ReplicationReports(metadata, Clock.fixed(stored.now.plus(Duration.ofHours(1)), ZoneOffset.UTC));

            stored.execute(StoreFlag.REHEARSAL.set());
            assertThat(reports.of(subscriptions).destinations())
                    .singleElement()
                    .extracting(ReplicationReport.Entry::alarm)
                    .isNull();

            stored.execute(StoreFlag.REHEARSAL.clear());
            assertThat(reports.of(subscriptions).destinations().getFirst().alarm())
                    .contains("minutes old");
        }
    }
}
