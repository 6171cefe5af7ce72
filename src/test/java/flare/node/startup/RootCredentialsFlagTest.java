package flare.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import flare.StartFailedException;
import flare.auth.iam.UserService;
import flare.config.Settings;
import flare.metadata.Command;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Query;
import flare.metadata.StartupWrites;
import flare.metadata.UnwritableMetadata;
import flare.model.BucketName;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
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
    private static final Settings SECURED =
            Settings.load("flare.s3 { root-access-key = admin, root-secret-key = password }");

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
        await(metadata.submit(new Command.CreateBucket(new BucketName("photos"), ANNA.value(), Map.of(), false)));
        assertThat(detectsMissing()).isTrue();
    }

    @Test
    void detectsASessionOfAUser() {
        await(users.ensureSessionSecret(await(users.find(ANNA)).orElseThrow()));
        assertThat(detectsMissing()).isTrue();
    }

    @Test
    void detectsANetworkAddress() {
        addNode(OWN_NODE, "http://192.0.2.1:9000");
        assertThat(detectsMissing()).isTrue();
    }

    @Test
    void recordsTheCredentialsOfAStartThatCouldNotWrite() {
        UnwritableMetadata starting = new UnwritableMetadata(metadata);

        RootCredentialsFlag.recordOrRequire(false, SECURED, starting, Set.of(OWN_NODE), writes);
        starting.acceptWrites();
        await(writes.whenCommitted());

        assertThat(detectsMissing()).isTrue();
    }

    @Test
    void tracesAreIgnoredOnceTheCredentialsAreRemoved() {
        await(metadata.submit(new Command.CreateBucket(new BucketName("photos"), ANNA.value(), Map.of(), false)));
        RootCredentialsFlag.remove(metadata, writes);
        await(writes.whenCommitted());
        assertThat(detectsMissing()).isFalse();

        RootCredentialsFlag.recordOrRequire(false, SECURED, metadata, Set.of(OWN_NODE), writes);
        await(writes.whenCommitted());
        assertThat(detectsMissing()).isTrue();
    }

    private void addNode(UUID uuid, String url) {
        await(metadata.submit(new Command.AddNode(uuid, URI.create(url), "", 1)));
    }

    private boolean detectsMissing() {
        boolean isSet =
                await(metadata.read(new Query.GetWorker("root-credentials"))).paused();
        return catchThrowableOfType(
                        StartFailedException.class,
                        () -> RootCredentialsFlag.recordOrRequire(isSet, OPEN, metadata, Set.of(OWN_NODE), writes))
                != null;
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
