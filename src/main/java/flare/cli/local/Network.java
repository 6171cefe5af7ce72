package flare.cli.local;

import flare.util.Hashes;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * The network of a local cluster: either loopback, or one namespace and address per node.
 *
 * @param tag part of the names of the cluster's devices and namespaces; empty on loopback
 * @param prefix the first three octets of the nodes' addresses, such as {@code 10.211.7}; empty on loopback
 */
public record Network(String tag, String prefix) {

    private static final Pattern TAG = Pattern.compile("[0-9a-f]{0,6}");
    private static final Pattern PREFIX = Pattern.compile("(10\\.[0-9]{1,3}\\.[0-9]{1,3})?");

    /** The last octet of the first node's address. Lower values are reserved for the network and the bridge. */
    private static final int FIRST_HOST = 11;

    /** All nodes share the loopback address. */
    public static final Network LOOPBACK = new Network("", "");

    public Network {
        if (!TAG.matcher(tag).matches() || !PREFIX.matcher(prefix).matches() || tag.isEmpty() != prefix.isEmpty()) {
            throw new IllegalArgumentException("Invalid network: tag " + tag + ", prefix " + prefix);
        }
    }

    /** Derives names and addresses from the cluster's directory, so that two clusters do not collide. */
    public static Network separate(Path directory) {
        int hash = Hashes.crc32c(directory.toAbsolutePath().normalize().toString());
        return new Network(String.format("%06x", hash & 0xffffff), "10." + (hash >>> 24) + "." + (hash >>> 16 & 0xff));
    }

    public boolean separatesNodes() {
        return !tag.isEmpty();
    }

    String host(int number) {
        return separatesNodes() ? prefix + "." + (FIRST_HOST + number) : "127.0.0.1";
    }

    /** Returns the host's address on the bridge. */
    String gateway() {
        return prefix + ".1";
    }

    String bridge() {
        return "fl" + tag + "br";
    }

    String namespace(LocalNode node) {
        return "flare-" + tag + "-" + node.name();
    }

    /** Returns the name of the node's veth interface on the bridge side. Linux allows at most 15 characters. */
    String veth(LocalNode node) {
        return "fl" + tag + (node.isApi() ? "a" : "d") + node.name().replaceAll("\\D", "");
    }
}
