package flare.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.cli.common.CommandFailedException;
import flare.config.Settings;
import flare.http.tls.NodeCertificate;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterPlanTest {

    @TempDir
    Path root;

    @Test
    void assignsDistinctPortsStartingAtBase() {
        List<LocalNode> nodes =
                plan(ClusterPlan.MAX_NODES, ClusterPlan.MAX_NODES, 3, 3, 20_000).nodes();

        Set<Integer> ports = new HashSet<>();
        nodes.forEach(node -> node.ports()
                .keySet()
                .forEach(port ->
                        assertThat(ports.add(port)).as("%s of %s", port, node).isTrue()));
        assertThat(nodes.stream().filter(node -> node.name().equals("api-2")))
                .singleElement()
                .isEqualTo(new LocalNode("api-2", LocalNode.Role.PEER, "127.0.0.1", 20_001, 20_101, 20_201));
        assertThat(nodes.stream().filter(node -> node.name().equals("data-5")))
                .singleElement()
                .isEqualTo(new LocalNode("data-5", LocalNode.Role.DATA, "127.0.0.1", 20_304, 20_404, 0));
        assertThat(nodes.stream().filter(node -> node.name().equals("api-4")))
                .singleElement()
                .extracting(LocalNode::role)
                .isEqualTo(LocalNode.Role.LISTENER);
    }

    @Test
    void generatesCertificatesThatNodesAccept() throws Exception {
        ClusterPlan plan =
                new ClusterPlan(1, 1, 1, 1, 20_000, 256, Map.of(), List.of(), Network.LOOPBACK, true, Set.of());
        ClusterDirectory directory = new ClusterDirectory(root);
        directory.write(plan);
        String authority = Files.readString(directory.caCertificate());
        String key = Files.readString(directory.key(plan.node("data-1")));
        directory.write(plan);

        assertThat(Files.readString(directory.caCertificate())).isEqualTo(authority);
        assertThat(Files.readString(directory.key(plan.node("data-1")))).isEqualTo(key);
        for (LocalNode node : plan.nodes()) {
            Settings settings = settings(directory.config(node));
            assertThat(settings.node().dataNodes()).containsExactly(URI.create("https://127.0.0.1:20300"));
            NodeCertificate certificate =
                    NodeCertificate.of(settings.nodesTls(), Clock.systemUTC()).orElseThrow();
            assertThat(certificate.state().subject()).isEqualTo("CN=" + node.name());
        }
    }

    @Test
    void writesValidConfiguration() throws Exception {
        ClusterPlan plan = new ClusterPlan(
                3,
                2,
                3,
                2,
                20_000,
                256,
                Map.of("flare.chunk-size", "1MiB"),
                List.of(),
                Network.LOOPBACK,
                false,
                Set.of());
        ClusterDirectory directory = new ClusterDirectory(root.resolve("a \"b\""));
        directory.write(plan);

        Settings api = settings(directory.config(plan.node("api-2")));
        assertThat(api.raft().peer()).contains("api-2");
        assertThat(api.raft().port()).isEqualTo(20_201);
        assertThat(api.raft().peers())
                .containsExactly("api-1@127.0.0.1:20200", "api-2@127.0.0.1:20201", "api-3@127.0.0.1:20202");
        assertThat(api.object().copies()).isEqualTo(2);
        assertThat(api.object().chunkSize().bytes()).isEqualTo(1 << 20);
        assertThat(api.node().dataNodes()).hasSize(2);
        assertThat(api.node().clusterSecretFile()).contains(directory.clusterSecret());
        Settings data = settings(directory.config(plan.node("data-1")));
        assertThat(data.node().isApi()).isFalse();
        assertThat(data.data().port()).isEqualTo(20_300);
        assertThat(data.node().dataDir()).isEqualTo(directory.root().resolve("data-1"));
        assertThat(Files.getPosixFilePermissions(directory.clusterSecret())).hasSize(2);
    }

    @Test
    void namespacedNodesHaveOwnAddressesAndCredentials() throws Exception {
        Network network = Network.separate(root);
        ClusterPlan plan = new ClusterPlan(2, 2, 1, 2, 8000, 256, Map.of(), List.of(), network, false, Set.of());
        ClusterDirectory directory = new ClusterDirectory(root);
        directory.write(plan);

        assertThat(plan.nodes().stream().map(LocalNode::host))
                .doesNotHaveDuplicates()
                .allMatch(host -> host.startsWith("10."));
        assertThat(network.veth(plan.node("data-2")).length()).isLessThan(16);
        Settings api = settings(directory.config(plan.node("api-1")));
        assertThat(api.s3().hasCredentials()).isTrue();
        assertThat(api.admin().token()).isPresent();
        assertThat(directory.plan()).contains(plan);
        assertThat(Network.separate(root.resolve("other"))).isNotEqualTo(network);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 3, 1, 1, 8000, --api 0",
        "101, 3, 3, 3, 8000, --api 101",
        "3, 0, 3, 1, 8000, --data 0",
        "3, 3, 2, 3, 8000, --peers 2",
        "3, 3, 5, 3, 8000, --peers 5",
        "3, 3, 3, 4, 8000, --copies 4",
        "3, 3, 3, 3, 65100, --port 65100"
    })
    void rejectsInvalidOptions(int api, int data, int peers, int copies, int port, String named) {
        assertThatThrownBy(() -> plan(api, data, peers, copies, port))
                .isInstanceOf(CommandFailedException.class)
                .hasMessageStartingWith(named + " is not allowed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"flare", "pekko.loglevel", "flare.http.port", "flare.data-nodes.0", "flare.Copies", "flare.a\nb"
            })
    void rejectsInvalidAndDerivedSettings(String key) {
        assertThatThrownBy(() -> new ClusterPlan(
                        1, 1, 1, 1, 8000, 256, Map.of(key, "1"), List.of(), Network.LOOPBACK, false, Set.of()))
                .isInstanceOf(CommandFailedException.class)
                .hasMessageContaining("--set " + key + " is not allowed");
    }

    @Test
    void unknownNodeErrorListsNodes() {
        assertThatThrownBy(() -> plan(2, 1, 1, 1, 8000).node("data-2"))
                .hasMessage("Unknown node data-2: this cluster has api-1 to api-2 and data-1 to data-1");
    }

    @Test
    void forgettingNodeKeepsOtherNodesUnchanged() throws Exception {
        ClusterPlan plan = plan(3, 3, 3, 2, 20_000);
        ClusterPlan rest = plan.without(List.of(plan.node("api-3"), plan.node("data-1")));
        ClusterDirectory directory = new ClusterDirectory(root);
        directory.write(rest);

        assertThat(rest.nodes())
                .containsExactly(plan.node("data-2"), plan.node("data-3"), plan.node("api-1"), plan.node("api-2"));
        assertThat(directory.plan()).contains(rest);
        Settings api = settings(directory.config(plan.node("api-1")));
        assertThat(api.raft().peers()).as("the group id is derived from them").hasSize(3);
        assertThat(api.node().dataNodes()).hasSize(2);
        assertThatThrownBy(() -> rest.node("api-3"))
                .hasMessage("api-3 was dropped from this cluster by 'flare cluster forget'");
        assertThatThrownBy(() -> rest.without(List.of(plan.node("api-1"), plan.node("api-2"))))
                .hasMessage("Cannot forget these nodes: no API node would be left");
    }

    @Test
    void readsPlanWithoutForgottenField() throws Exception {
        ClusterPlan plan = plan(1, 1, 1, 1, 20_000);
        ClusterDirectory directory = new ClusterDirectory(root);
        directory.write(plan);
        Path file = root.resolve("cluster.json");
        Files.writeString(file, Files.readString(file).replaceAll(",\\s*\"forgotten\" : \\[ ]", ""));

        assertThat(Files.readString(file)).doesNotContain("forgotten");
        assertThat(directory.plan()).contains(plan);
    }

    private static ClusterPlan plan(int api, int data, int peers, int copies, int port) {
        return new ClusterPlan(
                api, data, peers, copies, port, 256, Map.of(), List.of(), Network.LOOPBACK, false, Set.of());
    }

    private static Settings settings(Path file) {
        return Settings.load("include file(\"" + file.toString().replace("\"", "\\\"") + "\")");
    }
}
