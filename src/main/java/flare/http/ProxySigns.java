package flare.http;

import flare.model.AddressBlock;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import org.apache.pekko.http.javadsl.model.HttpProtocols;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Recognizes requests that reached a loopback port through a proxy. A store that has lost its root credentials rejects
 * them, because the proxy would open it to the network. A tunnel or a proxy that leaves no trace is not recognized.
 */
public final class ProxySigns {

    public static final String REJECTION = "This store was started without its root credentials, so it rejects requests"
            + " that came through a proxy. Restart it with the credentials, or connect directly to 127.0.0.1";

    public static final List<String> HEADERS =
            List.of("forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip");

    private ProxySigns() {}

    /** HTTP/1.0 counts as a sign, because nginx uses it and adds no header unless it is configured to. */
    public static boolean isProxied(HttpRequest request) {
        Headers headers = Headers.of(request.getHeaders());
        return HEADERS.stream().anyMatch(headers::has)
                || request.protocol().equals(HttpProtocols.HTTP_1_0)
                || headers.first(GuardHeaders.HOST)
                        .filter(ProxySigns::isLoopback)
                        .isEmpty();
    }

    static boolean hasHeader(Headers headers) {
        return HEADERS.stream().anyMatch(headers::has);
    }

    private static boolean isLoopback(String authority) {
        String host =
                authority.toLowerCase(Locale.ROOT).replaceFirst(":[0-9]*$", "").replaceAll("^\\[|]$", "");
        return host.equals("localhost")
                || host.endsWith(".localhost")
                || AddressBlock.parseAddress(host)
                        .filter(InetAddress::isLoopbackAddress)
                        .isPresent();
    }
}
