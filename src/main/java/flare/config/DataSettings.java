package flare.config;

import flare.config.value.Allowed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Settings of the data nodes in this process. Each is described under {@code flare.data} in reference.conf. */
public record DataSettings(
        int port,
        int nodes,
        List<Path> dirs,
        double reserve,
        Duration trashTtl,
        Duration tokenTtl,
        Duration stallTimeout,
        int maxWrites,
        int ioThreads,
        int maxConnections,
        int maxCalls,
        int readErrorLimit,
        Duration readErrorWindow,
        boolean packs,
        boolean directWrites,
        Duration diskCheckInterval,
        Duration diskCheckTimeout,
        boolean requireMounts) {

    public DataSettings {
        Allowed.port("port", port);
        Allowed.atLeast("nodes", nodes, 1);
        Allowed.share("reserve", reserve);
        Allowed.positive("token-ttl", tokenTtl);
        Allowed.positive("stall-timeout", stallTimeout);
        Allowed.atLeast("max-writes", maxWrites, 1);
        Allowed.atLeast("io-threads", ioThreads, 1);
        Allowed.atLeast("max-connections", maxConnections, 1);
        Allowed.atLeast("max-calls", maxCalls, 1);
        Allowed.atLeast("read-error-limit", readErrorLimit, 1);
        Allowed.positive("read-error-window", readErrorWindow);
        Allowed.positive("disk-check-interval", diskCheckInterval);
        Allowed.positive("disk-check-timeout", diskCheckTimeout);
    }
}
