package flare.config;

import flare.config.value.Allowed;
import flare.config.value.NotAllowedException;
import flare.model.AddressBlock;
import flare.model.ByteSize;
import flare.model.text.Durations;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** HTTP settings of the S3 endpoint. */
public record HttpSettings(
        int port,
        Optional<URI> publicUrl,
        int maxConnections,
        int maxListPage,
        int maxDeletes,
        ByteSize maxDocument,
        ByteSize minRate,
        Duration stallTimeout,
        Duration idleTimeout,
        Duration longAnswerAfter,
        List<AddressBlock> trustedProxies,
        ProxyHeader proxyHeader,
        TlsSettings tls,
        boolean accessLog) {

    /** The header in which proxies forward the client's address. */
    public enum ProxyHeader {
        X_FORWARDED_FOR,
        FORWARDED
    }

    public HttpSettings {
        Allowed.port("port", port);
        if (publicUrl.filter(url -> !isOrigin(url)).isPresent()) {
            throw new NotAllowedException(
                    "public-url", "a URL with only scheme, host and port, such as https://s3.example.com");
        }
        Allowed.atLeast("max-connections", maxConnections, 1);
        Allowed.atLeast("max-list-page", maxListPage, 1);
        Allowed.atLeast("max-deletes", maxDeletes, 1);
        Allowed.positive("stall-timeout", stallTimeout);
        Allowed.positive("idle-timeout", idleTimeout);
        Allowed.positive("long-answer-after", longAnswerAfter);
        if (stallTimeout.compareTo(idleTimeout) >= 0) {
            throw new NotAllowedException("stall-timeout", "less than idle-timeout = " + Durations.format(idleTimeout));
        }
        if (longAnswerAfter.compareTo(idleTimeout) >= 0) {
            throw new NotAllowedException(
                    "long-answer-after", "less than idle-timeout = " + Durations.format(idleTimeout));
        }
        trustedProxies = List.copyOf(trustedProxies);
    }

    /**
     * Returns true if the URL has only a scheme, host and port. A path prefix would invalidate every presigned URL,
     * because signatures cover the path.
     */
    private static boolean isOrigin(URI url) {
        boolean http = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
        return http
                && url.getHost() != null
                && url.getRawUserInfo() == null
                && (url.getRawPath().isEmpty() || url.getRawPath().equals("/"))
                && url.getRawQuery() == null
                && url.getRawFragment() == null;
    }
}
