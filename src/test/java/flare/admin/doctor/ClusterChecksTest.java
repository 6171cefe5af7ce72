package flare.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import flare.background.repair.World;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.RaftChange;
import flare.metadata.RaftPeerView;
import flare.metadata.RaftPeers;
import flare.metadata.RaftStatus;
import flare.metadata.Session;
import flare.metadata.WorkerCursor;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.telemetry.SyncTimes;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterChecksTest {

    private static final long NOW = 1_000_000_000;

    private final Clock clock = Clock.fixed(Instant.ofEpochMilli(NOW), ZoneOffset.UTC);
    private final FakeMetadata metadata = new FakeMetadata();
    private final List<DataNodeReport.Node> nodes = new ArrayList<>();

    /** Fake metadata that serves the test's peers and nodes. */
    private final class FakeMetadata implements Metadata {

        private int copies = 3;
        private Set<NodeId> replaced = Set.of();
        private Optional<String> leader = Optional.of("a");
        private boolean readable = true;
        private final List<RaftPeerView> peers = new ArrayList<>();

        @Override
        public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
            throw new UnsupportedOperationException("the doctor changes nothing: " + command);
        }

        @Override
        @SuppressWarnings("unchecked") // the result type matches the query
        public <R> CompletionStage<R> read(Query<R> query) {
            if (!readable) {
                return CompletableFuture.failedStage(new IllegalStateException("no leader"));
            }
            if (query instanceof Query.GetWorker) {
                World world = new World(0, 1);
                world.blockingMetadata.submit(new Command.SaveCursor(
                        WorkerCursor.REPLACED_DISKS, WorkerCursor.ofNodes(replaced), world.metadata.term()));
                return world.metadata.read(query);
            }
            return (CompletionStage<R>) CompletableFuture.completedStage(
                    query instanceof Query.GetCluster
                            ? Optional.of(new ClusterState(
                                    new UUID(0, 7), 1, 2, new ClusterSettings(copies, 1 << 23, "round-robin")))
                            : nodes.stream()
                                    .map(node -> new Query.NodeUsage(node.info(), 0, 0, 0, false))
                                    .toList());
        }

        @Override
        public Session session() {
            throw new UnsupportedOperationException("the doctor reads no object");
        }

        @Override
        public RaftStatus status() {
            return new RaftStatus("a", leader, 3, OptionalLong.empty(), 9, 9, true, Set.of("a", "b", "c"), -1);
        }

        @Override
        public RaftPeers peers() {
            return new RaftPeers() {
                @Override
                public CompletionStage<List<RaftPeerView>> list() {
                    return CompletableFuture.completedStage(List.copyOf(peers));
                }

                @Override
                public CompletionStage<Void> change(RaftChange change) {
                    throw new UnsupportedOperationException("the doctor changes nothing");
                }
            };
        }
    }

    private void peer(String id, String role, boolean voter, long lag) {
        metadata.peers.add(new RaftPeerView(id, "127.0.0.1:8010", role, voter, 3, 9, 9, lag));
    }

    private void node(int id, String zone, NodeState state, Optional<String> unusable, DataNodeReport response) {
        nodes.add(new DataNodeReport.Node(
                info(id, zone, state),
                "",
                unusable,
                () -> CompletableFuture.completedStage(response),
                Optional.empty()));
    }

    private static NodeInfo info(int id, String zone, NodeState state) {
        return info(id, "127.0.0.1", zone, state);
    }

    private static NodeInfo info(int id, String host, String zone, NodeState state) {
        return new NodeInfo(
                new NodeId(id), new UUID(1, id), URI.create("http://" + host + ":" + (9000 + id)), zone, 1.0, 1, state);
    }

    private void healthy(int id, String zone) {
        node(id, zone, NodeState.ACTIVE, Optional.empty(), new DataNodeReport(NOW, "ok", 0));
    }

    private static List<Finding> look(Check check) throws Exception {
        return check.run().toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    private List<Finding> raft() throws Exception {
        return look(new RaftCheck(metadata, false, false, false));
    }

    private List<Finding> nodes() throws Exception {
        return look(new NodesCheck(metadata, () -> List.copyOf(nodes), 0, clock));
    }

    private static List<Finding> bad(List<Finding> findings) {
        return findings.stream()
                .filter(finding -> finding.severity() != Severity.OK)
                .toList();
    }

    private static Finding onlyBad(List<Finding> findings) {
        List<Finding> bad = bad(findings);
        assertThat(bad).hasSize(1);
        assertThat(bad.get(0).wayOut()).isNotNull();
        return bad.get(0);
    }

    private void threePeers() {
        peer("a", "leader", true, 0);
        peer("b", "follower", true, 4);
        peer("c", "follower", true, -1);
    }

    @Test
    void findsNothingWrongWithThreePeersThatKeepUp() throws Exception {
        threePeers();
        assertThat(bad(raft())).isEmpty();
    }

    @Test
    void reportsUnresponsivePeer() throws Exception {
        peer("a", "leader", true, 0);
        peer("b", "follower", true, 0);
        peer("c", "unreachable", true, -1);
        Finding finding = onlyBad(raft());
        assertThat(finding.severity()).isEqualTo(Severity.FAIL);
        assertThat(finding.subject()).isEqualTo("peer c at 127.0.0.1:8010");
        assertThat(finding.wayOut()).contains("flare raft add NEW --replace c");
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void neverAdvisesReplacingOrRemovingItsOwnPeer(boolean voter) throws Exception {
        peer("a", "unreachable", voter, -1);
        peer("b", "leader", true, 0);
        peer("c", "follower", true, 0);
        assertThat(bad(raft()))
                .filteredOn(finding -> finding.subject().startsWith("peer a"))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.value()).contains("this process is running");
                    assertThat(finding.wayOut()).contains("load").doesNotContain("flare raft");
                });
    }

    @Test
    void onlyWarnsOfUnresponsiveOrLaggingListener() throws Exception {
        threePeers();
        peer("d", "unreachable", false, -1);
        peer("e", "listener", false, 1_000_000);
        assertThat(bad(raft()))
                .extracting(Finding::severity, Finding::value)
                .containsExactly(
                        tuple(Severity.WARN, "does not respond (not a voter)"),
                        tuple(Severity.WARN, "listener, 1000000 entries behind"));
    }

    @Test
    void warnsOfOneVoterAndOfTwo() throws Exception {
        peer("a", "leader", true, 0);
        assertThat(onlyBad(raft()).value()).contains("the metadata has a single voter");
        metadata.copies = 1;
        assertThat(bad(raft())).isEmpty();
        peer("b", "follower", true, 0);
        assertThat(onlyBad(raft()).value()).isEqualTo("2 voters tolerate no more failures than 1 would");
    }

    @Test
    void advisesOnlyRecoveryWithoutAMajority() throws Exception {
        peer("a", "unreachable", true, -1);
        peer("a~00000001", "unreachable", true, -1);
        peer("a~00000002", "follower", true, -1);
        metadata.leader = Optional.empty();
        Finding finding = onlyBad(look(new RaftCheck(metadata, false, true, false)));
        assertThat(finding.value()).contains("no majority", "a~00000001").doesNotContain("a~00000002");
        assertThat(finding.wayOut()).contains("'flare metadata recover'").doesNotContain("flare raft");
    }

    @ParameterizedTest
    @CsvSource({"node3", "node3~00000001"})
    void advisesRetiringAMachineOfAListOfPeers(String id) throws Exception {
        peer("a", "leader", true, 0);
        peer("b", "follower", true, 0);
        peer(id, "unreachable", true, -1);
        assertThat(onlyBad(look(new RaftCheck(metadata, false, true, true))).wayOut())
                .contains("'flare machine retire node3'")
                .doesNotContain("flare raft remove");
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void advisesNoRemovalBeforeTheLeaderNoticesThatItHasNoMajority(boolean namedPeers) throws Exception {
        peer("a", "leader", true, 0);
        peer("b", "unreachable", true, -1);
        peer("c~00000001", "unreachable", true, -1);
        assertThat(bad(look(new RaftCheck(metadata, false, true, namedPeers))))
                .hasSize(2)
                .allSatisfy(finding -> assertThat(finding.wayOut()).doesNotContain("'flare "));
    }

    @Test
    void advisesNoOtherProcessesForASingleVoterWithListedDisks() throws Exception {
        peer("a", "leader", true, 0);
        assertThat(onlyBad(look(new RaftCheck(metadata, false, true, false))).wayOut())
                .contains("adds voters by itself")
                .doesNotContain("API processes with");
    }

    @Test
    void completesWithoutLeader() throws Exception {
        threePeers();
        metadata.leader = Optional.empty();
        metadata.readable = false;
        assertThat(onlyBad(raft()).subject()).isEqualTo("leader");
    }

    @Test
    void advisesNoManualChangesForLocalPeers() throws Exception {
        peer("a", "leader", true, 0);
        peer("a~00000001", "listener", false, 0);
        assertThat(onlyBad(look(new RaftCheck(metadata, true, false, false))).value())
                .contains("flare metadata recover");

        peer("a~00000002", "follower", true, 0);
        peer("a~00000003", "follower", true, 0);
        assertThat(bad(look(new RaftCheck(metadata, true, false, false)))).isEmpty();

        peer("b~00000004", RaftPeerView.UNREACHABLE, false, -1);
        assertThat(onlyBad(raft()).wayOut()).contains("'flare raft remove b'");
    }

    @Test
    void warnsIfEmptiedPeerWouldBootstrapAgain() throws Exception {
        peer("a", "leader", true, 0);
        metadata.copies = 1;
        assertThat(bad(look(new RaftCheck(metadata, true, false, false)))).isEmpty();
        peer("b", "follower", true, 0);
        peer("c", "follower", true, 0);
        assertThat(onlyBad(look(new RaftCheck(metadata, true, false, false))).value())
                .contains("flare.raft.peers lists no other peer");
    }

    @ParameterizedTest
    @CsvSource({"3, OK", "2, WARN", "1, FAIL"})
    void requiresAsManyUsableNodesAsCopies(int usable, Severity severity) throws Exception {
        for (int id = 1; id <= usable; id++) {
            healthy(id, "");
        }
        node(9, "", NodeState.DRAINING, Optional.of("it is draining"), new DataNodeReport(NOW, "ok", 0));
        node(10, "", NodeState.REMOVED, Optional.of("removed"), new DataNodeReport(NOW, "ok", 0));

        List<Finding> findings = nodes();

        assertThat(findings.get(0).severity()).isEqualTo(severity);
        assertThat(findings.get(0).value())
                .isEqualTo("3 copies wanted, " + usable + " of " + (usable + 1) + " nodes usable, in 1 zone");
        assertThat(bad(findings.subList(1, findings.size()))).isEmpty();
    }

    @Test
    void requiresAsManyZonesAsCopiesIfZonesAreUsed() throws Exception {
        healthy(1, "east");
        healthy(2, "east");
        healthy(3, "west");
        assertThat(onlyBad(nodes()).wayOut()).contains("Spread the nodes over 3 zones");
        healthy(4, "north");
        assertThat(bad(nodes())).isEmpty();
    }

    @Test
    void warnsOfMachinesWithSeveralNodesAndNoZones() throws Exception {
        healthyOn("10.0.0.1", 1, "");
        healthyOn("10.0.0.2", 2, "");
        healthyOn("10.0.0.3", 3, "");
        assertThat(bad(nodes())).isEmpty();
        healthyOn("10.0.0.3", 4, "");
        assertThat(onlyBad(nodes()).wayOut()).contains("all copies of a chunk").contains("flare node set");
        nodes.clear();
        for (int id = 1; id <= 6; id++) {
            healthyOn("10.0.0." + id % 3, id, "machine-" + id % 3);
        }
        assertThat(bad(nodes())).isEmpty();
    }

    private void healthyOn(String host, int id, String zone) {
        nodes.add(new DataNodeReport.Node(
                info(id, host, zone, NodeState.ACTIVE),
                "",
                Optional.empty(),
                () -> CompletableFuture.completedStage(new DataNodeReport(NOW, "ok", 0)),
                Optional.empty()));
    }

    @Test
    void reportsUnresponsiveAndLostNodes() throws Exception {
        metadata.copies = 1;
        healthy(1, "");
        nodes.add(new DataNodeReport.Node(
                info(2, "", NodeState.ACTIVE),
                "",
                Optional.of("no answer"),
                () -> CompletableFuture.failedStage(new IllegalStateException("connection refused")),
                Optional.of(() -> CompletableFuture.failedStage(new IllegalStateException("connection refused")))));
        nodes.add(new DataNodeReport.Node(
                info(3, "", NodeState.ACTIVE),
                "",
                Optional.of("unknown"),
                () -> {
                    throw new IllegalStateException("not connected");
                },
                Optional.empty()));
        node(4, "", NodeState.LOST, Optional.of("lost"), new DataNodeReport(NOW, "ok", 0));

        assertThat(bad(nodes()))
                .extracting(Finding::severity, Finding::value)
                .containsExactly(
                        tuple(Severity.FAIL, "does not respond: connection refused"),
                        tuple(Severity.FAIL, "does not respond: not connected"),
                        tuple(Severity.WARN, "lost"));
    }

    @Test
    void suggestsCheckingSecretIfNodeRejectsRequest() throws Exception {
        metadata.copies = 1;
        healthy(1, "");
        nodes.add(new DataNodeReport.Node(
                info(2, "", NodeState.ACTIVE),
                "",
                Optional.of("no answer"),
                () -> CompletableFuture.failedStage(new FlareException(Fault.ACCESS_DENIED, "401 TOKEN_REFUSED")),
                Optional.empty()));
        assertThat(onlyBad(nodes()).wayOut()).contains("flare.cluster-secret");
    }

    @ParameterizedTest
    @CsvSource({"failed, FAIL", "full, FAIL", "filling, WARN", "ok, OK"})
    void reportsDiskStateOfNode(String disk, Severity severity) throws Exception {
        metadata.copies = 1;
        healthy(1, "");
        node(2, "", NodeState.ACTIVE, Optional.empty(), new DataNodeReport(NOW, disk, 0));

        assertThat(nodes().get(3).severity()).isEqualTo(severity);
    }

    @Test
    void advisesNoManualPeerReplacementWithAListOfPeers() throws Exception {
        peer("a", "leader", true, 0);
        peer("b", "follower", true, 0);
        peer("c", "unreachable", true, -1);
        assertThat(onlyBad(look(new RaftCheck(metadata, false, true, true))).wayOut())
                .contains("reinstall", "'flare machine retire c'")
                .doesNotContain("--replace");
    }

    @Test
    void advisesNoRestartForAReplacedDisk() throws Exception {
        metadata.copies = 1;
        healthy(1, "");
        node(2, "", NodeState.LOST, Optional.of("lost"), new DataNodeReport(NOW, "ok", 0));
        assertThat(onlyBad(nodes()).wayOut()).contains("Restart");
        metadata.replaced = Set.of(new NodeId(2));
        assertThat(onlyBad(nodes()).wayOut()).contains("Keep the old disk").doesNotContain("Restart");
    }

    @Test
    void suggestsRemedyForFailedDisk() throws Exception {
        metadata.copies = 1;
        healthy(1, "");
        node(2, "", NodeState.ACTIVE, Optional.of("its disk failed"), new DataNodeReport(NOW, "failed", 0));
        assertThat(onlyBad(nodes()).wayOut())
                .contains(
                        "'flare node drain 2'; when it has no copies left, run 'flare node lost 2', then 'flare node remove 2'");
        nodes.remove(1);
        node(2, "", NodeState.DRAINING, Optional.of("its disk failed"), new DataNodeReport(NOW, "failed", 0));
        assertThat(onlyBad(nodes()).wayOut())
                .contains(
                        "restart the node",
                        "Its copies are being recreated on other nodes; when it has no copies left, run 'flare node lost 2'");
    }

    @ParameterizedTest
    @CsvSource({"0, OK", "-4999, OK", "5001, WARN", "-900001, FAIL"})
    void reportsClockSkewOfNode(long offsetMillis, Severity severity) throws Exception {
        metadata.copies = 1;
        node(1, "", NodeState.ACTIVE, Optional.empty(), new DataNodeReport(NOW + offsetMillis, "ok", 0));

        Finding finding = nodes().get(2);

        assertThat(finding.check()).isEqualTo("clock");
        assertThat(finding.severity()).isEqualTo(severity);
    }

    @ParameterizedTest
    @CsvSource({"ext4, 1, OK", "xfs, 25, OK", "xfs, 51, WARN", "ext4, 501, FAIL", "tmpfs, 0, WARN"})
    void reportsFsyncLatencyOfRemoteNode(String fileSystem, long millis, Severity severity) throws Exception {
        metadata.copies = 1;
        SyncTimes times = new SyncTimes(millis * 1_000_000, millis * 2_000_000, 50, fileSystem);
        nodes.add(new DataNodeReport.Node(
                info(1, "", NodeState.ACTIVE),
                "",
                Optional.empty(),
                () -> CompletableFuture.completedStage(new DataNodeReport(NOW, "ok", 0)),
                Optional.of(() -> CompletableFuture.completedStage(times))));

        Finding finding = nodes().get(3);

        assertThat(finding.check()).isEqualTo("fsync");
        assertThat(finding.subject()).isEqualTo("data node 1 at http://127.0.0.1:9001");
        assertThat(finding.severity()).isEqualTo(severity);
    }

    @Test
    void warnsIfRemoteNodeCannotMeasureFsync() throws Exception {
        metadata.copies = 1;
        nodes.add(new DataNodeReport.Node(
                info(1, "", NodeState.ACTIVE),
                "",
                Optional.empty(),
                () -> CompletableFuture.completedStage(new DataNodeReport(NOW, "ok", 0)),
                Optional.of(() -> CompletableFuture.failedStage(new IllegalStateException("no such route")))));

        assertThat(onlyBad(nodes()).value()).isEqualTo("not measured: no such route");
    }

    @Test
    void warnsOfQuarantinedCopies() throws Exception {
        metadata.copies = 1;
        node(1, "", NodeState.ACTIVE, Optional.empty(), new DataNodeReport(NOW, "ok", 3));
        assertThat(onlyBad(nodes()).value()).isEqualTo("3 corrupt copies are quarantined");
    }
}
