package flare.admin.console;

import flare.admin.http.AdminAccess;
import flare.http.AuditAttribute;
import flare.http.ClientAddressResolver;
import flare.http.GuardHeaders;
import flare.http.Headers;
import flare.http.ProxySigns;
import flare.http.RawTarget;
import flare.http.server.HttpServer;
import flare.model.Origin;
import flare.telemetry.audit.AuditEntry;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.RemoteAddress;

/**
 * A request under {@code /console/}, with checks against cross-site request forgery. The login cookie does not prove
 * that a request comes from the console. Browsers also send it from any other page on the same host, on any port,
 * including HTML pages that are stored as objects.
 *
 * @param path the raw path after {@code /console/}
 * @param origin the client's address and transport security
 */
record ConsoleRequest(HttpRequest http, Headers headers, RawTarget target, String path, Origin origin) {

    static final String PREFIX = "/console/";

    /**
     * The header that carries the id of the login for which the page was loaded. It also prevents request forgery, because
     * HTML forms cannot set headers and scripts from other origins would need a CORS preflight.
     */
    static final String OPENED_FOR = "x-flare-console";

    private static final Set<String> READ_METHODS = Set.of("GET", "HEAD");

    static ConsoleRequest of(HttpRequest http, ClientAddressResolver addressResolver) {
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
                http,
                headers,
                target,
                target.rawPath().substring(PREFIX.length()),
                addressResolver.of(peer, http.protocol(), headers));
    }

    AuditEntry audit() {
        return AuditAttribute.of(http);
    }

    String method() {
        return http.method().value();
    }

    String parameter(String name) {
        return target.parameter(name).orElse("");
    }

    boolean isReadOnly() {
        return READ_METHODS.contains(method());
    }

    /**
     * Rejects cross-origin requests, and remote requests that are not encrypted.
     *
     * @param open true if the server has no credentials, in which case all remote requests are rejected
     */
    void requireSameOrigin(boolean open) {
        if (method().equals("OPTIONS")) {
            throw ConsoleException.methodNotAllowed(
                    "GET, HEAD, POST, PUT, DELETE", "The console does not support cross-origin requests");
        }
        boolean local = AdminAccess.isAddressedToLoopback(http);
        if (open && (!local || ProxySigns.isProxied(http))) {
            throw new ConsoleException(
                    403,
                    "This server has no credentials, so the console is available only on this machine. Open"
                            + " it as localhost or 127.0.0.1, or set FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY");
        }
        if (!local && !origin.secure()) {
            throw new ConsoleException(
                    403,
                    "The console allows plain HTTP only on localhost. Open it with https:// or through an "
                            + "SSH tunnel. If a proxy terminates TLS, list it in flare.http.trusted-proxies and make it"
                            + " send X-Forwarded-For and X-Forwarded-Proto");
        }
        Optional<String> site = headers.first("sec-fetch-site");
        boolean sameOrigin = site.isPresent()
                ? site.get().equals("same-origin")
                : headers.first("origin").filter(this::isOwnOrigin).isPresent();
        if (!sameOrigin) {
            throw new ConsoleException(
                    403,
                    "This path accepts requests only from the console's own page at /console/. Programs "
                            + "should use /admin/ or the S3 endpoint");
        }
        if (!isReadOnly() && !headers.has(OPENED_FOR)) {
            throw new ConsoleException(403, "Requests that make changes require the header X-Flare-Console");
        }
    }

    /** Rejects a write if a different user has logged in since the page was loaded, for example in another tab. */
    void requireOpenedFor(String loginId) {
        if (!isReadOnly() && !headers.first(OPENED_FOR).orElse("").equals(loginId)) {
            throw new ConsoleException(
                    409,
                    "Another user has logged in since this page was opened. Reload it to continue " + "as that user");
        }
    }

    private boolean isOwnOrigin(String sent) {
        return sent.equalsIgnoreCase((origin.secure() ? "https://" : "http://")
                + headers.first(GuardHeaders.HOST).orElse(""));
    }
}
