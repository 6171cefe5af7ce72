package flare.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeerListTest {

    private static final String CLUSTER = """
            flare.peers = "node{1...3}.example.com", flare.advertise = node2.example.com
            flare.cluster-secret = 0123456789abcdef0123456789abcdef
            flare.s3 { root-access-key = admin, root-secret-key = change-this-secret }
            """;

    private record FakeHost(String name, List<String> addresses) implements LocalHost {
        @Override
        public Optional<String> addressToward(String address) {
            return addresses.stream().findFirst();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "n{1...2}.lan",
                "n{1..2}.lan",
                "n{1,2}.lan",
                " n1.lan, N2.LAN. ,\r\n",
                "'n1.lan n2.lan'",
                "\uFEFF\"n{1...2}.lan\"",
                "[\"n1.lan\", \"n2.lan\"]"
            })
    void acceptsListsAsPeopleTypeThem(String text) {
        assertThat(PeerList.parse(List.of(text)).hosts()).containsExactly("n1.lan", "n2.lan");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "http://n{1...3}/mnt/disk{1...4}|give the directories separately",
                "n{1...3}:9000|set flare.raft.port",
                "n1|at least two machines",
                "n1 n2 N1|listed twice",
                "n_1 n_2|letters, digits, hyphens and dots",
                "10.0.0.{255...256}|IPv4 address",
                "0.0.0.0 n1|IPv4 address",
                "n{1...3|a brace has no partner",
                "n{1...300}|at most 256 machines"
            })
    void explainsInvalidLists(String text, String remedy) {
        assertThatThrownBy(() -> PeerList.parse(List.of(text)))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll("flare.peers", remedy);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "n{1...3}.lan|N2|0.0.0.0|n2.lan",
                "n{1...3}.lan|n2.localdomain|0.0.0.0|n2.lan",
                "n{1...3}.lan|n10|0.0.0.0|n10.lan",
                "n{1...3}.lan|n4.localdomain|0.0.0.0|n4.lan",
                "n{1...3}|n4|0.0.0.0|n4",
                "n.{a,b}.lan|n.b.lan|0.0.0.0|n.b.lan",
                "n.{a,b}.lan|m.c.lan|0.0.0.0|m.c.lan",
                "n1.lan 10.0.0.7|other|0.0.0.0|10.0.0.7",
                "10.0.0.{6...8}|localhost|0.0.0.0|10.0.0.7",
                "10.0.0.{1...3}|localhost|0.0.0.0|10.0.0.7",
                "10.0.0.{6...8}|any|127.0.0.1|10.0.0.7",
                "127.0.0.{1...3}|any|127.0.0.2|127.0.0.2",
                "127.0.0.{1...3}|any|127.0.0.4|127.0.0.4"
            })
    void findsTheOwnNameWithoutDns(String peers, String hostName, String bind, String expected) {
        assertThat(own(peers, hostName, bind)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"n.a.lan n.b.lan, n", "n1 n2, localhost", "n1 n2, my_pc"})
    void asksForTheOwnNameInsteadOfGuessing(String peers, String hostName) {
        assertThatThrownBy(() -> own(peers, hostName, "0.0.0.0")).hasMessageContaining("FLARE_ADVERTISE");
    }

    private static String own(String peers, String hostName, String bind) {
        return PeerList.parse(List.of(peers))
                .findOwn(Optional.empty(), bind, new FakeHost(hostName, List.of("10.0.0.7", "127.0.0.1")));
    }

    @Test
    void derivesTheSettingsOfAListedMachine() {
        Settings settings = Settings.load(CLUSTER + "flare.data-dir = /data");

        assertThat(settings.raft().peer()).contains("node2.example.com");
        assertThat(settings.raft().peers()).hasSize(3).contains("node1.example.com@node1.example.com:8010");
        assertThat(settings.raft().join()).isFalse();
        assertThat(settings.node().bind()).isEqualTo("0.0.0.0");
        assertThat(settings.node().disks()).containsExactly(Path.of("/data/disk1"));
        assertThat(settings.nodesTls().auto()).isTrue();
        assertThat(settings.object().copies()).isEqualTo(3);
        assertThat(settings.coding().choice().auto()).isTrue();
        assertThat(Settings.of(settings.config()).raft()).isEqualTo(settings.raft());
    }

    @Test
    void aDataOnlyMachineNeedsTheSecretAndAListWithoutItself() {
        String dataOnly = CLUSTER + "flare.data-only = on, flare.advertise = node4.example.com\n";
        Settings settings = Settings.load(dataOnly + "flare.s3 { root-access-key = null, root-secret-key = null }");

        assertThat(settings.node().roles()).containsExactly(NodeSettings.Role.DATA);
        assertThat(settings.nodesTls().auto()).isTrue();
        assertThat(Settings.of(settings.config()).node()).isEqualTo(settings.node());
        Map.of(
                        "flare.advertise = node2.example.com", "node2.example.com, is in flare.peers",
                        "flare.cluster-secret = null", "FLARE_CLUSTER_SECRET",
                        "flare.peers = [], flare.advertise = null", "names the cluster to join",
                        "flare.roles = [api, data]", "because flare.data-only is set",
                        "flare.data-only = false, flare.roles = [data]", "use --data-only",
                        "flare.data-only = maybe", "flare.data-only")
                .forEach((mistake, message) -> assertThatThrownBy(() -> Settings.load(dataOnly + mistake))
                        .isInstanceOf(InvalidSettingException.class)
                        .hasMessageContaining(message));
    }

    @Test
    void anUnlistedMachineIsNotNamedAfterTheDefaultBindAddress() {
        Config given = Settings.stack(ConfigFactory.parseString("flare.peers = \"10.0.0.{1...3}\""));

        assertThat(PeerDefaults.apply(given, new FakeHost("new", List.of("10.0.0.4")))
                        .getString("flare.advertise"))
                .isEqualTo("10.0.0.4");
    }

    @Test
    void anUnlistedMachineJoinsAndExplicitSettingsWin() {
        Settings settings = Settings.load(CLUSTER + """
                flare { advertise = node4.example.com, bind = "10.0.0.4", disks = "/d{1...2}" }
                flare.nodes-tls { ca = ca.crt, certificate = node.crt, key = node.key }
                """);

        assertThat(settings.raft().join()).isTrue();
        assertThat(settings.node().bind()).isEqualTo("10.0.0.4");
        assertThat(settings.node().disks()).hasSize(2);
        assertThat(settings.nodesTls().auto()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "flare.cluster-secret = null|FLARE_CLUSTER_SECRET",
                "flare.s3 { root-access-key = null, root-secret-key = null }|FLARE_ROOT_ACCESS_KEY",
                "flare.raft.peer = a|flare.peers and flare.raft.peer cannot",
                "flare.raft.port = 0|same fixed port",
                "flare.roles = [data]|[api, data]",
                "flare.data.dirs = [/d]|List the directories in flare.disks",
                "flare.peers = \"\"|unless flare.peers is set",
                "flare.peers { a = b }|flare.peers"
            })
    void explainsConflictingSettings(String setting, String message) {
        assertThatThrownBy(() -> Settings.load(CLUSTER + setting))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(message);
    }
}
