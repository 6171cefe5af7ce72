package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.auth.iam.Accounts;
import flare.auth.iam.PolicyService;
import flare.auth.iam.RootAccount;
import flare.auth.iam.UserAccounts;
import flare.auth.iam.UserService;
import flare.auth.policy.BuiltinPolicy;
import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.Signer;
import flare.auth.sigv4.Verifier;
import flare.auth.sigv4.WireRequest;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.group.RaftTransport;
import flare.metadata.peer.OneDirectory;
import flare.metadata.peer.RaftCluster;
import flare.metadata.peer.RaftMetadata;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.Change;
import flare.model.user.GroupName;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.PolicyName;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a change of permissions applies on every node as soon as it is acknowledged (invariant A2). Each node has
 * its own Raft peer, S3 endpoint and caches.
 */
@Tag("full")
class PermissionChangesOnThreeNodesTest {

    private static final CanonicalId ANNA = new CanonicalId(UsersPort.id('a'));
    private static final AccessCredentials KEY = new AccessCredentials("ANNA", "a secret of anna");
    private static final Signer SIGNER =
            new Signer(new AccessKeyId(KEY.accessKey()), SecretKey.of(KEY.secret()), SignedClient.REGION);
    private static final List<PolicyName> POLICY = List.of(new PolicyName("reading"));
    private static final List<GroupName> GROUP = List.of(new GroupName("readers"));
    private static final byte[] READ = SignedClient.bytes(BuiltinPolicy.READONLY.json());
    private static final byte[] WRITE = SignedClient.bytes(BuiltinPolicy.WRITEONLY.json());
    private static final int NODES = 3;

    private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "three-nodes");
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<RaftMetadata> peers = new ArrayList<>();
    private final List<TestPort> ports = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        ports.forEach(TestPort::close);
        List<Future<?>> stops = new ArrayList<>();
        for (RaftMetadata peer : peers) {
            stops.add(threads.submit(() -> {
                peer.close();
                return null;
            }));
        }
        for (Future<?> stop : stops) {
            stop.get();
        }
        threads.shutdown();
        system.terminate();
    }

    @Test
    void nextRequestOnEveryNodeSeesTheChange(@TempDir Path directory) throws Exception {
        start(directory);
        UserService first = ports.get(0).users;
        join(first.create(
                new UserProfile(ANNA, new UserName("anna"), Optional.empty(), Optional.empty()), Optional.of(KEY)));
        join(first.policies().putPolicy(POLICY.get(0), READ));
        join(first.policies().putGroup(GROUP.get(0), Change.adding(POLICY)));
        expect(403, "no policy", CompletableFuture.completedFuture(null));
        for (TestPort port : ports) {
            changeEverything(port.users);
        }
    }

    private void changeEverything(UserService users) throws IOException {
        PolicyService policies = users.policies();
        expect(200, "attach", policies.changeUser(ANNA, Change.adding(POLICY), Change.none()));
        expect(403, "edit the policy", policies.putPolicy(POLICY.get(0), WRITE));
        expect(200, "restore the policy", policies.putPolicy(POLICY.get(0), READ));
        expect(403, "detach", policies.changeUser(ANNA, Change.removing(POLICY), Change.none()));
        expect(200, "join", policies.changeUser(ANNA, Change.none(), Change.adding(GROUP)));
        expect(403, "detach from the group", policies.changeGroup(GROUP.get(0), Change.removing(POLICY)));
        expect(200, "attach to the group", policies.changeGroup(GROUP.get(0), Change.adding(POLICY)));
        expect(403, "disable", users.enable(ANNA, false));
        expect(200, "enable", users.enable(ANNA, true));
        KeyOptions limited = new KeyOptions(Optional.empty(), Optional.empty(), Optional.of(new Document(WRITE)));
        KeyOptions expired = new KeyOptions(Optional.empty(), Optional.of(Instant.EPOCH), Optional.empty());
        expect(403, "limit the key", users.putKey(ANNA, KEY, limited, KeyMode.REPLACE));
        expect(200, "remove the limit", users.putKey(ANNA, KEY, KeyOptions.NONE, KeyMode.REPLACE));
        expect(403, "expire the key", users.putKey(ANNA, KEY, expired, KeyMode.REPLACE));
        expect(403, "remove the key", users.removeKey(ANNA, KEY.accessKey()));
        expect(200, "add the key", users.addKey(ANNA, KEY));
        expect(403, "leave", policies.changeUser(ANNA, Change.none(), Change.removing(GROUP)));
    }

    /** Waits for the change, and then sends one signed and one presigned request to each node, without retries. */
    private void expect(int status, String name, CompletionStage<?> change) throws IOException {
        join(change);
        for (TestPort port : ports) {
            assertThat(new TestCaller(port, Optional.of(SIGNER)).get("/bucket/key"))
                    .as("signed request after: %s", name)
                    .isEqualTo(status);
            WireRequest url =
                    SIGNER.presign(SignedClient.request("GET", "/bucket/key", 0), Instant.now(), Duration.ofMinutes(5));
            assertThat(new TestCaller(port, Optional.empty()).send(url, "").status())
                    .as("presigned URL after: %s", name)
                    .isEqualTo(status);
        }
    }

    private void start(Path directory) throws Exception {
        try (RaftCluster cluster = new RaftCluster(directory, NODES)) {
            List<Future<RaftMetadata>> starts = new ArrayList<>();
            for (String name : List.of("a", "b", "c")) {
                RaftMetadata.Options options = new RaftMetadata.Options(
                        cluster.settings(name),
                        RaftCluster.sessions(),
                        cluster.directory(name),
                        "127.0.0.1",
                        OptionalInt.empty(),
                        RaftTransport.plain());
                starts.add(threads.submit(() -> OneDirectory.start(system, options, Clock.systemUTC(), failure -> {
                    throw new AssertionError(failure);
                })));
            }
            for (Future<RaftMetadata> start : starts) {
                peers.add(start.get());
            }
        }
        await().atMost(Duration.ofMinutes(1))
                .until(() -> peers.stream().allMatch(peer -> peer.status().sessionLive()));
        join(peers.get(0).submit(new Command.InitCluster(new UUID(1, 1), new ClusterSettings(1, 1 << 20, "x"))));
        for (int level = 2; level <= FeatureLevel.SUPPORTED; level++) {
            join(peers.get(0).submit(new Command.RaiseFeatureLevel(level)));
        }
        for (RaftMetadata peer : peers) {
            ports.add(startEndpoint(new UserService(peer, Duration.ofSeconds(20))));
        }
    }

    private static TestPort startEndpoint(UserService users) throws IOException {
        Verifier verifier = new Verifier(new Verifier.Rules("s3", SignedClient.REGION, Duration.ofMinutes(15), true));
        Accounts accounts =
                new UserAccounts(new RootAccount(SignedClient.KEY, SignedClient.SECRET), users, Clock.systemUTC());
        TestPort port = new TestPort(EndpointAccess.signed(verifier, accounts, Clock.systemUTC()), "", users);
        TestCaller root = new TestCaller(port, Optional.of(SignedClient.SIGNER));
        assertThat(root.status("PUT", "/bucket", "")).isEqualTo(200);
        assertThat(root.put("/bucket/key")).isEqualTo(200);
        return port;
    }

    private static void join(CompletionStage<?> stage) {
        stage.toCompletableFuture().join();
    }
}
