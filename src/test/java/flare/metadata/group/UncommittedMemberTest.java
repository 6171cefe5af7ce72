package flare.metadata.group;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import flare.metadata.peer.RaftCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A leader lists a new member as soon as the entry is in its own log, but the next leader may undo that entry. */
@Tag("slow")
class UncommittedMemberTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final List<String> FOUNDERS = List.of("a", "b", "c");

    @TempDir
    Path root;

    @Test
    void hasNotJoinedUntilTheChangeIsCommitted() throws Exception {
        Logger divisions = (Logger) LoggerFactory.getLogger(RaftServer.Division.class);
        try (RaftCluster cluster = new RaftCluster(root, FOUNDERS.size())) {
            cluster.startAll(FOUNDERS);
            await().atMost(LIMIT).until(() -> cluster.leader().isPresent());
            HeldFollowers held = new HeldFollowers(cluster.leader().orElseThrow());
            held.start();
            divisions.addAppender(held);
            divisions.setAdditive(false);
            divisions.setLevel(Level.INFO);
            try (GroupAdmin admin = admin(cluster)) {
                String id = cluster.join("d").status().peer();
                RaftPeer joining = RaftPeer.newBuilder()
                        .setId(id)
                        .setAddress("127.0.0.1:" + cluster.settings("d").port())
                        .build();
                assertThat(held.reached.await(60, SECONDS)).isTrue();
                assertThat(isMember(admin, joining)).isFalse();
                held.released.countDown();
                await().atMost(LIMIT).until(() -> isMember(admin, joining));
            } finally {
                held.released.countDown();
                divisions.detachAppender(held);
                divisions.setAdditive(true);
                divisions.setLevel(null);
            }
            assertThat(cluster.failures).isEmpty();
        }
    }

    /** A leader that hears from no follower for long steps down, and the call then fails. */
    private static boolean isMember(GroupAdmin admin, RaftPeer peer) {
        try {
            return new OwnMembership(admin.client(), LIMIT).joinAsListener(peer);
        } catch (IOException | RuntimeException e) {
            return false;
        }
    }

    private static GroupAdmin admin(RaftCluster cluster) throws IOException {
        List<RaftPeer> founders = cluster.settings("a").peers().stream()
                .map(peer -> peer.split("@", 2))
                .map(peer ->
                        RaftPeer.newBuilder().setId(peer[0]).setAddress(peer[1]).build())
                .toList();
        try (Stream<Path> groups = Files.list(cluster.directory("a").resolve("raft"))) {
            Path group = groups.filter(Files::isDirectory).findFirst().orElseThrow();
            return new GroupAdmin(
                    RaftGroupId.valueOf(UUID.fromString(
                            Objects.requireNonNull(group.getFileName()).toString())),
                    "a",
                    () -> ServerImplUtils.newRaftConfiguration(founders, List.of(), 0, List.of(), List.of()),
                    RaftTransport.plain());
        }
    }

    /** Blocks the followers. Ratis logs a new configuration under the server lock before it responds to the leader. */
    private static final class HeldFollowers extends UnsynchronizedAppenderBase<ILoggingEvent> {
        private final CountDownLatch reached = new CountDownLatch(FOUNDERS.size() - 1);
        private final CountDownLatch released = new CountDownLatch(1);
        private final String leader;

        private HeldFollowers(String leader) {
            this.leader = leader;
        }

        @Override
        protected void append(ILoggingEvent event) {
            String message = event.getFormattedMessage();
            boolean byFollower =
                    FOUNDERS.stream().anyMatch(founder -> !founder.equals(leader) && message.startsWith(founder + "@"));
            if (byFollower && message.contains("set configuration") && message.contains("d-")) {
                reached.countDown();
                try {
                    released.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }
}
