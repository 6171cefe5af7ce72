package flare.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LocalDivisionTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path root;

    /** A named pipe blocks the write of the vote until it is read, and then fails the sync. */
    @Test
    void aCandidatesSlowWriteIsNotAFailure() throws Exception {
        RaftGroupId group = RaftGroupId.randomId();
        Path pipe = root.resolve(group.getUuid() + "/current/raft-meta.tmp");
        assertThat(new ProcessBuilder("mkfifo", root.resolve("pipe").toString())
                        .start()
                        .waitFor())
                .isZero();
        BaseStateMachine placesThePipe = new BaseStateMachine() {
            @Override
            public void initialize(RaftServer server, RaftGroupId id, RaftStorage storage) throws IOException {
                super.initialize(server, id, storage);
                Files.move(root.resolve("pipe"), pipe);
            }
        };
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(root.toFile()));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        RaftPeer peer =
                RaftPeer.newBuilder().setId("a").setAddress("127.0.0.1:0").build();
        try (RaftServer server = RaftServer.newBuilder()
                .setServerId(peer.getId())
                .setGroup(RaftGroup.valueOf(group, peer))
                .setProperties(properties)
                .setStateMachine(placesThePipe)
                .build()) {
            server.start();
            LocalDivision division = new LocalDivision(server, group);
            await().atMost(LIMIT).until(() -> division.info().getCurrentTerm() == 1);

            boolean whileWriting = division.hasUnstoredTerm();
            assertThat(Files.readString(pipe)).contains("term=1");

            assertThat(whileWriting).isFalse();
            await().atMost(LIMIT).until(division::hasUnstoredTerm);
        }
    }
}
