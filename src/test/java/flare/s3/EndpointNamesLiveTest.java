package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import flare.Flare;
import flare.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class EndpointNamesLiveTest {

    @Test
    void anEndpointOutlivesARestartAndABucketWithItsName(@TempDir Path directory) throws IOException {
        Settings settings = Settings.load("""
                flare { data-dir = "%s", http.port = 0, admin.port = 0, raft.port = 0, data.port = 0, data.nodes = 1 }
                """.formatted(directory));
        try (Flare flare = Flare.start(settings)) {
            assertThat(put(flare, "files.internal", "/object/key")).isEqualTo(200);
        }
        try (Flare flare = Flare.start(settings)) {
            assertThat(put(flare, "localhost", "/files")).isEqualTo(200);
            assertThat(put(flare, "files.internal", "/object/key")).isEqualTo(200);
            assertThat(put(flare, "files.files.internal", "/object/key")).isEqualTo(400);
        }
    }

    private static int put(Flare flare, String host, String target) throws IOException {
        try (RawClient client = new RawClient(flare.objects().getPort())) {
            return client.send("PUT " + target + " HTTP/1.1\r\nHost: " + host + "\r\nContent-Length: 0\r\n\r\n")
                    .response(false)
                    .status();
        }
    }
}
