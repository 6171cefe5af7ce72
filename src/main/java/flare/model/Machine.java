package flare.model;

import java.net.URI;
import java.util.Locale;

/**
 * Where a process runs, as its URL names it: what has one name fails together. No name is looked up: that may take long,
 * and what has another name than loopback's is meant to be elsewhere.
 *
 * @param host empty for this machine, whichever of loopback's names the URL has
 */
public record Machine(String host) {

    public static Machine of(URI url) {
        String host = url.getHost();
        boolean loopback = host == null
                || host.equals("localhost")
                || host.startsWith("127.")
                || host.equals("[::1]")
                || host.equals("::1");
        return new Machine(loopback ? "" : host.toLowerCase(Locale.ROOT));
    }

    public boolean isLoopback() {
        return host.isEmpty();
    }
}
