package flare.node;

import com.typesafe.config.ConfigUtil;
import flare.config.DiskList;
import flare.config.Settings;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code flare server} that make the server a member of a cluster. */
final class ClusterOptions {

    @Option(
            names = "--peers",
            paramLabel = "HOSTS",
            description = "The machines of the cluster, such as 'node{1...3}.example.com' (default: FLARE_PEERS). Use"
                    + " the same list, root credentials and FLARE_CLUSTER_SECRET on all machines. Every DIR is then a"
                    + " disk.")
    private List<String> peers = List.of();

    @Option(
            names = "--advertise",
            paramLabel = "HOST",
            description = "The name at which the other machines reach this one (default: FLARE_ADVERTISE, or the"
                    + " entry of --peers that matches this machine).")
    private @Nullable String advertise;

    @Option(
            names = "--data-only",
            description = "Join the cluster of --peers as a machine that stores data, but holds no metadata and serves"
                    + " no clients (default: FLARE_DATA_ONLY). Do not list it in --peers.")
    private boolean dataOnly;

    ClusterOptions() {}

    ClusterOptions(List<String> peers, @Nullable String advertise) {
        this.peers = peers;
        this.advertise = advertise;
    }

    /**
     * Adds the settings that these options stand for.
     *
     * @param overrides the settings for the directories of a standalone server, in HOCON syntax
     */
    String addTo(String overrides, List<String> directories) {
        String options = (peers.isEmpty() ? "" : "\nflare.peers = " + quote(peers))
                + (advertise == null ? "" : "\nflare.advertise = " + ConfigUtil.quoteString(advertise))
                + (dataOnly ? "\nflare.data-only = true" : "");
        List<String> disks =
                DiskList.expand(directories).stream().map(Path::toString).toList();
        // A single directory is a disk too. The data directory must stay apart from it to detect a missing mount.
        boolean isOneDisk = disks.size() == 1 && Settings.hasPeers(options);
        return (isOneDisk ? "flare.disks = " + quote(disks) : overrides) + options;
    }

    private static String quote(List<String> words) {
        return words.stream().map(ConfigUtil::quoteString).toList().toString();
    }
}
