package flare.harness;

import java.io.IOException;
import java.net.URI;
import java.util.Map;

/** Running processes that each have their own network namespace, with the interface {@code eth0}. */
interface NamespacedNodes extends AutoCloseable {

    String ROOT_ACCESS_KEY = "flare";

    record Node(String namespace, String host, URI object, URI admin) {}

    Map<String, Node> byName() throws IOException;

    String rootSecretKey() throws IOException;

    String adminToken() throws IOException;

    /** Returns the node's current process id, which changes with each start. */
    String pid(String name) throws IOException;

    void kill(String name);

    void start(String name);

    @Override
    void close();
}
