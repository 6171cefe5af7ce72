package flare.cli.local;

import flare.cli.common.CommandFailedException;
import flare.config.AdminSettings;
import flare.config.NodeSettings;
import flare.util.io.LockFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A cluster of processes on this machine. All state is kept in the cluster's directory, so that later commands can
 * manage the cluster. Only one command at a time may change it.
 */
@SuppressWarnings("try") // the lock is only held, never used
public final class LocalCluster {

    private static final Duration KILL_LIMIT = Duration.ofSeconds(20);
    private static final Duration OTHERS_LIMIT = Duration.ofSeconds(10);
    /** The time to wait for a node to exit after its own shutdown timeout has elapsed. */
    private static final Duration STOP_LIMIT = Duration.ofSeconds(60);

    private final ClusterDirectory directory;
    private final ClusterPlan plan;
    private final NodeProbe probe;

    private LocalCluster(ClusterDirectory directory, ClusterPlan plan) {
        this.directory = directory;
        this.plan = plan;
        this.probe = new NodeProbe(this::findToken);
    }

    /** On loopback, a node has a token only if it was given root credentials. */
    private Optional<String> findToken(LocalNode node) {
        return plan.network().separatesNodes()
                ? Optional.of(directory.readSecret(directory.adminToken()))
                : Optional.of(directory.data(node).resolve(AdminSettings.TOKEN_FILE))
                        .filter(Files::exists)
                        .map(directory::readSecret);
    }

    /** Chooses the plan of a new or resumed cluster. Throws if the request conflicts with the existing cluster. */
    public interface Planner {
        ClusterPlan plan(Optional<ClusterPlan> existing);
    }

    /** Receives progress while a command waits for nodes to become ready. */
    public interface Watcher {
        /**
         * Reports progress; called repeatedly.
         *
         * @param ready the number of nodes that are ready so far
         * @param next the name of the node that the command is currently waiting for
         */
        void onProgress(int ready, int awaited, String next);
    }

    /**
     * Creates or resumes the cluster in the directory and waits until all nodes are ready. Throws
     * {@link CommandFailedException} if the cluster cannot start or a node does not become ready. In the latter case,
     * the other nodes keep running.
     */
    public static LocalCluster up(Path root, Planner planner, Duration limit, Watcher watcher) {
        ClusterDirectory directory = new ClusterDirectory(root);
        try (LockFile lock = directory.lock()) {
            Optional<ClusterPlan> existing = directory.plan();
            ClusterPlan plan = planner.plan(existing);
            List<LocalNode> missing = plan.nodes().stream()
                    .filter(node ->
                            new NodeProcess(plan, directory, node).running().isEmpty())
                    .toList();
            if (missing.size() < plan.nodes().size()
                    && existing.filter(plan::equals).isEmpty()) {
                throw new CommandFailedException(
                        "Cannot change --set, --jvm or --heap while nodes are running. Stop them first with"
                                + " 'flare cluster down --dir " + directory.root() + "'.");
            }
            missing.forEach(node -> requireNotEmptied(directory, node));
            Namespaces namespaces = new Namespaces(plan);
            namespaces.requireAllowed();
            if (!plan.network().separatesNodes()) {
                PortCheck.requireFree(missing);
            }
            directory.write(plan);
            namespaces.create();
            LocalCluster cluster = new LocalCluster(directory, plan);
            List<LocalNode> running = plan.nodes().stream()
                    .filter(node -> !missing.contains(node))
                    .toList();
            cluster.startAndAwait(missing, running, limit, watcher);
            return cluster;
        } catch (IOException e) {
            throw ClusterDirectory.unusable(directory.root(), e);
        }
    }

    /** Opens an existing cluster, running or not. Throws {@link CommandFailedException} if there is none. */
    public static LocalCluster in(Path root) {
        ClusterDirectory directory = new ClusterDirectory(root);
        ClusterPlan plan = directory
                .plan()
                .orElseThrow(() -> new CommandFailedException("No cluster found in " + directory.root()
                        + ". Create one with 'flare cluster up --dir " + root + "', or choose another --dir."));
        return new LocalCluster(directory, plan);
    }

    /** Describes the cluster's credentials, or returns empty if it needs none. */
    public Optional<String> credentials() {
        return plan.network().separatesNodes()
                ? Optional.of("Access key " + ClusterDirectory.ROOT_ACCESS_KEY + ", secret key in "
                        + directory.rootSecret() + ", admin token in " + directory.adminToken())
                : Optional.empty();
    }

    public List<NodeReport> status() {
        return plan.nodes().stream().map(this::report).toList();
    }

    /** Sends SIGKILL to the nodes and waits until they have exited. */
    public void kill(List<String> names) {
        change(names, nodes -> {
            nodes.forEach(node -> requireRunning(node, true));
            for (LocalNode node : nodes) {
                if (!process(node).kill(KILL_LIMIT)) {
                    throw new CommandFailedException(node + " did not exit within " + KILL_LIMIT.toSeconds() + " s");
                }
            }
        });
    }

    public void start(List<String> names, Duration limit, Watcher watcher) {
        change(names, nodes -> {
            nodes.forEach(node -> requireRunning(node, false));
            nodes.forEach(node -> requireNotEmptied(directory, node));
            if (plan.network().separatesNodes()) {
                new Namespaces(plan).create();
            } else {
                PortCheck.requireFree(nodes);
            }
            startAndAwait(nodes, List.of(), limit, watcher);
            awaitOthers();
        });
    }

    /** Removes stopped nodes from the plan. Their data stays in the directory. */
    public void forget(List<String> names) {
        change(names, nodes -> {
            for (LocalNode node : nodes) {
                if (process(node).running().isPresent()) {
                    throw new CommandFailedException(
                            node + " is running. Remove it from the cluster first ('flare raft remove' or 'flare "
                                    + "node remove'), then stop it with 'flare cluster kill " + node + " --dir "
                                    + directory.root() + "'.");
                }
            }
            // Read the plan again, because another command may have changed it before the lock was taken.
            directory.write(directory.plan().orElse(plan).without(nodes));
        });
    }

    /**
     * Stops all nodes and returns how many were stopped. API nodes stop first, because their last requests need the
     * data nodes.
     */
    public int down() {
        try (LockFile lock = directory.lock()) {
            int stopped = 0;
            for (boolean api : new boolean[] {true, false}) {
                List<LocalNode> running = plan.nodes().stream()
                        .filter(node ->
                                node.isApi() == api && process(node).running().isPresent())
                        .toList();
                running.forEach(node -> process(node).requestStop());
                if (running.isEmpty()) {
                    continue;
                }
                Duration limit = NodeSettings.shutdownLimit(plan.settings()).plus(STOP_LIMIT);
                for (LocalNode node : running) {
                    if (!process(node).awaitExit(limit)) {
                        throw notStopped(node, limit);
                    }
                }
                stopped += running.size();
            }
            new Namespaces(plan).remove();
            return stopped;
        } catch (IOException e) {
            throw ClusterDirectory.unusable(directory.root(), e);
        }
    }

    private void change(List<String> names, Consumer<List<LocalNode>> change) {
        List<LocalNode> nodes = names.stream().distinct().map(plan::node).toList();
        try (LockFile lock = directory.lock()) {
            change.accept(nodes);
        } catch (IOException e) {
            throw ClusterDirectory.unusable(directory.root(), e);
        }
    }

    private void requireRunning(LocalNode node, boolean running) {
        if (process(node).running().isPresent() != running) {
            throw new CommandFailedException(node + (running ? " is not running" : " is already running"));
        }
    }

    /** @param running nodes that are already running and must also become ready */
    private void startAndAwait(List<LocalNode> nodes, List<LocalNode> running, Duration limit, Watcher watcher) {
        Map<LocalNode, Long> logOffsets = new LinkedHashMap<>();
        running.forEach(node -> logOffsets.put(node, 0L));
        for (LocalNode node : nodes) {
            logOffsets.put(node, directory.logLength(node));
            process(node).start();
        }
        long deadline = System.nanoTime() + limit.toNanos();
        int ready = 0;
        for (LocalNode node : logOffsets.keySet()) {
            int before = ready++;
            awaitReady(
                    node,
                    logOffsets,
                    deadline,
                    limit,
                    () -> watcher.onProgress(before, logOffsets.size(), node.name()));
        }
    }

    /** Waits briefly for the other running nodes to become ready. They may depend on nodes that are still down. */
    private void awaitOthers() {
        long deadline = System.nanoTime() + OTHERS_LIMIT.toNanos();
        while (System.nanoTime() < deadline
                && plan.nodes().stream()
                        .anyMatch(node -> process(node).running().isPresent()
                                && probe.notReadyReason(node).isPresent())) {
            NodeProcess.pause();
        }
    }

    /** Waits until the node is ready. Fails if any of the starting nodes exits, as this node may depend on it. */
    private void awaitReady(
            LocalNode node, Map<LocalNode, Long> logOffsets, long deadline, Duration limit, Runnable waiting) {
        Optional<String> reason = probe.notReadyReason(node);
        while (reason.isPresent()) {
            logOffsets.forEach((awaited, logOffset) -> {
                if (process(awaited).running().isEmpty()) {
                    throw notReady(awaited, logOffset, "exited before all nodes were ready");
                }
            });
            if (System.nanoTime() > deadline) {
                throw notReady(
                        node,
                        logOffsets.getOrDefault(node, 0L),
                        "is not ready after " + limit.toSeconds() + " s: " + reason.get());
            }
            waiting.run();
            NodeProcess.pause();
            reason = probe.notReadyReason(node);
        }
        directory.markReady(node);
    }

    /**
     * Refuses to start a voter that has lost its metadata, because it could help elect a leader that lacks acknowledged
     * writes. The voter performs a similar check itself, but that check relies on the other peers, which may still be
     * starting.
     */
    private static void requireNotEmptied(ClusterDirectory directory, LocalNode node) {
        if (node.role() == LocalNode.Role.PEER
                && Files.exists(directory.ready(node))
                && !Files.exists(directory.identity(node))) {
            throw new CommandFailedException(
                    node + " has run before but has lost its metadata: " + directory.identity(node)
                            + " is missing. The node cannot vote safely with an empty directory. Restore the "
                            + "directory, or continue without the node by running 'flare cluster forget " + node
                            + " --dir " + directory.root() + "', 'flare cluster up --dir " + directory.root()
                            + "', then 'flare raft remove " + node + " --even'");
        }
    }

    private CommandFailedException notStopped(LocalNode node, Duration limit) {
        String place = " --dir " + directory.root();
        return new CommandFailedException(node + " did not stop within " + limit.toSeconds() + " s"
                + (node.isApi() ? ", and the data nodes are still running" : "") + ". Check its log, "
                + directory.log(node) + ". Kill it with 'flare cluster kill " + node + place
                + "', then stop the others with 'flare cluster down" + place + "'.");
    }

    private CommandFailedException notReady(LocalNode node, long logOffset, String what) {
        return new CommandFailedException(node + " " + what
                + ". The other nodes were not stopped. If this node was removed from the cluster, exclude it with "
                + "'flare cluster forget " + node + " --dir " + directory.root() + "'. Its log, " + directory.log(node)
                + ", ends with:\n"
                + directory.logTail(node, logOffset).indent(4).stripTrailing());
    }

    private NodeReport report(LocalNode node) {
        Optional<ProcessHandle> process = process(node).running();
        Optional<String> reason = process.isPresent() ? probe.notReadyReason(node) : Optional.empty();
        String state = process.isEmpty() ? "stopped" : reason.isPresent() ? "not ready" : "ready";
        return new NodeReport(
                node.name(),
                node.role().name().toLowerCase(Locale.ROOT),
                state,
                process.map(ProcessHandle::pid).orElse(null),
                plan.address(node).toString(),
                node.admin().toString(),
                process.isPresent() && probe.isLeader(node),
                directory.log(node).toString(),
                reason.orElse(null));
    }

    private NodeProcess process(LocalNode node) {
        return new NodeProcess(plan, directory, node);
    }
}
