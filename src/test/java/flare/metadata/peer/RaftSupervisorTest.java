package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RaftSupervisorTest {

    @TempDir
    Path root;

    @Test
    void waitsForTheDisksIfAllOfThemFail() throws Exception {
        try (DiskProcess process = new DiskProcess(root, 3, "port = 0")) {
            process.start();
            process.awaitVoters(3);
            long applied = process.metadata().status().appliedIndex();
            process.stop();
            try (RaftSupervisor supervisor = process.supervise()) {
                for (int disk = 0; disk < 3; disk++) {
                    process.disks.fail(disk);
                }
                await().atMost(DiskProcess.LIMIT)
                        .failFast(() -> assertThat(process.failures).isEmpty())
                        .until(() -> supervisor.notReadyReasons().toString().contains("missing or failing"));
                assertThatThrownBy(() -> DiskProcess.get(supervisor.metadata().export()))
                        .hasMessageContaining("export --dir");

                for (int disk = 0; disk < 3; disk++) {
                    process.disks.restore(disk);
                }
                await().atMost(DiskProcess.LIMIT)
                        .failFast(() -> assertThat(process.failures).isEmpty())
                        .until(() -> supervisor.metadata().status().sessionLive());
                assertThat(supervisor.metadata().status().appliedIndex()).isGreaterThan(applied);
            }
        }
    }
}
