package flare.cli.local;

import flare.cli.common.CommandFailedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** Checks that the ports of all nodes are free before the first node starts. */
final class PortCheck {

    private PortCheck() {}

    static void requireFree(List<LocalNode> nodes) {
        List<String> taken = new ArrayList<>();
        for (LocalNode node : nodes) {
            node.ports().forEach((port, purpose) -> {
                if (!isFree(node.host(), port)) {
                    taken.add(port + " (" + purpose + " of " + node.name() + ")");
                }
            });
        }
        if (!taken.isEmpty()) {
            throw new CommandFailedException("Nothing was started: " + (taken.size() == 1 ? "port " : "ports ")
                    + String.join(", ", taken) + (taken.size() == 1 ? " is" : " are")
                    + " in use by other programs. Stop them, or create a cluster in another directory with a "
                    + "different --port.");
        }
    }

    /** Tests the port by binding it with SO_REUSEADDR, so that connections in TIME_WAIT are ignored. */
    private static boolean isFree(String host, int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getByName(host), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
