package flare.node;

import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.iam.UserService;
import flare.config.Settings;
import flare.metadata.Command;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Query;
import flare.metadata.StartupWrites;
import flare.metadata.UnwritableMetadata;
import flare.model.BucketName;
import flare.model.CanonicalId;
import flare.model.NodeId;
import flare.model.user.AccessCredentials;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests stores of older versions, which lack the flag. */
class RootCredentialsFlagTest {

    private static final UUID OWN_NODE = new UUID(1, 1);
    private static final CanonicalId ANNA = new CanonicalId("a".repeat(CanonicalId.LENGTH));
    private static final Settings OPEN = Settings.load("");

    private final InMemoryMetadata metadata = new InMemoryMetadata();
    private final StartupWrites writes = new StartupWrites();
    private final UserService users = new UserService(metadata, Duration.ofSeconds(5));

    RootCredentialsFlagTest() {
        await(users.create(
                new UserProfile(ANNA, new UserName("anna"), Optional.empty(), Optional.empty()),
                Optional.of(new AccessCredentials("anna", "anna-secret"))));
    }

    @Test
    void stateThatAnOpenServerCanCreateProvesNothing() {
        await(users.endSessions(ANNA));
        addNode(OWN_NODE, "http://[::1]:9000");
        addNode(new UUID(2, 2), "http://192.0.2.1:9000");
        assertThat(detectsMissing()).isFalse();
    }

    @Test
    void detectsABucketOfAUser() {
        await(metadata.submit(new Command.CreateBucket(new BucketName("photos"), ANNA.value())));
        assertThat(detectsMissing()).isTrue();
    }

    @Test
    void detectsASessionOfAUser() {
        await(users.ensureSessionSecret(await(users.find(ANNA)).orElseThrow()));
        assertThat(detectsMissing()).isTrue();
    }

    @Test
    void detectsAndRemembersANetworkAddress() {
        NodeId node = addNode(OWN_NODE, "http://192.0.2.1:9000");
        assertThat(detectsMissing()).isTrue();
        await(metadata.submit(new Command.UpdateNode(node, URI.create("http://127.0.0.1:9000"), 2)));
        assertThat(detectsMissing()).isTrue();
    }

    @Test
    void recordsTheCredentialsOfAStartThatCouldNotWrite() {
        UnwritableMetadata starting = new UnwritableMetadata(metadata);
        Settings secured = Settings.load("flare.s3 { root-access-key = admin, root-secret-key = password }");

        RootCredentialsFlag.recordOrDetectMissing(false, secured, starting, Set.of(OWN_NODE), writes);
        starting.acceptWrites();
        await(writes.whenCommitted());

        assertThat(detectsMissing()).isTrue();
    }

    @Test
    void keepsTheNetworkAddressIfTheProcessStopsBeforeTheFlagIsStored() {
        NodeId node = addNode(OWN_NODE, "http://192.0.2.1:9000");
        var moveToLoopback = new Command.UpdateNode(node, URI.create("http://127.0.0.1:9000"), 2);
        StartupWrites stopped = new StartupWrites();
        RootCredentialsFlag.recordOrDetectMissing(
                false, OPEN, new UnwritableMetadata(metadata), Set.of(OWN_NODE), stopped);

        CompletionStage<?> whilePending = stopped.guard(metadata).submit(moveToLoopback);
        stopped.close();
        CompletionStage<?> whileStopping = stopped.guard(metadata).submit(moveToLoopback);

        assertThat(detectsMissing()).isTrue();
        assertThat(whilePending).isCompletedExceptionally();
        assertThat(whileStopping).isCompletedExceptionally();
    }

    private NodeId addNode(UUID uuid, String url) {
        return await(metadata.submit(new Command.AddNode(uuid, URI.create(url), "", 1)));
    }

    private boolean detectsMissing() {
        boolean isSet = await(metadata.read(new Query.GetWorker(RootCredentialsFlag.NAME)))
                .paused();
        return RootCredentialsFlag.recordOrDetectMissing(isSet, OPEN, metadata, Set.of(OWN_NODE), writes);
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
