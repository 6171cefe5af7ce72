package flare.model.layout;

import java.net.URI;
import java.util.Locale;

/**
 * The machine that a process runs on, identified by the host in its URL. Processes on one machine are assumed to fail
 * together. Host names are not resolved, because DNS can be slow; any non-loopback name counts as a separate machine.
 *
 * @param host empty for any loopback address
 */
public record Machine(String host) {

    public static Machine of(URI url) {
        return ofHost(url.getHost() == null ? "" : url.getHost());
    }

    /** Returns the machine of an address in the form {@code host:port}. */
    public static Machine ofAddress(String address) {
        return ofHost(address.replaceFirst(":[0-9]+$", ""));
    }

    private static Machine ofHost(String host) {
        boolean loopback =
                host.equals("localhost") || host.startsWith("127.") || host.equals("[::1]") || host.equals("::1");
        return new Machine(loopback ? "" : host.toLowerCase(Locale.ROOT));
    }

    public boolean isLoopback() {
        return host.isEmpty();
    }
}
