package flare.http.tls;

import java.net.InetSocketAddress;
import javax.net.ssl.SSLEngine;

/** The TLS configuration of a port. */
public interface PortTls {

    /** Creates a server-side engine for a new connection. */
    SSLEngine engine();

    /** Returns true if clients may also use plain HTTP, which is detected from their first byte. */
    default boolean isOptional() {
        return false;
    }

    /** Called when a handshake fails. Public ports ignore this by default, because anyone may connect to them. */
    default void onHandshakeFailed(InetSocketAddress from, String reason) {}
}
