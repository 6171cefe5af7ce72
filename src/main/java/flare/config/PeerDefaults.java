package flare.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigValueType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Expands {@code flare.peers}, and derives the settings of a cluster member from it (decision 0064). */
final class PeerDefaults {

    private static final String ORIGIN = "the defaults for flare.peers";
    private static final String PEERS = "flare.peers";
    private static final String ADVERTISE = "flare.advertise";
    private static final String DATA_ONLY = "flare.data-only";
    private static final String DISKS = "flare.disks";
    private static final String RAFT_PEERS = "flare.raft.peers";
    private static final String RAFT_PEER = "flare.raft.peer";
    private static final String RAFT_JOIN = "flare.raft.join";

    private PeerDefaults() {}

    static Config apply(Config config, LocalHost local) {
        try {
            PeerList peers = PeerList.parse(texts(config, PEERS));
            Map<String, Object> values = new HashMap<>();
            values.put(PEERS, peers.hosts());
            if (!peers.hosts().isEmpty()) {
                values.putAll(identity(config, peers, local));
                values.putAll(defaults(config));
            }
            return ConfigFactory.parseMap(values, ORIGIN).withFallback(config);
        } catch (ConfigException e) {
            // A value has the wrong type. Binding the settings reports it, together with the allowed values.
            return config;
        }
    }

    static boolean hasPeers(Config config) {
        try {
            return !PeerList.parse(texts(config, PEERS)).hosts().isEmpty();
        } catch (ConfigException reportedByBinding) {
            return false;
        }
    }

    /** The host names are also the Raft ids, so an id does not depend on the other entries or on their order. */
    private static Map<String, Object> identity(Config config, PeerList peers, LocalHost local) {
        for (String key : List.of(RAFT_PEERS, RAFT_PEER, RAFT_JOIN)) {
            if (config.hasPath(key) && !isDefault(config, key)) {
                throw new InvalidSettingException(PEERS + " and " + key + " cannot be used together. Remove " + key
                        + " for a new cluster. A cluster that was created with " + RAFT_PEERS + " must keep using it.");
            }
        }
        int port = config.getInt("flare.raft.port");
        if (port == 0) {
            throw new InvalidSettingException(
                    "flare.raft.port = 0 is not allowed with flare.peers: expected the same fixed port on all machines");
        }
        // The default is a loopback address, which must not become the name of a machine that joins.
        String bind = config.getString("flare.bind");
        String own = peers.findOwn(
                text(config, ADVERTISE),
                isDefault(config, "flare.bind") && !peers.hosts().contains(bind) ? "0.0.0.0" : bind,
                local);
        if (config.getBoolean(DATA_ONLY) && peers.hosts().contains(own)) {
            throw new InvalidSettingException("Cannot start with --data-only (FLARE_DATA_ONLY), because this machine, "
                    + own
                    + ", is in flare.peers, which lists the machines that hold the metadata. Remove the option, or"
                    + " take the machine off the list on all machines.");
        }
        List<String> members = peers.hosts().stream()
                .map(host -> host + "@" + host + ":" + port)
                .toList();
        return Map.of(
                ADVERTISE,
                own,
                RAFT_PEER,
                own,
                RAFT_PEERS,
                members,
                RAFT_JOIN,
                !peers.hosts().contains(own));
    }

    private static Map<String, Object> defaults(Config config) {
        Map<String, Object> values = new HashMap<>();
        values.put("flare.bind", "0.0.0.0");
        values.put("flare.nodes-tls.auto", text(config, "flare.nodes-tls.ca").isEmpty());
        if (config.getBoolean(DATA_ONLY)) {
            values.put("flare.roles", List.of("data"));
        }
        values.keySet().removeIf(key -> !isDefault(config, key));
        if (texts(config, DISKS).stream().allMatch(String::isBlank)) {
            if (!texts(config, "flare.data.dirs").isEmpty()) {
                throw new InvalidSettingException(
                        "flare.peers and flare.data.dirs cannot be used together. List the directories in flare.disks.");
            }
            values.put(DISKS, List.of(config.getString("flare.data-dir") + "/disk1"));
        }
        return values;
    }

    private static List<String> texts(Config config, String key) {
        return config.getValue(key).valueType() == ConfigValueType.STRING
                ? List.of(config.getString(key))
                : config.getStringList(key);
    }

    private static Optional<String> text(Config config, String key) {
        return config.hasPath(key)
                ? Optional.of(config.getString(key)).filter(text -> !text.isBlank())
                : Optional.empty();
    }

    private static boolean isDefault(Config config, String key) {
        ConfigOrigin origin = config.getValue(key).origin();
        return "reference.conf".equals(origin.resource()) || ORIGIN.equals(origin.description());
    }
}
