package flare.s3;

import flare.http.Headers;
import flare.http.ProxySigns;
import flare.model.AddressBlock;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.op.Cors;
import flare.s3.route.BucketHosts;
import flare.s3.route.CopySource;
import flare.s3.route.Operation;
import flare.s3.route.Router;
import flare.s3.route.ServerNames;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Limits a server without credentials to the programs of its machine. Listening on loopback is not enough, because a
 * browser or a proxy passes on requests from elsewhere. See decision 0097.
 */
record OpenServerGuard(ServerNames names, BucketHosts hosts, Cors cors) {

    private static final String CREDENTIALS = ", or set FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY";

    /** The origin at the start of a URL. The groups are its IPv6 address or its other host. */
    private static final Pattern ORIGIN = Pattern.compile("https?://(?:\\[([^]]*)]|([^/:]*))(?::[0-9]+)?(?=/|$)");

    /** Returns an error if the request came through an unknown proxy, or if a web site could own its host name. */
    Optional<FlareException> checkConnection(HttpRequest request, Headers headers, boolean fromTrustedProxy) {
        if (!fromTrustedProxy && ProxySigns.isProxied(request)) {
            return Optional.of(denied("requests that came through a proxy or use HTTP/1.0. List the proxy in"
                    + " flare.http.trusted-proxies"));
        }
        // A web site can point its own name at this machine (DNS rebinding), but cannot own a name in these domains.
        String host = BucketHosts.name(headers);
        return host.endsWith(".localhost")
                        || host.endsWith(".internal")
                        || hosts.isBelowDomain(headers)
                        || names.contains(host)
                ? Optional.empty()
                : Optional.of(denied("requests to the host " + host + ". List that name in flare.s3.domain"));
    }

    /** Returns the origin of the web page that made the browser send the request, if that page needs permission. */
    static Optional<String> page(Headers headers) {
        Optional<String> origin = headers.first("origin");
        if (origin.isPresent()
                || !headers.first("sec-fetch-site").orElse("").equals("cross-site")
                || headers.first("sec-fetch-dest").orElse("").equals("document")) {
            return origin;
        }
        // Browsers send no Origin for embedded images, scripts and frames, which can only read.
        Matcher referer = ORIGIN.matcher(headers.first("referer").orElse(""));
        if (!referer.lookingAt()) {
            return Optional.of("null");
        }
        return isLoopback(referer.group(referer.group(1) == null ? 2 : 1))
                ? Optional.empty()
                : Optional.of(referer.group());
    }

    /** Fails with ACCESS_DENIED unless the CORS rules of every bucket that the request accesses allow the page. */
    CompletionStage<?> requireAllowed(String page, Operation operation, String method, Headers headers) {
        CompletionStage<?> target = requireAllowed(page, operation.inBucket(), method);
        return headers.first(Router.COPY_SOURCE)
                .map(CopySource::parse)
                .<CompletionStage<?>>map(
                        source -> target.thenCompose(done -> requireAllowed(page, Optional.of(source.bucket()), "GET")))
                .orElse(target);
    }

    private CompletionStage<Void> requireAllowed(String page, Optional<BucketName> bucket, String method) {
        return bucket.map(name -> cors.allows(name, page, method))
                .orElseGet(() -> CompletableFuture.completedStage(false))
                .thenAccept(allowed -> {
                    if (!allowed) {
                        throw denied("requests from web pages. Allow " + method + " for the origin " + page
                                + " in the bucket's CORS rules");
                    }
                });
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost")
                || host.endsWith(".localhost")
                || AddressBlock.parseAddress(host)
                        .filter(InetAddress::isLoopbackAddress)
                        .isPresent();
    }

    private static FlareException denied(String reason) {
        return new FlareException(
                Fault.ACCESS_DENIED, "This server has no credentials, so it rejects " + reason + CREDENTIALS);
    }
}
