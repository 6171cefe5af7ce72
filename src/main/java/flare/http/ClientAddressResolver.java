package flare.http;

import flare.config.HttpSettings;
import flare.config.HttpSettings.ProxyHeader;
import flare.model.AddressBlock;
import flare.model.Origin;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Determines the client address of a request. Any client can forge forwarding headers, so they are used only if the
 * request comes from a trusted proxy, and only the configured header is read.
 *
 * <p>Each proxy appends the address of its peer. The list is therefore read from the end, and the first address that is
 * not a trusted proxy is the client. If a proxy reports no address, the client is unknown. The proxy's own address is
 * not used as a fallback, because policies may grant access to that address. For the same reason, any of the
 * {@link ProxySigns} without a trusted address marks the origin as {@link Origin#hidesClient}.
 */
public final class ClientAddressResolver {

    private static final String FORWARDED_FOR = "x-forwarded-for";
    private static final String FORWARDED_PROTO = "x-forwarded-proto";
    private static final String FORWARDED = "forwarded";
    private static final String REAL_IP = "x-real-ip";
    private static final String HTTPS = "https";

    private final List<AddressBlock> trusted;
    private final ProxyHeader header;

    public ClientAddressResolver(HttpSettings settings) {
        this(settings.trustedProxies(), settings.proxyHeader());
    }

    ClientAddressResolver(List<AddressBlock> trusted, ProxyHeader header) {
        this.trusted = List.copyOf(trusted);
        this.header = header;
    }

    /**
     * One hop as recorded by a proxy.
     *
     * @param address null if the value is not an IP address, such as {@code unknown}
     * @param proto null if the protocol is not given, which is treated as unencrypted
     */
    private record Hop(
            @Nullable InetAddress address, @Nullable String proto) {}

    /** @param peer the direct peer of the connection; its headers are used only if it is a trusted proxy */
    public Origin of(Origin peer, HttpProtocol protocol, Headers headers) {
        if (!ProxySigns.isProxied(protocol, headers) && !isListedAlone(peer)) {
            return peer;
        }
        List<Hop> hops = header == ProxyHeader.FORWARDED
                ? forwarded(headers.all(FORWARDED))
                : forwardedFor(headers.all(FORWARDED_FOR), headers.all(FORWARDED_PROTO));
        if (hops.isEmpty() || !isTrusted(peer)) {
            boolean secure = peer.secure() && hops.stream().noneMatch(hop -> "http".equals(hop.proto()));
            return new Origin(peer.address(), secure, secure ? peer.tlsVersion() : null, true);
        }
        Origin known = peer;
        for (int i = hops.size() - 1; i >= 0; i--) {
            Hop hop = hops.get(i);
            known = new Origin(hop.address(), HTTPS.equals(hop.proto()), null, hop.address() == null);
            if (hop.address() == null || !isTrusted(hop.address())) {
                break;
            }
        }
        // The logs keep the address, because most proxies pass on an X-Real-IP that the client has sent.
        return contradictsRealIp(known, headers) ? new Origin(known.address(), known.secure(), null, true) : known;
    }

    /** A listed address is a proxy. A listed network may also contain clients that connect directly. */
    private boolean isListedAlone(Origin peer) {
        return trusted.stream()
                .anyMatch(block -> block.address().equals(peer.address())
                        && block.prefixBits() == Byte.SIZE * block.address().getAddress().length);
    }

    /** A proxy that sets only X-Real-IP passes on the list that the client has sent. */
    private boolean contradictsRealIp(Origin client, Headers headers) {
        return headers.all(REAL_IP).stream()
                .flatMap(text -> address(text.strip()).stream())
                .anyMatch(real -> !real.equals(client.address()) && !isTrusted(real));
    }

    public boolean isTrusted(Origin peer) {
        return peer.address() != null && isTrusted(peer.address());
    }

    private boolean isTrusted(InetAddress address) {
        return trusted.stream().anyMatch(block -> block.contains(address));
    }

    /** Parses X-Forwarded-For. X-Forwarded-Proto has no entry per hop, so its last value is used for all hops. */
    private static List<Hop> forwardedFor(List<String> addresses, List<String> protos) {
        List<String> words = atCommas(protos);
        String proto = words.isEmpty() ? null : words.getLast().strip().toLowerCase(Locale.ROOT);
        return atCommas(addresses).stream()
                .map(text -> new Hop(address(text.strip()).orElse(null), proto))
                .toList();
    }

    /** Parses elements such as {@code for=192.0.2.60;proto=https}, whose values may be quoted (RFC 7239 section 4). */
    private static List<Hop> forwarded(List<String> lines) {
        List<Hop> hops = new ArrayList<>();
        for (String element :
                lines.stream().flatMap(line -> split(line, ',').stream()).toList()) {
            String address = null;
            String proto = null;
            for (String pair : split(element, ';')) {
                int equals = pair.indexOf('=');
                String name = pair.substring(0, Math.max(0, equals)).strip().toLowerCase(Locale.ROOT);
                String value = unquoted(pair.substring(equals + 1).strip());
                if (name.equals("for")) {
                    address = value;
                } else if (name.equals("proto")) {
                    proto = value.toLowerCase(Locale.ROOT);
                }
            }
            hops.add(new Hop(address == null ? null : address(address).orElse(null), proto));
        }
        return hops;
    }

    private static String unquoted(String value) {
        return value.length() >= 2 && value.startsWith("\"") && value.endsWith("\"")
                ? value.substring(1, value.length() - 1)
                : value;
    }

    /** Splits at every comma, even inside quotes, so that a client's unclosed quote cannot hide a proxy's entry. */
    private static List<String> atCommas(List<String> lines) {
        return lines.stream().flatMap(line -> Stream.of(line.split(",", -1))).toList();
    }

    /** Splits outside quotes. Scans from the end, so that a client's unclosed quote cannot hide the proxy's entry. */
    private static List<String> split(String line, char separator) {
        List<String> parts = new ArrayList<>();
        boolean quoted = false;
        int end = line.length();
        for (int i = end - 1; i >= 0; i--) {
            char c = line.charAt(i);
            if (c == '"' && !(quoted && isEscaped(line, i))) {
                quoted = !quoted;
            } else if (c == separator && !quoted) {
                parts.add(line.substring(i + 1, end));
                end = i;
            }
        }
        parts.add(line.substring(0, end));
        Collections.reverse(parts);
        return parts;
    }

    private static boolean isEscaped(String line, int at) {
        int start = at;
        while (start > 0 && line.charAt(start - 1) == '\\') {
            start--;
        }
        return (at - start) % 2 == 1;
    }

    /**
     * Parses an IPv4 or IPv6 address with an optional port, such as {@code 192.0.2.1} or {@code [2001:db8::1]:4711}.
     */
    private static Optional<InetAddress> address(String text) {
        if (text.startsWith("[")) {
            int end = text.indexOf(']');
            return end < 0 ? Optional.empty() : AddressBlock.parseAddress(text.substring(1, end));
        }
        int colon = text.indexOf(':');
        boolean port = colon >= 0 && colon == text.lastIndexOf(':');
        return AddressBlock.parseAddress(port ? text.substring(0, colon) : text);
    }
}
