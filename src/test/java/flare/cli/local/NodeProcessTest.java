package flare.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeProcessTest {

    private static final int STARTS = 50;

    @TempDir
    Path root;

    /** A process is identified by its command line, which is briefly empty after each exec. */
    @Test
    void findsProcessImmediatelyAfterStart() throws Exception {
        ClusterPlan plan =
                new ClusterPlan(1, 1, 1, 1, 20_000, 256, Map.of(), List.of(), Network.LOOPBACK, false, Set.of());
        ClusterDirectory directory = new ClusterDirectory(root);
        directory.write(plan);
        LocalNode node = plan.node("api-1");
        NodeProcess found = new NodeProcess(plan, directory, node);
        String mark = "-Dconfig.file=" + directory.config(node);
        for (int i = 0; i < STARTS; i++) {
            Process process = new ProcessBuilder("env", "env", "sh", "-c", "read line", "sh", mark).start();
            try {
                Files.writeString(directory.pid(node), process.pid() + "\n");
                for (int look = 0; look < 20; look++) {
                    assertThat(found.running()).as("start %d, look %d", i, look).isPresent();
                }
            } finally {
                process.destroyForcibly().waitFor();
            }
            assertThat(found.running()).isEmpty();
        }
    }
}
