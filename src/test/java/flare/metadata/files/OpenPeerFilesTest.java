package flare.metadata.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenPeerFilesTest {

    private static final MetaDirectory.Identity PEER = new MetaDirectory.Identity("a", new UUID(1, 2));

    @TempDir
    Path root;

    private final AtomicLong nanos = new AtomicLong();

    @Test
    void aVoteFileThatRatisHasOverlookedStopsTheStart() throws IOException {
        try (MetaDirectory directory = MetaDirectory.open(root)) {
            open(directory).close();
            VoteFile votes = VoteFile.open(directory, PEER);

            votes.requireLoaded(1);
            assertThatIOException().isThrownBy(() -> votes.requireLoaded(0));
        }
    }

    @Test
    void aFailedLookupIsALossOnlyIfItLasts() throws IOException {
        try (MetaDirectory directory = MetaDirectory.open(root);
                OpenPeerFiles files = open(directory)) {
            Path current = directory.current(PEER);
            for (int round = 0; round < 2; round++) {
                Path away = Files.move(current, root.resolve("away"));
                // A link to itself makes the lookup fail without showing that the directory is missing.
                Files.createSymbolicLink(current, current);
                assertThat(files.logDirectoryLoss()).isEmpty();
                nanos.addAndGet(OpenPeerFiles.ERROR_LIMIT.toNanos());
                assertThat(files.logDirectoryLoss().orElseThrow()).contains("not accessible");
                Files.delete(current);
                Files.move(away, current);
                assertThat(files.logDirectoryLoss()).isEmpty();
            }
        }
    }

    @Test
    void aSegmentMayBeRecreatedOnlyAfterItsEntriesWereTruncated() throws IOException {
        try (MetaDirectory directory = MetaDirectory.open(root);
                OpenPeerFiles files = open(directory)) {
            Path segment = Files.createFile(directory.current(PEER).resolve("log_inprogress_5"));
            assertThat(files.lossBeforeSync(4)).isEmpty();
            Files.copy(Files.move(segment, root.resolve("original")), segment);

            assertThat(files.lossBeforeSync(5).orElseThrow()).contains("was replaced");
            assertThat(files.lossBeforeSync(4)).isEmpty();
            assertThat(files.lossBeforeSync(5)).isEmpty();
        }
    }

    private OpenPeerFiles open(MetaDirectory directory) throws IOException {
        VoteFile.write(Files.createDirectories(directory.current(PEER)).resolve(VoteFile.NAME), 1);
        directory.writeIdentity(PEER);
        return new OpenPeerFiles(directory, PEER, nanos::get);
    }
}
