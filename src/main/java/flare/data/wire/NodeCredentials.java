package flare.data.wire;

import flare.http.token.ClusterSecret;
import flare.http.token.NodeToken;
import java.time.Clock;
import java.time.Duration;
import java.util.UUID;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The credentials with which this process calls data nodes.
 *
 * @param cluster supplies the cluster id. It is a supplier because a data node learns the id only after startup.
 * @param tokenTtl the lifetime of a token
 * @param clock a monotonic clock, so that adjusting the system time does not invalidate tokens
 * @param featureLevel supplies the cluster's feature level (0 if unknown), which is sent with each call
 */
public record NodeCredentials(
        ClusterSecret secret, Supplier<UUID> cluster, Duration tokenTtl, Clock clock, IntSupplier featureLevel) {

    /** Creates credentials for a process that does not know the cluster's feature level. */
    public NodeCredentials(ClusterSecret secret, Supplier<UUID> cluster, Duration tokenTtl, Clock clock) {
        this(secret, cluster, tokenTtl, clock, () -> 0);
    }

    /** @param offsetMillis the called node's monotonic clock minus the local one */
    String token(NodeToken.Call call, long offsetMillis) {
        return NodeToken.issue(secret, cluster.get(), call, clock.millis() + offsetMillis + tokenTtl.toMillis());
    }
}
