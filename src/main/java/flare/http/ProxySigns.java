package flare.http;

import java.util.Set;
import org.apache.pekko.http.javadsl.model.HttpProtocol;
import org.apache.pekko.http.javadsl.model.HttpProtocols;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** Recognizes requests that came through a proxy. A tunnel or a proxy that leaves no trace is not recognized. */
public final class ProxySigns {

    public static final Set<String> HEADERS =
            Set.of("forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip");

    private ProxySigns() {}

    public static boolean isProxied(HttpRequest request) {
        return isProxied(request.protocol(), Headers.of(request.getHeaders()));
    }

    /** HTTP/1.0 counts as a sign, because nginx uses it and adds no header unless it is configured to. */
    static boolean isProxied(HttpProtocol protocol, Headers headers) {
        if (protocol.equals(HttpProtocols.HTTP_1_0)) {
            return true;
        }
        for (String name : HEADERS) {
            if (headers.has(name)) {
                return true;
            }
        }
        return false;
    }
}
