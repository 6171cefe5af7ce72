package flare.node;

import flare.admin.PeerCalls;
import flare.background.repair.JoinReport;
import flare.config.Settings;
import flare.http.token.ClusterSecret;
import flare.http.token.NodeToken;
import flare.model.FlareException;
import flare.node.disks.DiskState;
import flare.node.process.ShutdownStack;
import flare.util.Futures;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces the disks of a data-only machine to the machines in {@code flare.peers}, for as long as it runs. The disks
 * serve requests regardless of the result, because the cluster knows its members from the metadata. Thread-safe.
 */
final class ClusterJoin {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);

    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The pause once nothing is left to register. Each call adds a line to the audit log of the other machine. */
    static final Duration SETTLED_PAUSE = Duration.ofMinutes(1);

    static final Duration RETRY_PAUSE = Duration.ofSeconds(3);

    private final List<String> peers;
    private final Supplier<Map<UUID, URI>> disks;
    private final BiFunction<String, Map<UUID, URI>, CompletionStage<JoinReport>> call;
    private final LongSupplier nanoTime;

    /** The reason for each machine that has failed since the last response. */
    private final Map<String, String> failures = new TreeMap<>();

    private Map<UUID, URI> announced = Map.of();
    private Set<UUID> removed = Set.of();
    private Optional<String> problem = Optional.of("this machine is contacting its cluster");
    private int peerIndex;
    private boolean calling;
    private long dueNanos;

    /** @param call announces the disks to one machine */
    ClusterJoin(
            List<String> peers,
            Supplier<Map<UUID, URI>> disks,
            BiFunction<String, Map<UUID, URI>, CompletionStage<JoinReport>> call,
            LongSupplier nanoTime) {
        this.peers = peers;
        this.disks = disks;
        this.call = call;
        this.nanoTime = nanoTime;
        this.dueNanos = nanoTime.getAsLong();
    }

    static ClusterJoin start(Settings settings, ClusterSecret secret, DataRole data, ShutdownStack shutdown) {
        PeerCalls calls = new PeerCalls(secret, () -> PeerCalls.UNKNOWN, "");
        String own = settings.node().advertise().orElseThrow();
        ClusterJoin join = new ClusterJoin(
                settings.node().peers(),
                () -> findDisks(data, own),
                (peer, nodes) -> Futures.withTimeout(
                                calls.call(
                                        URI.create("http://" + peer + ":"
                                                + settings.admin().port()),
                                        PeerCalls.UNKNOWN,
                                        "POST",
                                        target(own, nodes),
                                        TIMEOUT),
                                TIMEOUT)
                        .thenApply(body -> PeerCalls.parse(body, JoinReport.class, "the result of a join")),
                System::nanoTime);
        shutdown.repeat("announcement of the disks", Duration.ZERO, TICK, join::tick);
        return join;
    }

    private static Map<UUID, URI> findDisks(DataRole data, String host) {
        List<DiskState> states = data.listedDisks();
        List<URI> urls = data.urlsAt(host);
        Map<UUID, URI> found = new LinkedHashMap<>();
        for (int index = 0; index < states.size(); index++) {
            URI url = urls.get(index);
            DiskState state = states.get(index);
            state.online()
                    .or(state::readOnly)
                    .ifPresent(disk -> found.put(disk.store().uuid(), url));
        }
        return found;
    }

    private static String target(String host, Map<UUID, URI> nodes) {
        return nodes.entrySet().stream()
                .map(node -> "&node=" + node.getKey() + ":" + node.getValue().getPort())
                .collect(Collectors.joining("", PeerCalls.JOIN_PATH + "?host=" + host, ""));
    }

    /** Calls one machine if the disks have changed, or the pause is over. */
    synchronized void tick() {
        Map<UUID, URI> current = disks.get();
        if (calling || (current.equals(announced) && nanoTime.getAsLong() - dueNanos < 0)) {
            return;
        }
        calling = true;
        announced = current;
        String peer = peers.get(peerIndex);
        var _ = Futures.attempt(() -> call.apply(peer, current)).whenComplete((report, failure) -> {
            if (failure == null) {
                accept(report);
            } else {
                fail(peer, failure);
            }
        });
    }

    private synchronized void accept(JoinReport report) {
        failures.clear();
        removed = Set.copyOf(report.removed());
        if (!report.problems().isEmpty()) {
            finish(Optional.of(String.join("; ", report.problems())), RETRY_PAUSE);
        } else if (!removed.isEmpty() && removed.containsAll(announced.keySet())) {
            finish(
                    Optional.of("this machine was retired, and its disks are not used. Stop its server, or empty its"
                            + " disks and its data directory to add it again"),
                    SETTLED_PAUSE);
        } else {
            finish(Optional.empty(), SETTLED_PAUSE);
        }
    }

    private synchronized void fail(String peer, Throwable failure) {
        failures.put(peer, explain(failure));
        peerIndex = (peerIndex + 1) % peers.size();
        if (failures.size() < peers.size()) {
            finish(problem, Duration.ZERO);
            return;
        }
        Map<String, String> peersByReason = failures.keySet().stream()
                .collect(Collectors.groupingBy(failures::get, TreeMap::new, Collectors.joining(", ")));
        String reasons = peersByReason.entrySet().stream()
                .map(entry -> entry.getValue() + ": " + entry.getKey())
                .collect(Collectors.joining("; "));
        finish(Optional.of("no machine in flare.peers accepts this one, which keeps trying. " + reasons), RETRY_PAUSE);
    }

    private static String explain(Throwable failure) {
        if (!(FlareException.unwrap(failure) instanceof PeerCalls.RejectedException rejected)) {
            return "no response on the admin port. Start the server, or check its name and the firewall";
        } else if (rejected.mentions(NodeToken.BAD_SIGNATURE)) {
            return "the cluster secret is different. Use the same cluster.env or FLARE_CLUSTER_SECRET on all machines";
        } else if (rejected.mentions(PeerCalls.NOT_AUTHORIZED)) {
            return "the version of Flare is too old for data-only machines. Upgrade it";
        }
        return "the server is starting, or cannot read its metadata. Run 'flare status' there";
    }

    private void finish(Optional<String> found, Duration pause) {
        if (!found.equals(problem)) {
            found.ifPresentOrElse(
                    reason -> LOG.warn("Not ready: {}.", reason),
                    () -> LOG.info("This machine is a member of the cluster, and only stores data"));
        }
        problem = found;
        dueNanos = nanoTime.getAsLong() + pause.toNanos();
        calling = false;
    }

    /** Returns the reason why the disks may not be in use. */
    synchronized Optional<String> problem() {
        return problem;
    }

    synchronized Set<UUID> removedNodes() {
        return removed;
    }
}
