package flare.auth.sigv4;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Parses and validates the list of headers that a signature covers. */
final class SignedHeaders {

    /** The same limit as the HTTP layer's maximum number of headers. */
    static final int MAX_HEADERS = 256;

    private static final String HOST = "host";
    private static final String AMZ_PREFIX = "x-amz-";

    private SignedHeaders() {}

    /** Parses a list such as {@code host;x-amz-date}. The names must be sorted, unique and in lower case. */
    static List<String> parse(String text, SignatureFault malformed) {
        List<String> names = List.of(text.split(";", MAX_HEADERS + 1));
        String last = "";
        for (String name : names) {
            if (!isName(name) || name.compareTo(last) <= 0 || names.size() > MAX_HEADERS) {
                throw new SignatureRejectedException(
                        malformed,
                        "SignedHeaders must be a sorted list of at most " + MAX_HEADERS
                                + " unique lower-case names, separated by ';'");
            }
            last = name;
        }
        return names;
    }

    /**
     * Checks that the signature covers the required headers, and that every signed header is present. Host must be
     * signed, so that the signature cannot be used at another endpoint. Every {@code x-amz-*} header must be signed, so
     * that none can be added in transit.
     */
    static Version4Claim requireCovered(Version4Claim claim) {
        WireRequest request = claim.request();
        List<String> signedHeaders = claim.signedHeaders();
        List<String> unsigned = new ArrayList<>(0);
        if (!signedHeaders.contains(HOST)) {
            unsigned.add(HOST);
        }
        for (String name : request.headers().keySet()) {
            if (name.startsWith(AMZ_PREFIX) && !signedHeaders.contains(name)) {
                unsigned.add(name);
            }
        }
        if (!unsigned.isEmpty()) {
            String names = unsigned.stream().sorted().collect(Collectors.joining(", "));
            throw new SignatureRejectedException(
                    SignatureFault.HEADERS_NOT_SIGNED,
                    "There were headers present in the request which were not signed: " + names,
                    () -> Map.of("HeadersNotSigned", names));
        }
        for (String name : signedHeaders) {
            if (!request.has(name)) {
                throw new SignatureRejectedException(
                        SignatureFault.SIGNATURE_MISMATCH,
                        "The signed header " + name + " is missing from the request (access key "
                                + claim.accessKey().redacted()
                                + "). The client must send it, and a proxy must not remove it",
                        () -> MismatchDetails.beforeKeyLookup(claim));
            }
        }
        return claim;
    }

    private static boolean isName(String name) {
        return !name.isEmpty() && name.chars().allMatch(c -> c > ' ' && c < 0x7F && c != ':' && (c < 'A' || c > 'Z'));
    }
}
