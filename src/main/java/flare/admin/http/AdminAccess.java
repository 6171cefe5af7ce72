package flare.admin.http;

import flare.http.ProxySigns;
import flare.http.token.TokenLocation;
import flare.util.io.SecretFile;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.Host;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.RemoteAddress;

/**
 * Access control for everything except the health endpoints. If a token is configured, a request must carry it.
 * Otherwise the port must be bound to loopback, and the request must come neither from a web page nor
 * through a proxy, because both can reach loopback on behalf of someone else.
 */
public final class AdminAccess {

    enum Verdict {
        GRANTED,
        /** The caller may read the metrics and the details of health checks. Everything else requires the token. */
        MONITORING,
        TOKEN_REQUIRED,
        /** The port is exposed but no token is set. Access is denied, in case the operator forgot to set a token. */
        CLOSED,
        WEB_PAGE
    }

    private static final Set<String> NOT_CROSS_SITE = Set.of("none", "same-origin");

    private final Supplier<List<String>> tokens;
    private final boolean loopback;
    private final Optional<StoredToken> stored;

    /**
     * A token that the server has generated.
     *
     * @param port returns the number of the admin port
     * @param allowsMonitoring true if local programs may read the metrics without the token
     */
    public record StoredToken(Supplier<Path> file, IntSupplier port, boolean allowsMonitoring) {}

    /** @param loopback whether the port is bound to loopback only */
    public AdminAccess(Optional<String> token, boolean loopback) {
        this(() -> token.stream().toList(), loopback, Optional.empty());
    }

    /** @param tokens returns the accepted tokens, of which there are several while the cluster secret is rotated */
    public AdminAccess(Supplier<List<String>> tokens, boolean loopback, Optional<StoredToken> stored) {
        this.stored = stored;
        this.tokens = tokens;
        this.loopback = loopback;
    }

    /** Returns false if every request is denied. */
    public boolean isUsable() {
        return loopback || hasToken();
    }

    public boolean hasToken() {
        return !tokens.get().isEmpty();
    }

    Verdict check(HttpRequest request) {
        List<String> accepted = tokens.get();
        if (accepted.isEmpty()) {
            return !loopback ? Verdict.CLOSED : isFromLocalProgram(request) ? Verdict.GRANTED : Verdict.WEB_PAGE;
        }
        boolean valid = request.getHeader("authorization")
                .map(header -> header.value())
                .filter(value -> value.regionMatches(true, 0, "Bearer ", 0, "Bearer ".length()))
                .map(value ->
                        SecretFile.clean(value.substring("Bearer ".length())).getBytes(StandardCharsets.UTF_8))
                .filter(candidate -> accepted.stream()
                        .anyMatch(token -> MessageDigest.isEqual(candidate, token.getBytes(StandardCharsets.UTF_8))))
                .isPresent();
        if (valid) {
            return Verdict.GRANTED;
        }
        return loopback && stored.filter(StoredToken::allowsMonitoring).isPresent() && isFromLocalProgram(request)
                ? Verdict.MONITORING
                : Verdict.TOKEN_REQUIRED;
    }

    /** Returns the location of a generated token, if the caller runs on this machine. */
    Optional<TokenLocation> locateToken(HttpRequest request) {
        boolean local = request.getAttribute(AttributeKeys.remoteAddress)
                .flatMap(RemoteAddress::getAddress)
                .filter(InetAddress::isLoopbackAddress)
                .isPresent();
        return stored.filter(token -> local && isFromLocalProgram(request))
                .map(token -> TokenLocation.of(
                        token.file().get(), tokens.get().get(0), token.port().getAsInt()));
    }

    private static boolean isFromLocalProgram(HttpRequest request) {
        return !isFromWebPage(request) && !ProxySigns.isProxied(request);
    }

    /**
     * Returns true if a web page may have sent the request. No origin is trusted, because the admin API serves no
     * pages. A URL typed into the browser's address bar is allowed.
     */
    private static boolean isFromWebPage(HttpRequest request) {
        return request.getHeader("origin").isPresent()
                || request.getHeader("sec-fetch-site")
                        .filter(site -> !NOT_CROSS_SITE.contains(site.value()))
                        .isPresent()
                || !isAddressedToLoopback(request);
    }

    /**
     * Returns true if the request's host is {@code localhost} or a loopback address. Other host names are unsafe: an
     * attacker can make the name of a web site resolve to this machine (DNS rebinding), and requests from that site
     * would then pass the same-origin check.
     */
    public static boolean isAddressedToLoopback(HttpRequest request) {
        Host host = request.getUri().host();
        if (host.isNamedHost()) {
            return host.address().equalsIgnoreCase("localhost");
        }
        // An empty host is safe: the HTTP parser rejects network requests without one, and browsers always send it.
        return host.isEmpty() || host.getInetAddresses().iterator().next().isLoopbackAddress();
    }
}
