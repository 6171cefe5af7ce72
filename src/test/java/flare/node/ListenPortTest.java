package flare.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.Flare;
import flare.StartFailedException;
import flare.config.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenPortTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "http,  object port,    FLARE_PORT",
        "admin, admin port,     FLARE_ADMIN_PORT",
        "raft,  metadata port,  FLARE_RAFT_PORT",
        "data,  data node port, FLARE_DATA_PORT",
    })
    void oneThatAnotherProgramHasIsRefusedWithWhatMovesIt(String section, String name, String variable)
            throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Settings settings = Settings.load("flare { data-dir = \"" + directory + "\", http.port = 0, admin.port = 0,"
                    + " raft.port = 0, data.port = 0, " + section + ".port = " + other.getLocalPort() + " }");
            assertThatThrownBy(() -> Flare.start(settings).close())
                    .isInstanceOf(StartFailedException.class)
                    .hasMessageStartingWith(
                            name + " " + other.getLocalPort() + " is in use by another program: set flare." + section
                                    + ".port, or the variable " + variable + ", to a free port");
        }
    }
}
