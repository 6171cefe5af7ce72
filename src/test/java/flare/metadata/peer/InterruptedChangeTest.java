package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;

import flare.cli.FlareCommand;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.StoppedPeer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts peers with the configurations that a crash leaves while a sole voter promotes the first listener. */
@Tag("slow")
class InterruptedChangeTest {

    private static final int VOTER = 0;
    private static final int LISTENER = 1;

    @TempDir
    Path root;

    private DiskProcess process;

    @BeforeEach
    void writeAndStop() throws Exception {
        process = new DiskProcess(root, 2, "port = 0");
        process.start();
        process.put("key", 1);
        process.stop();
    }

    @AfterEach
    void stop() throws IOException {
        process.close();
    }

    @Test
    void electsALeaderIfTheListenerHasNotLearnedOfItsPromotion() throws Exception {
        storeConfiguration(VOTER, List.of(peer(VOTER)));

        assertCompletesTheChange();
    }

    @Test
    void electsALeaderIfTheNewVoterHasOnlyTheJointConfiguration() throws Exception {
        storeConfiguration(VOTER, List.of());
        storeConfiguration(LISTENER, List.of(peer(VOTER)));

        assertCompletesTheChange();
    }

    @Test
    void electsALeaderIfBothPeersHaveTheJointConfiguration() throws Exception {
        storeConfiguration(LISTENER, List.of(peer(VOTER)));
        storeConfiguration(VOTER, List.of(peer(VOTER)));

        assertCompletesTheChange();
    }

    /** Only the leaving voter has stored the end of its removal here, which can prevent an election. */
    @Test
    void theRemainingVoterHasEveryWriteAfterAnInterruptedRemovalOfTheOther() throws Exception {
        storeConfiguration(VOTER, List.of(peer(VOTER)));
        assertCompletesTheChange();
        process.stop();
        List<RaftPeerProto> both = List.of(peer(VOTER), peer(LISTENER));
        storeConfiguration(LISTENER, both.subList(0, 1), List.of());
        storeConfiguration(VOTER, both.subList(0, 1), both);

        String backup = root.resolve("backup.tar").toString();
        assertThat(FlareCommand.create()
                        .execute(
                                "metadata",
                                "export",
                                "--dir",
                                process.meta(VOTER).toString(),
                                backup))
                .isZero();
        assertThat(FlareCommand.create().execute("metadata", "import", "--replace", backup, root + "/disk-{0...1}"))
                .isZero();

        process.start();
        assertThat(process.read("later")).isEqualTo(2);
    }

    private void assertCompletesTheChange() throws Exception {
        process.start();
        process.put("later", 2);
        assertThat(process.read("key")).isEqualTo(1);
        assertThat(process.votingDisks()).containsExactly(VOTER, LISTENER);
    }

    /** Stores a configuration in which both peers vote. It is a joint configuration unless {@code old} is empty. */
    private void storeConfiguration(int disk, List<RaftPeerProto> old) throws IOException {
        storeConfiguration(disk, List.of(peer(VOTER), peer(LISTENER)), old);
    }

    private void storeConfiguration(int disk, List<RaftPeerProto> voters, List<RaftPeerProto> old) throws IOException {
        StoppedPeer leader = StoppedPeer.read(process.meta(VOTER)).orElseThrow();
        // In a joint configuration, a promoted peer is also a listener of the old configuration.
        List<RaftPeerProto> oldListeners = voters.stream()
                .filter(voter -> !old.isEmpty() && !old.contains(voter))
                .map(voter ->
                        voter.toBuilder().setStartupRole(RaftPeerRole.LISTENER).build())
                .toList();
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(leader.last().term())
                .setIndex(leader.last().index())
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addAllPeers(voters)
                        .addAllOldPeers(old)
                        .addAllOldListeners(oldListeners))
                .build();
        Path file = Path.of("raft", leader.identity().group().toString(), "current", "raft-meta.conf");
        Files.write(process.meta(disk).resolve(file), entry.toByteArray());
    }

    private RaftPeerProto peer(int disk) {
        String id = process.peerOn(disk).orElseThrow();
        return RaftPeerProto.newBuilder()
                .setId(ByteString.copyFromUtf8(id))
                .setAddress(FoundPeer.in(process.meta(VOTER)).members().get(id))
                .setStartupRole(RaftPeerRole.FOLLOWER)
                .build();
    }
}
