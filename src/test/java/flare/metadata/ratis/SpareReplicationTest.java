package flare.metadata.ratis;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.PeerIds;
import flare.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.NetUtils;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests five voters of one process. The leader's appenders have a clock that only the test advances. */
@Tag("slow")
class SpareReplicationTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final RaftGroup group = RaftGroup.valueOf(
            RaftGroupId.randomId(),
            IntStream.range(0, 5)
                    .mapToObj(number -> RaftPeer.newBuilder()
                            .setId(PeerIds.local("server", number))
                            .setAddress("127.0.0.1:" + FreePorts.one())
                            .build())
                    .toList());
    private final AtomicLong now = new AtomicLong();
    private final LogAppenders appenders = new LogAppenders(now::get);
    private final List<RaftServer.Division> peers = new ArrayList<>();
    private List<RaftServer.Division> spare = List.of();
    private List<RaftServer.Division> needed = List.of();

    @TempDir
    Path root;

    @BeforeEach
    void commitEntriesThatTwoFollowersLack() throws Exception {
        for (RaftPeer peer : group.getPeers()) {
            peers.add(start(peer, peers.size() == 4));
        }
        await().atMost(LIMIT)
                .until(() ->
                        leader().getInfo().isLeaderReady() && peers.stream().allMatch(this::isCurrent));
        now.addAndGet(SECONDS.toNanos(1));
        write().get(LIMIT.toSeconds(), SECONDS);
        await().atMost(LIMIT).until(() -> peers.stream().allMatch(this::isCurrent));

        for (int entry = 0; entry < 10; entry++) {
            assertThat(write().get(LIMIT.toSeconds(), SECONDS).isSuccess()).isTrue();
        }
        spare = peers.stream().filter(peer -> !isCurrent(peer)).toList();
        needed = peers.subList(0, 4).stream().filter(this::isCurrent).toList();
        assertThat(spare).hasSize(2).allSatisfy(peer -> assertThat(lag(peer)).isEqualTo(10));
    }

    @AfterEach
    void stop() throws IOException {
        for (RaftServer.Division peer : peers.reversed()) {
            peer.getRaftServer().close();
        }
    }

    @Test
    void aSpareVoterGetsItsEntriesAtOnceForAReadAndOtherwiseAfterTheDelay() {
        appenders.announceCommit(
                spare.getFirst().getId().toString(), leader().getRaftLog().getLastCommittedIndex());
        await().atMost(LIMIT).until(() -> isCurrent(spare.getFirst()));
        assertThat(lag(spare.getLast())).isEqualTo(10);

        now.addAndGet(AppendPace.MAX_DELAY.toNanos());
        await().atMost(LIMIT).until(() -> isCurrent(spare.getLast()));
    }

    @Test
    void spareVotersGetTheirEntriesBeforeASnapshot() {
        appenders.suspendBatching();

        await().atMost(LIMIT).until(() -> spare.stream().allMatch(this::isCurrent));
    }

    @Test
    void spareVotersStepInBeforeTheDelayIfTheOthersFail() throws Exception {
        for (RaftServer.Division peer : needed) {
            peer.getRaftServer().close();
        }
        long delayEnd = now.get() + AppendPace.MAX_DELAY.toNanos();

        CompletableFuture<RaftClientReply> written = write();

        await().atMost(LIMIT).pollInterval(Duration.ofMillis(500)).until(() -> {
            now.updateAndGet(nanos -> Math.min(nanos + AppendPace.MAX_DELAY.toNanos() / 50, delayEnd - 1));
            return written.isDone();
        });
        assertThat(written.get().isSuccess()).isTrue();
    }

    private RaftServer.Division leader() {
        return peers.getLast();
    }

    private long lag(RaftServer.Division peer) {
        return leader().getRaftLog().getNextIndex() - peer.getRaftLog().getNextIndex();
    }

    private boolean isCurrent(RaftServer.Division peer) {
        return lag(peer) == 0;
    }

    private CompletableFuture<RaftClientReply> write() throws IOException {
        return leader().getRaftServer()
                .submitClientRequestAsync(RaftClientRequest.newBuilder()
                        .setClientId(ClientId.randomId())
                        .setServerId(leader().getId())
                        .setGroupId(group.getGroupId())
                        .setMessage(Message.valueOf("entry"))
                        .setType(RaftClientRequest.writeRequestType())
                        .build());
    }

    /** Only the peer that is to lead ever starts an election. */
    private RaftServer.Division start(RaftPeer peer, boolean leads) throws IOException {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new PromotionSafeGrpc());
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(root.resolve(peer.getId().toString()).toFile()));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(
                properties, NetUtils.createSocketAddr(peer.getAddress()).getPort());
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(200, SECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(400, SECONDS));
        if (leads) {
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, TimeDuration.ONE_SECOND);
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, TimeDuration.valueOf(2, SECONDS));
        }
        RaftServer server = RaftServer.newBuilder()
                .setServerId(peer.getId())
                .setGroup(group)
                .setProperties(properties)
                .setParameters(appenders.attachTo(new Parameters()))
                .setStateMachine(new BaseStateMachine())
                .build();
        server.start();
        return server.getDivision(group.getGroupId());
    }
}
