package flare.model;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * Where a request came from, as far as it can be believed: what policies call {@code aws:SourceIp} and {@code
 * aws:SecureTransport}.
 *
 * @param address null where a trusted proxy does not tell
 * @param secure whether the client's own connection was encrypted, to us or to a trusted proxy
 * @param tlsVersion such as {@code 1.3}; null without TLS, and where a proxy terminated it
 */
public record Origin(
        @Nullable InetAddress address,
        boolean secure,
        @Nullable String tlsVersion) {

    public Origin(@Nullable InetAddress address, boolean secure) {
        this(address, secure, null);
    }

    /** The address alone, with RFC 7239's word for none. */
    @Override
    public String toString() {
        return address == null ? "unknown" : address.getHostAddress();
    }
}
