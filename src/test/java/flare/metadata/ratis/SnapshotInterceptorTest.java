package flare.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotInterceptorTest {

    @TempDir
    Path storage;

    private final List<Path> synced = new ArrayList<>();
    private SnapshotInterceptor interceptor;

    @BeforeEach
    void create() throws IOException {
        interceptor = new SnapshotInterceptor(
                Files.createDirectory(storage.resolve("current")), Optional::empty, synced::add);
    }

    @Test
    void newTransferDeletesTheFilesOfInterruptedOnes() throws IOException {
        Path interrupted = receive("first", 0);
        Path first = receive("second", 0);
        Path second = receive("second", 1);

        assertThat(interrupted.getParent()).doesNotExist();
        assertThat(first).exists();
        assertThat(second).exists();
    }

    /** Ratis would create the directory again, and install a snapshot that lacks the deleted files. */
    @Test
    void transferWhoseFilesWereDeletedCannotContinue() throws IOException {
        receive("running", 0);
        receive("delayed", 0);

        assertThat(interceptor.findRejection(chunk("running", 1))).isPresent();
    }

    @Test
    void syncsALargeTableWhileItArrives() throws IOException {
        receive("only", 0);
        Path table = Files.createFile(Files.createDirectory(storage.resolve("tmp/snapshot-only/snapshot.1_9"))
                .resolve("000007.sst"));

        for (int index = 1; index <= 20; index++) {
            InstallSnapshotRequestProto.Builder next = chunk("only", index).toBuilder();
            next.getSnapshotChunkBuilder()
                    .addFileChunksBuilder()
                    .setFilename("sm/snapshot.1_9/000007.sst")
                    .setData(ByteString.copyFrom(new byte[1 << 20]));
            assertThat(interceptor.findRejection(next.build())).isEmpty();
        }

        assertThat(synced).containsExactly(table, table);
    }

    /** Passes a chunk through the interceptor, and stores it where Ratis does. */
    private Path receive(String transfer, int index) throws IOException {
        assertThat(interceptor.findRejection(chunk(transfer, index))).isEmpty();
        Path directory = Files.createDirectories(storage.resolve("tmp").resolve("snapshot-" + transfer));
        return Files.createFile(directory.resolve(index + ".sst"));
    }

    private static InstallSnapshotRequestProto chunk(String transfer, int index) {
        return InstallSnapshotRequestProto.newBuilder()
                .setSnapshotChunk(
                        SnapshotChunkProto.newBuilder().setRequestId(transfer).setRequestIndex(index))
                .build();
    }
}
