package flare.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.files.MetaDirectory;
import flare.metadata.files.MetaDirectory.Identity;
import flare.metadata.files.VoteFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormatGuardTest {

    private static final Identity PEER = new Identity("a", new UUID(1, 1));

    @TempDir
    Path root;

    @Test
    void formattingCannotReachThePeersFiles() throws IOException {
        Path current = Files.createDirectories(MetaDirectory.current(root, PEER));
        VoteFile.write(current.resolve(VoteFile.NAME), 7);
        Files.writeString(current.resolve("log_0-4"), "entries");
        Path snapshot = Files.createDirectories(current.resolveSibling("sm/snapshot.1_4"));
        RaftProperties properties = new RaftProperties();
        // The first start is interrupted.
        FormatGuard.engage(root, PEER, properties);
        FormatGuard.engage(root, PEER, properties);
        File group = new File(
                RaftServerConfigKeys.storageDir(properties).get(0), PEER.group().toString());

        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(group)
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setLogCorruptionPolicy(CorruptionPolicy.EXCEPTION)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build()) {
            storage.initialize();
            FormatGuard.release(root, PEER);

            assertThat(new File(storage.getStorageDir().getCurrentDir(), "log_0-4"))
                    .hasContent("entries");
            assertThat(current.resolve(VoteFile.NAME)).content().contains("term=7");
            assertThat(snapshot).exists();
        }
    }
}
