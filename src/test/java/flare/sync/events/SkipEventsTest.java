package flare.sync.events;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.MetadataReader;
import flare.admin.events.EventAdministration;
import flare.metadata.ChangeCommand;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.state.StoredMetadata;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.change.SubscriptionId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code flare events skip} for two buckets that have had the same name. */
class SkipEventsTest {

    @Test
    void skipsTheBacklogOfANewBucketWhileTheDeletedOneKeepsItsLossAlarm(@TempDir Path directory) throws Exception {
        try (DeliverySimulation cluster = new DeliverySimulation(directory.resolve("state"))) {
            SubscriptionId deleted = cluster.subscribe("photos", "hook");
            cluster.put(deleted, "a", "old");
            cluster.execute(Commands.deleteObject(deleted.bucket(), ObjectKey.of("a"), WriteCondition.NONE));
            cluster.execute(new Command.DeleteBucket(deleted.bucket()));
            cluster.execute(new ChangeCommand.TrimChanges(deleted.bucket(), 10, 0, StoredMetadata.TERM));
            SubscriptionId current = cluster.subscribe("photos", "hook");
            cluster.put(current, "b", "new");

            new EventAdministration(new MetadataReader(cluster.stored, Duration.ofMinutes(1)), () -> cluster.stored.now)
                    .skip(
                            new EventAdministration.Selection(Optional.of("photos"), Optional.of("hook")),
                            Optional.empty())
                    .toCompletableFuture()
                    .join();
            assertThat(cluster.saved(current).backlog().changes()).isZero();
            assertThat(cluster.saved(deleted).losses().unresolved()).isPresent();
        }
    }
}
