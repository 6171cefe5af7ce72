package flare.admin.http;

import flare.io.SecretFile;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.Host;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Who may use the admin port beyond its health: who shows the token, or who reaches loopback where none is set. Of the latter
 * not the web pages that a browser on this machine shows: any of them can have it send an order here.
 */
public final class AdminAccess {

    enum Verdict {
        GRANTED,
        TOKEN_REQUIRED,
        /** Bound beyond loopback without a token: nobody may, so that a forgotten setting opens nothing. */
        CLOSED,
        WEB_PAGE
    }

    private static final Set<String> OF_NO_OTHER_PAGE = Set.of("none", "same-origin");

    private final Optional<byte[]> token;
    private final boolean loopback;

    /** @param loopback whether the port is bound to loopback only */
    public AdminAccess(Optional<String> token, boolean loopback) {
        this.token = token.map(text -> text.getBytes(StandardCharsets.UTF_8));
        this.loopback = loopback;
    }

    Verdict check(HttpRequest request) {
        if (token.isEmpty()) {
            return !loopback ? Verdict.CLOSED : isFromWebPage(request) ? Verdict.WEB_PAGE : Verdict.GRANTED;
        }
        boolean shown = request.getHeader("authorization")
                .map(header -> header.value())
                .filter(value -> value.regionMatches(true, 0, "Bearer ", 0, "Bearer ".length()))
                .map(value ->
                        SecretFile.clean(value.substring("Bearer ".length())).getBytes(StandardCharsets.UTF_8))
                .filter(candidate -> MessageDigest.isEqual(candidate, token.get()))
                .isPresent();
        return shown ? Verdict.GRANTED : Verdict.TOKEN_REQUIRED;
    }

    /** This port has no page of its own. What a user types into the browser comes from none either. */
    private static boolean isFromWebPage(HttpRequest request) {
        return request.getHeader("origin").isPresent()
                || request.getHeader("sec-fetch-site")
                        .filter(site -> !OF_NO_OTHER_PAGE.contains(site.value()))
                        .isPresent()
                || !isAskedAsHere(request);
    }

    /**
     * Whether the request names this machine as {@code localhost} or by an address of loopback. Another name may be that of a page
     * whose owner had it lead here (DNS rebinding), which makes it of the same origin.
     */
    public static boolean isAskedAsHere(HttpRequest request) {
        Host host = request.getUri().host();
        if (host.isNamedHost()) {
            return host.address().equalsIgnoreCase("localhost");
        }
        // The parser lets none through without a host; no page could leave it out.
        return host.isEmpty() || host.getInetAddresses().iterator().next().isLoopbackAddress();
    }
}
