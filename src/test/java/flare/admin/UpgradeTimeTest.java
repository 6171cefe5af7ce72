package flare.admin;

import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.iam.UserService;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.ForwardingMetadata;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.metadata.StartupWrites;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests that the stored time of an upgrade covers every process that ran the older version. */
class UpgradeTimeTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final InMemoryMetadata metadata =
            new InMemoryMetadata(new ClusterSettings(1, 1 << 20, "x"), () -> 0, FeatureLevel.REVOCATIONS - 1);
    private final StartupWrites writes = new StartupWrites();

    @Test
    void finishingCoversAProcessThatWasKilledBeforeItRecordedItsStart() {
        processAt(1000, metadata).recordUpgrade(writes);
        await(metadata.submit(new Command.OpenSession(Command.OpenSession.processOf("api-2"), Optional.empty())));

        finishAt(3000);
        assertThat(storedMillis()).isEqualTo(3000);

        finishAt(4000);
        assertThat(storedMillis()).isEqualTo(3000);
    }

    @Test
    void finishingKeepsTheTimeOfASingleServer() {
        processAt(1000, metadata).recordUpgrade(writes);
        finishAt(3000);
        assertThat(storedMillis()).isEqualTo(1000);
    }

    @Test
    void aProcessRestoresItsTimeAfterASlowerOneOverwroteIt() {
        CompletableFuture<Void> arrival = new CompletableFuture<>();
        Metadata slow = new ForwardingMetadata(() -> metadata) {
            @Override
            public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
                return arrival.thenCompose(arrived -> super.submit(command, limit));
            }
        };
        processAt(1000, slow).recordUpgrade(writes);
        UserService later = processAt(2000, metadata);
        later.recordUpgrade(writes);
        arrival.complete(null);
        assertThat(storedMillis()).isEqualTo(1000);

        later.confirmUpgrade(writes);
        assertThat(storedMillis()).isEqualTo(2000);
    }

    private void finishAt(long millis) {
        MetadataReader reader = new MetadataReader(metadata, LIMIT);
        ClusterNodes nodes = new ClusterNodes(reader, List::of, (node, state) -> CompletableFuture.allOf(), 0);
        await(new SettingsAdministration(reader, nodes, processAt(millis, metadata), CompletableFuture::completedStage)
                .raiseFeatureLevel(FeatureLevel.REVOCATIONS));
    }

    private long storedMillis() {
        await(writes.whenCommitted());
        return await(processAt(0, metadata).findTokenCutoffs("provider", "subject", Optional.empty()))
                .sessionMillis();
    }

    private static UserService processAt(long millis, Metadata view) {
        return new UserService(view, LIMIT, InstantSource.fixed(Instant.ofEpochMilli(millis)));
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
