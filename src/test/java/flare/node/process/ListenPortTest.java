package flare.node.process;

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
        "http,  S3 port,    FLARE_PORT",
        "admin, Admin port,     FLARE_ADMIN_PORT",
        "raft,  Raft port,  FLARE_RAFT_PORT",
        "data,  Data node port, FLARE_DATA_PORT",
    })
    void portInUseErrorNamesTheSetting(String section, String name, String variable) throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Settings settings = Settings.load("flare { data-dir = \"" + directory + "\", http.port = 0, admin.port = 0,"
                    + " raft.port = 0, data.port = 0, " + section + ".port = " + other.getLocalPort() + " }");
            assertThatThrownBy(() -> Flare.start(settings).close())
                    .isInstanceOf(StartFailedException.class)
                    .hasMessageStartingWith(
                            name + " " + other.getLocalPort() + " is in use by another program. Set flare." + section
                                    + ".port or " + variable + " to a free port");
        }
    }
}
