package flare.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.files.SegmentBytes;
import flare.testing.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.NetUtils;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CatchUpAppenderTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int COMMON_ENTRIES = 3;
    private static final int TAIL_ENTRIES = 100;
    private static final int BACKLOG_ENTRIES = 1_000;
    private static final long LAST_TERM = 3;

    private final RaftPeer current = peer("current");
    private final RaftPeer behind = peer("behind");
    private final RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), current, behind);

    private long matchIndex = RaftLog.INVALID_LOG_INDEX;
    private long nextIndex;

    @TempDir
    Path root;

    @Test
    void replacesTheUncommittedEntriesOfAFormerLeader() throws IOException {
        try (RaftServer leader = start(current, LAST_TERM, BACKLOG_ENTRIES);
                RaftServer follower = start(behind, LAST_TERM - 1, TAIL_ENTRIES)) {
            RaftLog log = follower.getDivision(group.getGroupId()).getRaftLog();

            await().atMost(LIMIT).until(log::getLastCommittedIndex, index -> index >= COMMON_ENTRIES + BACKLOG_ENTRIES);

            assertThat(log.get(COMMON_ENTRIES))
                    .isEqualTo(
                            leader.getDivision(group.getGroupId()).getRaftLog().get(COMMON_ENTRIES));
        }
    }

    @Test
    void announcesACommitOnceTheFollowerHasTheEntry() throws IOException {
        try (RaftServer server = start(current, LAST_TERM, 1)) {
            CatchUpAppender appender = new CatchUpAppender(
                    server.getDivision(group.getGroupId()),
                    fakeLeader(),
                    emptyFollower(() -> {}),
                    new LogAppenders(System::nanoTime));

            appender.announceCommit(2);

            for (matchIndex = 1; matchIndex <= 2; matchIndex++) {
                assertThat(appender.shouldSendAppendEntries()).isTrue();
                assertThat(appender.getHeartbeatWaitTimeMs() == 0)
                        .as("a heartbeat is due")
                        .isEqualTo(matchIndex == 2);
            }
        }
    }

    @Test
    void waitsForTheNextHeartbeatIfItHasNoStreamAndNoEntries() throws IOException {
        try (RaftServer server = start(current, LAST_TERM, 1)) {
            CatchUpAppender appender = new CatchUpAppender(
                    server.getDivision(group.getGroupId()),
                    fakeLeader(),
                    emptyFollower(() -> {}),
                    new LogAppenders(System::nanoTime));

            nextIndex = COMMON_ENTRIES + 1;

            assertThat(appender.getWaitTimeMs()).isPositive();
            assertThat(appender.shouldSendAppendEntries()).isFalse();
            appender.triggerHeartbeat();
            assertThat(appender.shouldSendAppendEntries()).isTrue();
        }
    }

    @Test
    void sendsTheCollectedEntriesIfAReadTriggersAHeartbeat() throws IOException {
        try (RaftServer server = start(current, LAST_TERM, BACKLOG_ENTRIES)) {
            AtomicReference<Runnable> onHeartbeatCheck = new AtomicReference<>(() -> {});
            LogAppender appender = server.getFactory()
                    .newLogAppender(
                            server.getDivision(group.getGroupId()),
                            fakeLeader(),
                            emptyFollower(() -> Objects.requireNonNull(onHeartbeatCheck.get())
                                    .run()));
            // Ratis checks before each entry whether a heartbeat is due.
            AtomicInteger checks = new AtomicInteger();
            onHeartbeatCheck.set(() -> {
                if (checks.incrementAndGet() == 10) {
                    appender.triggerHeartbeat();
                }
            });

            assertThat(appender.newAppendEntriesRequest(1, false).getEntriesCount())
                    .isBetween(1, 10);
            assertThat(appender.newAppendEntriesRequest(2, false).getEntriesCount())
                    .as("entries if the heartbeat is due beforehand")
                    .isZero();
        }
    }

    private static RaftPeer peer(String id) {
        return RaftPeer.newBuilder()
                .setId(id)
                .setAddress("127.0.0.1:" + FreePorts.one())
                .build();
    }

    /** Starts a peer whose log has the common entries, followed by its own entries of the given term. */
    private RaftServer start(RaftPeer peer, long term, int entries) throws IOException {
        Path storage = root.resolve(peer.getId().toString());
        writeLog(storage.resolve(group.getGroupId().getUuid() + "/current"), term, entries);
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new PromotionSafeGrpc());
        RaftServerConfigKeys.setStorageDir(properties, List.of(storage.toFile()));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(
                properties, NetUtils.createSocketAddr(peer.getAddress()).getPort());
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        // After a long outage, the backlog fills many requests, and the retry policy is exhausted and adds no backoff.
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.ONE_KB);
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "1ms,1");
        RaftServer server = RaftServer.newBuilder()
                .setServerId(peer.getId())
                .setGroup(group)
                .setProperties(properties)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachine(new BaseStateMachine())
                .build();
        server.start();
        return server;
    }

    private static void writeLog(Path directory, long term, int entries) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("raft-meta"), "term=" + LAST_TERM + "\nvotedFor=\n");
        try (OutputStream segment = Files.newOutputStream(directory.resolve("log_inprogress_0"))) {
            segment.write(SegmentBytes.HEADER);
            for (int index = 0; index < COMMON_ENTRIES + entries; index++) {
                segment.write(SegmentBytes.entry(LogEntryProto.newBuilder()
                        .setTerm(index < COMMON_ENTRIES ? 1 : term)
                        .setIndex(index)
                        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                                .setClientId(ClientId.randomId().toByteString()))
                        .build()));
            }
        }
    }

    /** Returns a leader that supports only {@link LeaderState#newAppendEntriesRequestProto}. */
    private static LeaderState fakeLeader() {
        return fake(LeaderState.class, (self, method, arguments) -> {
            if (method.getName().equals("hashCode")) {
                return 0;
            }
            AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder();
            ((List<?>) arguments[1]).forEach(entry -> request.addEntries((LogEntryProto) entry));
            return request.build();
        });
    }

    private FollowerInfo emptyFollower(Runnable onHeartbeatCheck) {
        return fake(FollowerInfo.class, (self, method, arguments) -> switch (method.getName()) {
            case "getId" -> behind.getId();
            case "getName" -> behind.toString();
            case "getNextIndex" -> nextIndex;
            case "getSnapshotIndex" -> 0L;
            case "getMatchIndex" -> matchIndex;
            case "getCommitIndex" -> RaftLog.INVALID_LOG_INDEX;
            case "getLastHeartbeatSendTime", "getLastRpcSendTime" -> Timestamp.currentTime();
            case "getLastRpcResponseTime" -> {
                onHeartbeatCheck.run();
                // A time in the future keeps a pause of the JVM from making a regular heartbeat due.
                yield Timestamp.currentTime().addTimeMs(LIMIT.toMillis());
            }
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
