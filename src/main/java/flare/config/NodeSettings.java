package flare.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import flare.config.value.Allowed;
import flare.config.value.NotAllowedException;
import flare.config.value.Secret;
import flare.model.ByteSize;
import flare.model.DiskClass;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The roles, directories and addresses of this process.
 *
 * @param advertise this machine's name in the cluster; always present if {@code peers} is not empty
 */
public record NodeSettings(
        Set<Role> roles,
        Path dataDir,
        List<Path> disks,
        String bind,
        List<String> peers,
        Optional<String> advertise,
        boolean dataOnly,
        List<URI> dataNodes,
        @Secret Optional<String> clusterSecret,
        Optional<Path> clusterSecretFile,
        Duration clusterSecretReloadInterval,
        Duration shutdownLimit,
        List<Path> metadataDirs,
        List<Path> hddDisks,
        List<Path> ssdDisks) {

    /** The minimum length of the cluster secret: 128 bits in hex. */
    public static final ByteSize MIN_SECRET = new ByteSize(32);

    public enum Role {
        API,
        DATA
    }

    public NodeSettings {
        if (roles.isEmpty()) {
            throw new NotAllowedException("roles", "[api], [data] or [api, data]");
        }
        Allowed.notBlank("data-dir", dataDir.toString(), "the path of a directory");
        Allowed.positive("cluster-secret-reload-interval", clusterSecretReloadInterval);
        Allowed.positive("shutdown-limit", shutdownLimit);
        Allowed.notBlank("bind", bind, "an address of this machine, such as 127.0.0.1");
        if (disks.isEmpty() && !metadataDirs.isEmpty()) {
            throw new NotAllowedException(
                    "metadata-dirs",
                    "no value unless flare.disks is set. Without disks, the metadata is in flare.data-dir");
        }
        if (!hddDisks.isEmpty() && !ssdDisks.isEmpty()) {
            throw new NotAllowedException(
                    "ssd-disks", "no value, because flare.hdd-disks is set. All other disks count as SSDs");
        }
        checkClass("hdd-disks", hddDisks, disks, peers.isEmpty());
        checkClass("ssd-disks", ssdDisks, disks, peers.isEmpty());
        if (peers.isEmpty() && advertise.isPresent()) {
            throw new NotAllowedException("advertise", "no value unless flare.peers is set");
        }
        if (dataOnly && peers.isEmpty()) {
            throw new NotAllowedException(
                    "data-only", "false, unless --peers or FLARE_PEERS names the cluster to join");
        }
        if (dataOnly && !roles.equals(Set.of(Role.DATA))) {
            throw new NotAllowedException("roles", "no value, because flare.data-only is set");
        }
        if (!dataOnly && !peers.isEmpty() && !roles.containsAll(Set.of(Role.API, Role.DATA))) {
            throw new NotAllowedException(
                    "roles", "[api, data], because flare.peers is set. To only store data, use --data-only instead");
        }
        for (URI url : dataNodes) {
            boolean http = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
            if (!http || url.getHost() == null || url.getPort() <= 0) {
                throw new NotAllowedException("data-nodes", "URLs with a port, such as http://10.0.0.7:9000");
            }
        }
        if (clusterSecret.isPresent() && clusterSecretFile.isPresent()) {
            throw new NotAllowedException("cluster-secret-file", "only one of cluster-secret and cluster-secret-file");
        }
        if (clusterSecret.isPresent() && clusterSecret.get().length() < MIN_SECRET.bytes()) {
            throw new NotAllowedException("cluster-secret", "at least " + MIN_SECRET.bytes() + " random characters");
        }
    }

    /** Returns how long a process with the given settings waits for transfers in flight when it shuts down. */
    public static Duration shutdownLimit(Map<String, String> settings) {
        String key = "flare.shutdown-limit";
        Config given = ConfigFactory.parseMap(settings.containsKey(key) ? Map.of(key, settings.get(key)) : Map.of());
        return given.withFallback(ConfigFactory.defaultReference()).getDuration(key);
    }

    private static void checkClass(String key, List<Path> declared, List<Path> disks, boolean isAlone) {
        if (!disks.containsAll(declared)) {
            throw new NotAllowedException(key, "directories that are also listed as disks of this server");
        }
        if (isAlone && !declared.isEmpty() && disks.size() - declared.size() < 2) {
            throw new NotAllowedException(
                    key,
                    "a list that leaves at least two disks for the default class. Put a single SSD into"
                            + " flare.metadata-dirs instead, where it also holds the smallest objects");
        }
    }

    public DiskClass classOf(Path disk) {
        return hddDisks.contains(disk) ? DiskClass.HDD : ssdDisks.contains(disk) ? DiskClass.SSD : DiskClass.DEFAULT;
    }

    /** Returns true if the declared classes make the disk an SSD, and {@code flare.metadata-dirs} is empty. */
    public boolean isPreferredForMetadata(Path disk) {
        return metadataDirs.isEmpty() && (hddDisks.isEmpty() ? ssdDisks.contains(disk) : !hddDisks.contains(disk));
    }

    /** Returns the number of listed disks in the default class. */
    public int defaultDisks() {
        return disks.size() - hddDisks.size() - ssdDisks.size();
    }

    /** Returns true if several disks or machines are listed. */
    public boolean hasSeveralDisks() {
        return disks.size() > 1 || !peers.isEmpty();
    }

    public boolean isApi() {
        return roles.contains(Role.API);
    }

    public boolean isData() {
        return roles.contains(Role.DATA);
    }

    @Override
    public String toString() {
        return "NodeSettings[roles=" + roles + ", dataDir=" + dataDir + ", bind=" + bind + ", dataNodes=" + dataNodes
                + "]";
    }
}
