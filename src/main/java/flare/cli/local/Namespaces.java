package flare.cli.local;

import flare.cli.common.CommandFailedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives each node its own network namespace and address on a shared bridge, so that nodes can be isolated:
 *
 * <pre>
 * host ── fl{tag}br (prefix.1) ──┬── fl{tag}a1 ══ eth0 in flare-{tag}-api-1 (prefix.11)
 *                                └── fl{tag}d1 ══ eth0 in flare-{tag}-data-1 (prefix.111)
 * </pre>
 *
 * All names include the cluster's tag to avoid touching unrelated devices. For a loopback cluster this is a no-op.
 */
final class Namespaces {

    private static final Path NAMED = Path.of("/var/run/netns");
    private static final Path INTERFACES = Path.of("/sys/class/net");

    private final ClusterPlan plan;
    private final Network network;

    Namespaces(ClusterPlan plan) {
        this.plan = plan;
        this.network = plan.network();
    }

    /** Throws {@link CommandFailedException} if network namespaces cannot be created on this host. */
    void requireAllowed() {
        if (!network.separatesNodes()) {
            return;
        }
        if (!"root".equals(System.getProperty("user.name"))) {
            throw new CommandFailedException("--netns requires root privileges to create network namespaces");
        }
        try {
            run(List.of("ip", "netns", "list"));
        } catch (CommandFailedException e) {
            throw new CommandFailedException(
                    "--netns requires the ip command (iproute2) and a kernel with network namespaces: "
                            + e.getMessage());
        }
    }

    /**
     * Creates the missing devices and namespaces. If this fails halfway, 'flare cluster down' removes the ones that
     * exist, and 'flare cluster up' reuses them.
     */
    void create() {
        if (!network.separatesNodes()) {
            return;
        }
        if (!exists(network.bridge())) {
            ip("link", "add", network.bridge(), "type", "bridge");
        }
        ip("addr", "replace", network.gateway() + "/24", "dev", network.bridge());
        ip("link", "set", network.bridge(), "up");
        plan.nodes().stream()
                .filter(node -> !Files.exists(NAMED.resolve(network.namespace(node))) || !exists(network.veth(node)))
                .forEach(this::connect);
    }

    private void connect(LocalNode node) {
        String namespace = network.namespace(node);
        if (!Files.exists(NAMED.resolve(namespace))) {
            ip("netns", "add", namespace);
        }
        ip("link", "add", network.veth(node), "type", "veth", "peer", "name", "eth0", "netns", namespace);
        ip("link", "set", network.veth(node), "master", network.bridge(), "up");
        ip("-n", namespace, "addr", "add", node.host() + "/24", "dev", "eth0");
        ip("-n", namespace, "link", "set", "lo", "up");
        ip("-n", namespace, "link", "set", "eth0", "up");
    }

    void remove() {
        if (!network.separatesNodes()) {
            return;
        }
        for (LocalNode node : plan.planned()) {
            if (exists(network.veth(node))) {
                ip("link", "del", network.veth(node));
            }
            if (Files.exists(NAMED.resolve(network.namespace(node)))) {
                ip("netns", "del", network.namespace(node));
            }
        }
        if (exists(network.bridge())) {
            ip("link", "del", network.bridge());
        }
    }

    private static boolean exists(String device) {
        return Files.exists(INTERFACES.resolve(device));
    }

    private static void ip(String... words) {
        List<String> command = new ArrayList<>();
        command.add("ip");
        command.addAll(List.of(words));
        run(command);
    }

    private static void run(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            if (process.waitFor() != 0) {
                throw new CommandFailedException("'" + String.join(" ", command) + "' failed: " + output);
            }
        } catch (IOException e) {
            throw new CommandFailedException("'" + String.join(" ", command) + "' failed: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailedException("Interrupted", e);
        }
    }
}
