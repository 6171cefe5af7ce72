package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.cli.FlareCommand;
import flare.testing.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code flare metadata recover} must count a voter with damaged vote files as intact only if that voter can start. */
class DamagedVotesTest {

    private static final int DISKS = 3;

    @TempDir
    Path root;

    private DiskProcess process;

    @BeforeEach
    void writeAndStop() throws Exception {
        process = new DiskProcess(root, DISKS, "port = " + FreePorts.run(10));
        process.start();
        process.put("key", 1);
        process.stop();
    }

    @AfterEach
    void stop() throws IOException {
        process.close();
    }

    @Test
    @Tag("full")
    void votersWithEmptyVoteFilesNeedNoRecovery() throws Exception {
        for (int disk = 0; disk < DISKS; disk++) {
            Files.writeString(voteFile(disk), "");
        }

        assertThat(recover(1)).contains("no recovery is needed");
        startAndRead();
    }

    @Test
    @Tag("full")
    void recoversIfTwoVoteFilesAreMissingAndTheThirdIsEmpty() throws Exception {
        Files.delete(voteFile(0));
        Files.delete(voteFile(1));
        Files.writeString(voteFile(2), "");

        assertThat(recover(0)).contains("raft-meta is missing");
        startAndRead();
    }

    @Test
    @Tag("slow")
    void recoversIfDamagedBaseTermsKeepTheVotersFromStarting() throws Exception {
        for (int disk = 0; disk < DISKS; disk++) {
            Files.writeString(process.meta(disk).resolve("base-term"), "");
        }
        assertThatThrownBy(process::open).hasMessageContaining("base-term is damaged");

        assertThat(recover(0)).contains("base-term is damaged");
        startAndRead();
    }

    private void startAndRead() throws Exception {
        process.start();
        assertThat(process.read("key")).isEqualTo(1);
    }

    private Path voteFile(int disk) throws IOException {
        try (Stream<Path> files = Files.walk(process.meta(disk).resolve("raft"))) {
            return files.filter(file -> file.endsWith("current/raft-meta"))
                    .findAny()
                    .orElseThrow();
        }
    }

    private String recover(int expectedStatus) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int status = FlareCommand.create()
                .setOut(writer)
                .setErr(writer)
                .execute("metadata", "recover", "--accept-data-loss", root + "/disk-{0...2}");
        assertThat(status).as("%s", output).isEqualTo(expectedStatus);
        return output.toString();
    }
}
