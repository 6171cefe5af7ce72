package flare.cli.local;

import flare.cli.common.CommandFailedException;
import flare.cli.local.LocalNode.Role;
import flare.model.text.Plurals;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The definition of a local cluster. It is stored in the cluster's directory so that the cluster can be resumed.
 *
 * @param peers the number of Raft voters, which must be odd; the remaining API nodes are listeners
 * @param port the S3 port of the first API node; see {@link #planned} for the other ports
 * @param heapMebibytes the heap size of each process
 * @param settings passed to every process
 * @param jvmOptions passed to every process after the default options
 * @param network the nodes' network namespaces, or {@link Network#LOOPBACK}
 * @param tls true if the nodes connect to each other over TLS
 * @param forgotten the names of removed nodes; the remaining nodes keep their names and ports
 */
public record ClusterPlan(
        int api,
        int data,
        int peers,
        int copies,
        int port,
        int heapMebibytes,
        Map<String, String> settings,
        List<String> jvmOptions,
        Network network,
        boolean tls,
        Set<String> forgotten) {

    /** The maximum number of nodes per role, which is also the size of each block of ports. */
    public static final int MAX_NODES = 100;

    private static final int MAX_PEERS = 7;
    private static final int BLOCK = MAX_NODES;
    private static final int BLOCKS = 5;
    private static final int MAX_PORT = 65_535;
    private static final int MIN_HEAP_MEBIBYTES = 128;
    private static final String KEY = "flare(\\.[a-z0-9-]+)+";

    /** Settings that are derived from the plan and cannot be overridden. */
    private static final Set<String> PLANNED = Set.of(
            "flare.roles",
            "flare.data-dir",
            "flare.disks",
            "flare.bind",
            "flare.data-nodes",
            "flare.cluster-secret",
            "flare.cluster-secret-file",
            "flare.copies",
            "flare.http.port",
            "flare.admin.port",
            "flare.admin.token",
            "flare.raft.port",
            "flare.raft.peer",
            "flare.raft.peers",
            "flare.raft.join",
            "flare.nodes-tls.ca",
            "flare.nodes-tls.certificate",
            "flare.nodes-tls.key",
            "flare.data.port",
            "flare.data.nodes",
            "flare.data.dirs");

    public ClusterPlan {
        between("--api", api, 1, MAX_NODES);
        between("--data", data, 1, MAX_NODES);
        between("--peers", peers, 1, Math.min(api, MAX_PEERS));
        if (peers % 2 == 0) {
            throw new CommandFailedException("--peers " + peers + " is not allowed: expected an odd number, because "
                    + peers + " voters tolerate only as many failures as " + Plurals.count(peers - 1, "voter"));
        }
        between("--copies", copies, 1, data);
        between("--port", port, 1, MAX_PORT - BLOCKS * BLOCK + 1);
        between("--heap", heapMebibytes, MIN_HEAP_MEBIBYTES, Integer.MAX_VALUE);
        settings = Map.copyOf(settings);
        settings.keySet().forEach(ClusterPlan::checkKey);
        jvmOptions = List.copyOf(jvmOptions);
        forgotten = forgotten == null ? Set.of() : Set.copyOf(forgotten); // absent in older plans
    }

    public ClusterPlan with(int heapMebibytes, Map<String, String> settings, List<String> jvmOptions) {
        return new ClusterPlan(
                api, data, peers, copies, port, heapMebibytes, settings, jvmOptions, network, tls, forgotten);
    }

    /** Returns the plan without the given nodes. Throws if no API node or no data node would remain. */
    ClusterPlan without(List<LocalNode> leaving) {
        Set<String> names = new TreeSet<>(forgotten);
        leaving.forEach(node -> names.add(node.name()));
        ClusterPlan rest = new ClusterPlan(
                api, data, peers, copies, port, heapMebibytes, settings, jvmOptions, network, tls, names);
        for (boolean isApi : new boolean[] {true, false}) {
            if (rest.nodes().stream().noneMatch(node -> node.isApi() == isApi)) {
                throw new CommandFailedException(
                        "Cannot forget these nodes: no " + (isApi ? "API" : "data") + " node would be left");
            }
        }
        return rest;
    }

    /** Returns the URL of the node's S3 endpoint or data port. */
    URI address(LocalNode node) {
        String scheme = tls && !node.isApi() ? "https" : "http";
        return URI.create(scheme + "://" + node.host() + ":" + node.port());
    }

    public static int defaultPeers(int api) {
        return api < 3 ? 1 : 3;
    }

    public List<LocalNode> nodes() {
        return planned().stream()
                .filter(node -> !forgotten.contains(node.name()))
                .toList();
    }

    /**
     * Returns all nodes, including those dropped by {@code flare cluster forget}. S3 ports start at {@code port}. The
     * other ports start at these offsets: API node admin ports +100, Raft ports +200, data ports +300, data node admin
     * ports +400.
     */
    List<LocalNode> planned() {
        List<LocalNode> nodes = new ArrayList<>();
        for (int i = 0; i < data; i++) {
            nodes.add(new LocalNode(
                    "data-" + (i + 1),
                    Role.DATA,
                    network.host(MAX_NODES + i),
                    port + 3 * BLOCK + i,
                    port + 4 * BLOCK + i,
                    0));
        }
        for (int i = 0; i < api; i++) {
            nodes.add(new LocalNode(
                    "api-" + (i + 1),
                    i < peers ? Role.PEER : Role.LISTENER,
                    network.host(i),
                    port + i,
                    port + BLOCK + i,
                    port + 2 * BLOCK + i));
        }
        return nodes;
    }

    LocalNode node(String name) {
        return nodes().stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandFailedException(
                        forgotten.contains(name)
                                ? name + " was dropped from this cluster by 'flare cluster forget'"
                                : "Unknown node " + name + ": this cluster has api-1 to api-" + api
                                        + " and data-1 to data-" + data));
    }

    private static void between(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw new CommandFailedException(option + " " + value + " is not allowed: expected " + min + " to " + max);
        }
    }

    private static void checkKey(String key) {
        if (!key.matches(KEY)) {
            throw new CommandFailedException("--set " + key
                    + " is not allowed: expected a setting such as flare.chunk-size (see docs/settings.md)");
        }
        if (PLANNED.contains(key.replaceAll("\\.[0-9]+$", ""))) {
            throw new CommandFailedException(
                    "--set " + key + " is not allowed: 'flare cluster up' sets it from its own options");
        }
    }
}
