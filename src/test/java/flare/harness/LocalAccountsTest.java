package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.cli.FlareCommand;
import flare.http.tls.NodeCertificate;
import flare.metadata.group.RaftTransport;
import flare.metadata.ratis.RatisProperties;
import flare.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupListRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that root credentials keep out the other accounts of the machine. */
@Tag("slow")
class LocalAccountsTest {

    private static final String CREDENTIALS = "flare.s3 { root-access-key = admin, root-secret-key = password }";
    private static final byte[] EMPTY = new byte[0];

    @TempDir
    Path root;

    @Test
    void allPortsOfAServerWithDisksAreClosedExceptForMonitoring() throws Exception {
        try (ServerProcess server = new ServerProcess("server", root.resolve("store"))
                .withPortsForDisks(3)
                .withDisks(3)
                .set("flare.s3.root-access-key", "admin")
                .set("flare.s3.root-secret-key", "password")
                .start()
                .awaitReady()) {
            ObjectClient visitor = new ObjectClient(() -> server.admin("/"));
            assertThat(visitor.send("PUT", "/admin/users/visitor", EMPTY).statusCode())
                    .isEqualTo(401);
            assertThat(visitor.send("GET", "/metrics", EMPTY).statusCode()).isEqualTo(200);
            assertThat(HttpClient.newHttpClient()
                            .send(
                                    HttpRequest.newBuilder(server.admin("/metrics"))
                                            .header("X-Forwarded-For", "192.0.2.1")
                                            .build(),
                                    BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(401);
            assertThat(mode(server.directory().resolve("admin-token"))).isEqualTo("rw-------");

            // The command gets neither the token nor the data directory.
            assertThat(FlareCommand.create()
                            .execute("user", "list", "--admin", server.admin("").toString()))
                    .isZero();

            assertInternalPortsAreClosed(server, 3);
        }
    }

    @Test
    void theInternalPortsOfOneDirectoryAreClosedEvenIfBoringSslDoesNotLoad() throws Exception {
        try (ServerProcess server = new ServerProcess("server", root.resolve("store"))
                .jvm("-Dorg.apache.ratis.thirdparty.io.netty.handler.ssl.noOpenSsl=true")
                .set("flare.s3.root-access-key", "admin")
                .set("flare.s3.root-secret-key", "password")
                .start()
                .awaitReady()) {
            assertInternalPortsAreClosed(server, 1);
        }
    }

    @Test
    void theRaftPortOfManualLoopbackPeersIsClosed() throws IOException {
        int first = FreePorts.run(2);
        String shared = """
                %s
                flare.cluster-secret = "9c1f5e07a3b84d26c0e7f4a1b5d83962"
                flare.raft.peers = ["a@127.0.0.1:%d"]
                """.formatted(CREDENTIALS, first);
        try (EmbeddedServer founder = new EmbeddedServer(
                        root.resolve("a"), shared + "flare.raft { peer = a, port = " + first + " }");
                EmbeddedServer joiner = new EmbeddedServer(
                        root.resolve("b"),
                        shared + "flare.raft { peer = b, join = true, port = " + (first + 1) + " }")) {
            for (EmbeddedServer server : List.of(founder, joiner)) {
                assertThat(server.json("/admin/raft").findValuesAsText("role"))
                        .hasSize(2)
                        .doesNotContain("unreachable");
            }
            assertRaftPortIsClosed(first);
            assertRaftPortIsClosed(first + 1);
        }
    }

    @Test
    void storedDataIsPrivateAlsoInAnOlderStore() throws IOException {
        Path store = root.resolve("store");
        new EmbeddedServer(store, "").close();
        assertThat(mode(store)).isEqualTo("rwx------");

        List<Path> directories = List.of(
                store.resolve("data-1/chunks"),
                store.resolve("data-1/packs"),
                store.resolve("data-1/trash"),
                store.resolve("data-1/temporary"));
        for (Path directory : directories) {
            assertThat(mode(directory)).as("%s", directory).isEqualTo("rwx------");
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        new EmbeddedServer(store, "").close();
        for (Path directory : directories) {
            assertThat(mode(directory)).as("%s", directory).isEqualTo("rwx------");
        }
    }

    @Test
    void aStoreStartsWithoutItsCredentialsOnlyAfterTheyAreRemoved() throws IOException {
        Path store = root.resolve("store");
        new EmbeddedServer(store, CREDENTIALS).close();
        new EmbeddedServer(store, CREDENTIALS.replace("password", "another-password")).close();

        try (ServerProcess server = new ServerProcess("server", store).set("flare.data.nodes", 1)) {
            assertThat(server.start().awaitExit(Duration.ofSeconds(45))).isEqualTo(78);
            assertThat(server.log()).contains("FLARE_ROOT_ACCESS_KEY", "--remove-credentials");
            server.arguments(List.of("--remove-credentials")).start().awaitReady();
        }
        try (EmbeddedServer open = new EmbeddedServer(store, "")) {
            assertThat(open.objects.put("a", new byte[1])).isEqualTo(200);
        }
    }

    /** Checks the ports of the server's Raft peers, and of as many data nodes. */
    private static void assertInternalPortsAreClosed(ServerProcess server, int peers) throws IOException {
        // The server itself gets these roles through the Raft ports.
        assertThat(Admin.get(server, "/admin/raft").findValuesAsText("role"))
                .hasSize(peers)
                .doesNotContain("unreachable");
        for (int i = 0; i < peers; i++) {
            URI dataNode = URI.create("http://127.0.0.1:" + (server.ports().data() + i));
            assertThat(new ObjectClient(() -> dataNode)
                            .send("GET", "/chunks?limit=1", EMPTY)
                            .statusCode())
                    .isEqualTo(401);
            assertThat(new ObjectClient(() -> dataNode)
                            .send("DELETE", "/trash", EMPTY)
                            .statusCode())
                    .isEqualTo(401);

            assertRaftPortIsClosed(server.ports().raft() + i);
        }
        assertThat(server.log()).contains("accepts no Raft peers from other processes");
    }

    private static void assertRaftPortIsClosed(int port) {
        RaftTransport stranger = RaftTransport.secured(
                NodeCertificate.derived(
                                () -> List.of(new NodeCertificate.Seed("stranger", new byte[32])), Clock.systemUTC())
                        .keys(),
                (X509ExtendedTrustManager) InsecureTrustManagerFactory.INSTANCE.getTrustManagers()[0]);
        for (RaftTransport transport : List.of(RaftTransport.plain(), stranger)) {
            assertThatThrownBy(() -> listRaftGroups(port, transport)).hasMessageContaining("UNAVAILABLE");
        }
    }

    private static void listRaftGroups(int port, RaftTransport transport) throws IOException {
        ClientId client = ClientId.randomId();
        RaftPeer peer = RaftPeer.newBuilder()
                .setId("any")
                .setAddress("127.0.0.1:" + port)
                .build();
        try (RaftClientRpc rpc = new GrpcFactory(transport.parameters())
                .newRaftClientRpc(client, RatisProperties.client(Duration.ofSeconds(30)))) {
            rpc.addRaftPeers(List.of(peer));
            rpc.sendRequest(new GroupListRequest(client, peer.getId(), RaftGroupId.randomId(), 0));
        }
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
