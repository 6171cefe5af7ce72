package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeerPortsTest {

    private final int first = FreePorts.run(5);

    @Test
    void skipsPortsThatAreBoundReservedOrHeldByAMember() throws IOException {
        PeerPorts ports = new PeerPorts("127.0.0.1", first, Set.of(first + 1));
        ports.restore(Map.of("down", first + 2), true);
        try (ServerSocket other = new ServerSocket(first, 1, InetAddress.getLoopbackAddress())) {
            assertThat(ports.assign("new", 0)).isEqualTo(other.getLocalPort() + 3);
        }
        ports.retain(Set.of("new"));
        assertThat(List.of(ports.assign("second", 0), ports.assign("third", 0))).containsExactly(first, first + 2);
    }

    @Test
    void movesAPeerOnlyIfNoOtherProcessKnowsItsAddress() throws IOException {
        PeerPorts alone = new PeerPorts("127.0.0.1", first, Set.of());
        alone.restore(Map.of("a", first - 1), true);
        assertThat(alone.of("a")).contains(first);

        PeerPorts inCluster = new PeerPorts("127.0.0.1", first, Set.of());
        inCluster.restore(Map.of("a", first - 1), false);
        assertThat(inCluster.of("a")).contains(first - 1);
    }
}
