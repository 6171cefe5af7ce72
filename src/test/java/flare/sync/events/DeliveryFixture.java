package flare.sync.events;

import flare.background.worker.Alarm;
import flare.metadata.ChangeCommand;
import flare.metadata.Commands;
import flare.metadata.state.StoredMetadata;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.change.SubscriptionId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a simulation in which the bucket "photos" sends its events to the target "hook". */
abstract class DeliveryFixture {

    static final Duration MOMENT = Duration.ofSeconds(3);
    static final Duration MINUTES = Duration.ofMinutes(3);

    DeliverySimulation cluster;
    SubscriptionId photos;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = new DeliverySimulation(directory.resolve("state"));
        photos = cluster.subscribe("photos", "hook");
        cluster.run(MOMENT);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    void requestReplay(String prefix) {
        cluster.execute(new ChangeCommand.RequestScan(photos, ReplayOptions.forPrefix(prefix)));
    }

    void delete(String key) {
        cluster.execute(Commands.deleteObject(photos.bucket(), ObjectKey.of(key), WriteCondition.NONE));
    }

    void trim(SubscriptionId id, long maxBytes) {
        cluster.execute(new ChangeCommand.TrimChanges(id.bucket(), 1000, maxBytes, StoredMetadata.TERM));
    }

    String alarm() {
        return cluster.worker.stats().alarm().map(Alarm::text).orElse("");
    }
}
