package flare.console;

import flare.admin.http.AdminAccess;
import flare.http.ClientAddressResolver;
import flare.http.GuardHeaders;
import flare.http.Headers;
import flare.http.RawTarget;
import flare.http.server.HttpServer;
import flare.model.Origin;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.RemoteAddress;

/**
 * A request below {@code /console/}, and what its browser says of the page that makes it. A cookie tells nothing of that page: it goes
 * along with requests of every page on the same host, whatever its port, such as one that somebody stored as an object.
 *
 * @param path what follows {@code /console/}, as it was sent
 * @param origin where it came from, and whether that way is encrypted
 */
record ConsoleRequest(HttpRequest http, Headers headers, RawTarget target, String path, Origin origin) {

    static final String PREFIX = "/console/";

    /** By which the page says for whom it was opened: no form, and no page of another origin, can send it unasked. */
    static final String OPENED_FOR = "x-flare-console";

    private static final Set<String> READING = Set.of("GET", "HEAD");

    static ConsoleRequest of(HttpRequest http, ClientAddressResolver origins) {
        Headers headers = Headers.of(http.getHeaders());
        RawTarget target =
                RawTarget.parse(headers.first(GuardHeaders.RAW_TARGET).orElse("/"));
        Origin peer = new Origin(
                http.getAttribute(AttributeKeys.remoteAddress)
                        .flatMap(RemoteAddress::getAddress)
                        .orElse(null),
                http.getAttribute(HttpServer.SECURE).orElse(false),
                http.getAttribute(HttpServer.TLS_VERSION).orElse(null));
        return new ConsoleRequest(
                http, headers, target, target.rawPath().substring(PREFIX.length()), origins.of(peer, headers));
    }

    String method() {
        return http.method().value();
    }

    /** Of the query; empty where it is not there. */
    String parameter(String name) {
        return target.parameter(name).orElse("");
    }

    boolean reads() {
        return READING.contains(method());
    }

    /**
     * Refuses what can be read on its way, and what another page has a browser send.
     *
     * @param open whether nobody has to log in
     */
    void requireOwnPage(boolean open) {
        if (method().equals("OPTIONS")) {
            throw new RefusedException(
                    405, "the console answers pages of its own origin only, which need not ask before");
        }
        boolean here = AdminAccess.isAskedAsHere(http);
        if (open && !here) {
            throw new RefusedException(
                    403,
                    "without credentials the console is for this machine only: open it as localhost or 127.0.0.1, or set"
                            + " FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY");
        }
        if (!here && !origin.secure()) {
            throw new RefusedException(
                    403,
                    "the console is not used over plain HTTP, but for this machine as localhost: open it with https://, or"
                            + " through an SSH tunnel");
        }
        Optional<String> site = headers.first("sec-fetch-site");
        boolean own = site.isPresent()
                ? site.get().equals("same-origin")
                : headers.first("origin").filter(this::isOwnOrigin).isPresent();
        if (!own) {
            throw new RefusedException(
                    403,
                    "only the console's own page may ask this: open /console/. Programs use /admin/ and the object port");
        }
        if (!reads() && !headers.has(OPENED_FOR)) {
            throw new RefusedException(403, "what changes something needs the header X-Flare-Console");
        }
    }

    /** Refuses changes from a page that was opened for somebody else: another tab may have logged in since. */
    void requireOpenedFor(String accessKey) {
        if (!reads() && !headers.first(OPENED_FOR).orElse("").equals(accessKey)) {
            throw new RefusedException(
                    409, "somebody else has logged in since this page was opened: reload it to go on as they");
        }
    }

    private boolean isOwnOrigin(String sent) {
        return sent.equalsIgnoreCase((origin.secure() ? "https://" : "http://")
                + headers.first(GuardHeaders.HOST).orElse(""));
    }
}
