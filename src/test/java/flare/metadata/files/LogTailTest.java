package flare.metadata.files;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.state.ReplicatedState.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTailTest {

    private static final List<String> THREE = List.of("a", "b", "c");

    @Test
    void omitsEntriesThatALogWithALaterTermWouldReplace() {
        assertThat(last(THREE, log("a", 1, 1, 1), log("b", 1, 1, 1), log("c", 1, 2)))
                .isEqualTo(1);
        assertThat(last(THREE, log("a", 1, 1, 3), log("b", 1, 1, 3), log("c", 1, 2)))
                .isEqualTo(3);
    }

    @Test
    void readsTheEntriesOfTheOpenSegmentFromTheDisk(@TempDir Path root) throws IOException {
        MetaDirectory.Identity identity = new MetaDirectory.Identity("a", new UUID(1, 1));
        Path file =
                Files.createDirectories(MetaDirectory.current(root, identity)).resolve("log_inprogress_0");
        Files.write(file, SegmentBytes.HEADER);
        for (int index = 0; index < 3; index++) {
            Files.write(file, SegmentBytes.entry(index, new byte[3000]), StandardOpenOption.APPEND);
        }
        // The file lacks the last entry that an earlier read has seen.
        StoppedPeer peer =
                new StoppedPeer(root, identity, new Position(3, 3), List.of(), Optional.empty(), Optional.empty());
        Assumptions.assumeTrue(
                Set.of("ext4", "xfs", "overlay")
                        .contains(Files.getFileStore(file).type()),
                "needs direct I/O");

        assertThat(LogTail.read(peer).durableIndex()).isEqualTo(2);
    }

    @Test
    void omitsEntriesThatAreNotDurableOnAMajority() {
        LogTail cached = log("a", 1, 1, 1);
        assertThat(last(List.of("a", "b"), cached, log("b", 1))).isEqualTo(1);
        assertThat(last(List.of("a"), new LogTail("a", cached.snapshot(), cached.entries(), 2, 0)))
                .isEqualTo(2);
    }

    @Test
    void keepsEntriesThatMissingOrFormerVotersMayHaveCommitted() {
        LogTail longest = log("a", 1, 1, 1);
        assertThat(last(THREE, longest, log("b", 1))).isEqualTo(3);
        assertThat(last(THREE, new LogTail("a", longest.snapshot(), longest.entries(), 3, 3), log("b"), log("c")))
                .isEqualTo(2);
        assertThat(last(THREE, longest, log("b"), new LogTail("c", new Position(1, 3), List.of(), 3, 3)))
                .isEqualTo(3);
    }

    private static long last(List<String> voters, LogTail... logs) {
        return logs[0].lastPossiblyCommitted(List.of(logs), voters);
    }

    /** The terms belong to the entries 1, 2 and so on. */
    private static LogTail log(String peer, long... terms) {
        return new LogTail(
                peer,
                new Position(1, 0),
                IntStream.range(0, terms.length)
                        .mapToObj(at -> new Position(terms[at], at + 1L))
                        .toList(),
                terms.length,
                0);
    }
}
