package flare.s3.route;

import flare.http.GuardHeaders;
import flare.http.Headers;
import flare.model.BucketName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Extracts the bucket from the Host header of a virtual-hosted-style request ({@code bucket.domain}). In such a
 * request, the whole path is the key. Requests to the domain itself or to any other host use path style.
 */
public final class BucketHosts {

    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+");

    private final List<String> domains;
    private final List<String> suffixes;

    /** @param domains host names in lower case */
    public BucketHosts(List<String> domains) {
        this.domains = List.copyOf(domains);
        // If one domain is a subdomain of another, the longer one wins.
        this.suffixes = domains.stream()
                .map(domain -> "." + domain)
                .sorted((a, b) -> b.length() - a.length())
                .toList();
    }

    /** Returns true if the host is a subdomain of a configured domain, even if its bucket name is invalid. */
    public boolean isBelowDomain(Headers headers) {
        return label(headers).isPresent();
    }

    public Optional<BucketName> bucket(Headers headers) {
        return label(headers).map(BucketName::new);
    }

    /**
     * Returns the valid bucket names that a Host outside the configured domains could refer to. For
     * {@code a.b.example} the candidates are {@code a} and {@code a.b}. An IP address has no candidates.
     */
    public List<BucketName> candidateBuckets(Headers headers) {
        String host = name(headers.first(GuardHeaders.HOST).orElse(""));
        if (domains.contains(host)
                || ADDRESS.matcher(host).matches()
                || label(headers).isPresent()) {
            return List.of();
        }
        List<BucketName> names = new ArrayList<>();
        for (int dot = host.indexOf('.'); dot > 0; dot = host.indexOf('.', dot + 1)) {
            String name = host.substring(0, dot);
            if (BucketName.isValid(name)) {
                names.add(new BucketName(name));
            }
        }
        return names;
    }

    private Optional<String> label(Headers headers) {
        if (suffixes.isEmpty()) {
            return Optional.empty();
        }
        String host = name(headers.first(GuardHeaders.HOST).orElse(""));
        return suffixes.stream()
                .filter(host::endsWith)
                .findFirst()
                .map(suffix -> host.substring(0, host.length() - suffix.length()));
    }

    /** Removes the port and a trailing dot, and converts to lower case (RFC 9110 section 4.2.3). */
    private static String name(String host) {
        int colon = host.indexOf(':');
        String name = colon < 0 ? host : host.substring(0, colon);
        return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name).toLowerCase(Locale.ROOT);
    }
}
