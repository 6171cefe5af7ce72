package flare.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.files.LogUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogSpaceTest {

    private final LogSpace rules = new LogSpace(0.05, 64 << 20);

    /** Sizes are in MiB. */
    @ParameterizedTest
    @CsvSource({
        "plenty of space,               200, 5000, 10000, false, false",
        "a large disk near its reserve, 200, 1000, 10000, false, true",
        "a follower needs the log,      200, 1000, 10000, true,  false",
        "the follower must give way,    200,  600, 10000, true,  true",
        "a small disk,                   32,  120,   160, false, true",
        "writes are already rejected,   148,    7,   160, false, true",
        "nothing to free,                 0,    7,   160, false, false",
        "a flush fits,                  200,   70, 10000, false, true",
        "a flush may not fit,           200,   16, 10000, false, false"
    })
    void asksForASnapshotBeforeTheLogTakesTheAvailableSpace(
            String situation, long freeable, long free, long total, boolean catchingUp, boolean expected) {
        LogUsage usage = new LogUsage(freeable << 20, freeable << 20, 0, free << 20, total << 20);

        assertThat(rules.needsSnapshot(usage, catchingUp)).as(situation).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"20, 160, 20", "900, 2000, 412", "900, 20000, 0"})
    void leavesSpaceForACompactionThatTheReserveCannotHold(long tables, long total, long expected) {
        assertThat(rules.headroomBytes(new LogUsage(0, 0, tables << 20, 0, total << 20)))
                .isEqualTo(expected << 20);
    }

    @Test
    void aSmallFlushFitsWhereAFullWriteBufferWouldNot() {
        LogUsage usage = new LogUsage(4 << 20, 4 << 20, 0, 3 << 20, 160 << 20);

        assertThat(rules.needsSnapshot(usage, false)).isFalse();
        assertThat(rules.withFlushOf(500_000).needsSnapshot(usage, false)).isTrue();
        assertThat(rules.withFlushOf(2_000_000).needsSnapshot(usage, false)).isFalse();
    }

    @Test
    void closedSegmentsAndObsoleteTablesAreFreeable(@TempDir Path root) throws IOException {
        write(root.resolve("current/log_0-9"), 1);
        write(root.resolve("current/log_inprogress_10"), 20);
        write(root.resolve("sm/snapshot.1_3/1.sst"), 300);
        write(root.resolve("sm/snapshot.1_5/1.sst"), 300);
        write(root.resolve("sm/snapshot.1_5/2.sst"), 4000);
        write(root.resolve("state/generation-1/2.sst"), 4000);

        LogUsage usage = LogUsage.measure(root.resolve("current"), root.resolve("state"));

        assertThat(usage.logBytes()).isEqualTo(21);
        assertThat(usage.freeableBytes()).isEqualTo(301);
        assertThat(usage.compactionBytes()).isEqualTo(4300);

        write(root.resolve("state/generation-1/3.sst"), 1000);
        assertThat(LogUsage.measure(root.resolve("current"), root.resolve("state"))
                        .compactionBytes())
                .isEqualTo(3300);
    }

    private static void write(Path file, int bytes) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, new byte[bytes]);
    }
}
