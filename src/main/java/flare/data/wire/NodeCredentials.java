package flare.data.wire;

import flare.http.token.ClusterSecret;
import flare.http.token.NodeToken;
import java.time.Clock;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The credentials with which this process calls data nodes.
 *
 * @param cluster supplies the cluster id. It is a supplier because a data node learns the id only after startup.
 * @param tokenTtl the lifetime of a token
 * @param clock a monotonic clock, so that adjusting the system time does not invalidate tokens
 */
public record NodeCredentials(ClusterSecret secret, Supplier<UUID> cluster, Duration tokenTtl, Clock clock) {

    /** @param offsetMillis the called node's monotonic clock minus the local one */
    String token(NodeToken.Call call, long offsetMillis) {
        return NodeToken.issue(secret, cluster.get(), call, clock.millis() + offsetMillis + tokenTtl.toMillis());
    }
}
