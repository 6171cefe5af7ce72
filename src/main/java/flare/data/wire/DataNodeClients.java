package flare.data.wire;

import flare.config.DataSettings;
import flare.data.DataNode;
import flare.data.DataNode.NodeHealth;
import flare.http.tls.NodeCertificate;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/** Creates and caches the HTTP clients and connection pools for remote data nodes. */
public final class DataNodeClients implements AutoCloseable {

    private static final UUID UNKNOWN = new UUID(0, 0);

    private final ActorSystem<?> system;
    private final NodeCredentials credentials;
    private final DataSettings settings;
    private final Optional<NodeCertificate> tls;
    private final SecretMismatchLog mismatches;
    private final Map<URI, NodeConnections> connections = new HashMap<>();
    private final Map<Address, DataNode> nodes = new HashMap<>();

    private record Address(UUID uuid, URI url) {}

    /** @param tls this node's certificate if calls use TLS, or empty if they use plain HTTP */
    public DataNodeClients(
            ActorSystem<?> system, NodeCredentials credentials, DataSettings settings, Optional<NodeCertificate> tls) {
        this.tls = tls;
        this.system = system;
        this.credentials = credentials;
        this.settings = settings;
        this.mismatches = new SecretMismatchLog(credentials);
    }

    /** Returns the client for the node at the given URL. The client does not connect until it is first used. */
    public synchronized DataNode at(UUID uuid, URI url) {
        return nodes.computeIfAbsent(new Address(uuid, url), address -> client(uuid, url));
    }

    /**
     * Returns the identity and health of a node that is not in the node map yet. Logs an error and fails if the node
     * has a different cluster secret. Skips that check if the node belongs to another cluster.
     */
    public CompletionStage<NodeHealth> identify(URI url) {
        return client(UNKNOWN, url).observedHealth().thenCompose(health -> {
            boolean foreign = health.clusterId()
                    .filter(cluster -> !cluster.equals(credentials.cluster().get()))
                    .isPresent();
            return foreign
                    ? CompletableFuture.completedStage(health)
                    : at(health.uuid(), url).health().whenComplete((signed, failure) -> {
                        if (failure != null) {
                            mismatches.failed(url, failure);
                        }
                    });
        });
    }

    /** Returns the URL with the current scheme, because TLS may have been turned on or off since the URL was stored. */
    public URI withCurrentScheme(URI url) {
        String address = url.toString();
        return URI.create((tls.isPresent() ? "https" : "http") + address.substring(address.indexOf(':')));
    }

    private HttpDataNode client(UUID uuid, URI url) {
        return new HttpDataNode(system.classicSystem(), uuid, url, credentials, connectionsTo(url), settings);
    }

    private synchronized NodeConnections connectionsTo(URI url) {
        return connections.computeIfAbsent(url, to -> new NodeConnections(system.classicSystem(), to, settings, tls));
    }

    /** Returns the number of open connections to a URL, including idle ones. */
    synchronized int openTo(URI url) {
        NodeConnections to = connections.get(url);
        return to == null ? 0 : to.open();
    }

    /** Closes each connection as soon as it is idle. Later calls fail. */
    @Override
    public synchronized void close() {
        connections.values().forEach(NodeConnections::close);
    }
}
