package flare.node.process;

import java.security.Security;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Shortens the caching of host names in a server's JVM. In Kubernetes and Docker, a restarted peer keeps its name and
 * gets a new address. By default, the JVM would use the old address for 30 seconds, and remember a failed lookup for 10.
 */
public final class DnsCache {

    private static final String ADDRESSES = "networkaddress.cache.ttl";
    private static final String FAILURES = "networkaddress.cache.negative.ttl";
    private static final String ADDRESS_SECONDS = "5";
    private static final String FAILURE_SECONDS = "1";
    /** The value in the file {@code java.security} of every JDK. */
    private static final String JDK_FAILURE_SECONDS = "10";

    private DnsCache() {}

    /** Sets the cache times unless the operator has. It has no effect after the JVM's first lookup. */
    public static void shorten() {
        set(ADDRESSES, "sun.net.inetaddr.ttl", null, ADDRESS_SECONDS);
        set(FAILURES, "sun.net.inetaddr.negative.ttl", JDK_FAILURE_SECONDS, FAILURE_SECONDS);
    }

    private static void set(String name, String legacyName, @Nullable String jdkDefault, String ownDefault) {
        String configured = Security.getProperty(name);
        String fallback = Objects.equals(configured, jdkDefault) ? ownDefault : configured;
        String seconds = System.getProperty(
                name, System.getProperty(legacyName, Objects.requireNonNullElse(fallback, ownDefault)));
        // The JDK and Pekko read the security property. gRPC, which carries Raft, has its own cache and reads the
        // system property.
        Security.setProperty(name, seconds);
        System.setProperty(name, seconds);
    }
}
