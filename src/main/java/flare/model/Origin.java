package flare.model;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * The source of a request, taken from the connection or from a trusted proxy. Policies see it as {@code aws:SourceIp}
 * and {@code aws:SecureTransport}.
 *
 * @param address null if a trusted proxy did not forward the client's address
 * @param secure true if the client used TLS to connect to Flare or to a trusted proxy
 * @param tlsVersion such as {@code 1.3}; null without TLS or if a proxy terminated it
 * @param hidesClient true if the request came through a proxy, and the client's address is missing or cannot be trusted
 */
public record Origin(
        @Nullable InetAddress address,
        boolean secure,
        @Nullable String tlsVersion,
        boolean hidesClient) {

    public Origin(@Nullable InetAddress address, boolean secure, @Nullable String tlsVersion) {
        this(address, secure, tlsVersion, false);
    }

    public Origin(@Nullable InetAddress address, boolean secure) {
        this(address, secure, null);
    }

    /** Returns the address, or "unknown" as in RFC 7239. */
    @Override
    public String toString() {
        return address == null ? "unknown" : address.getHostAddress();
    }
}
