package flare.auth.sigv4;

import flare.model.PercentCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Client-side signing of S3 requests and presigned URLs. */
public final class Signer {

    private static final String TOKEN_FIELD = "x-amz-security-token";
    private static final String TOKEN_PARAMETER = "X-Amz-Security-Token";

    private final AccessKeyId accessKey;
    private final SecretKey secret;
    private final String region;
    private final Optional<String> sessionToken;

    public Signer(AccessKeyId accessKey, SecretKey secret, String region) {
        this(accessKey, secret, region, Optional.empty());
    }

    private Signer(AccessKeyId accessKey, SecretKey secret, String region, Optional<String> sessionToken) {
        this.accessKey = accessKey;
        this.secret = secret;
        this.region = region;
        this.sessionToken = sessionToken;
    }

    /** Returns a signer for temporary credentials, which adds the token to requests and URLs. */
    public Signer withSessionToken(String token) {
        return new Signer(accessKey, secret, region, Optional.of(token));
    }

    /** Returns the request with signature headers added. All of its headers are signed, including Host. */
    public WireRequest sign(WireRequest request, Payload payload, Instant time) {
        Map<String, List<String>> headers = new TreeMap<>(request.headers());
        headers.put(AuthorizationHeader.DATE_HEADER, List.of(AmzDate.format(time)));
        headers.put(AuthorizationHeader.PAYLOAD_HEADER, List.of(payload.text()));
        sessionToken.ifPresent(token -> headers.put(TOKEN_FIELD, List.of(token)));
        WireRequest dated = new WireRequest(request.method(), request.rawPath(), request.rawQuery(), headers);
        Credential credential = credential(time);
        List<String> names = List.copyOf(headers.keySet());
        Signature signature = signature(dated, names, payload, credential, time);
        headers.put(
                AuthorizationHeader.NAME,
                List.of(SigningKey.ALGORITHM + " Credential=" + credential.text() + ", SignedHeaders="
                        + String.join(";", names) + ", Signature=" + signature.text()));
        return new WireRequest(request.method(), request.rawPath(), request.rawQuery(), headers);
    }

    /**
     * Returns the request with signature parameters added. Its headers are signed and must be sent unchanged. The
     * payload is unsigned unless the request has an {@code x-amz-content-sha256} header.
     */
    public WireRequest presign(WireRequest request, Instant time, Duration validFor) {
        Credential credential = credential(time);
        List<String> names = List.copyOf(new TreeSet<>(request.headers().keySet()));
        List<String> query = new ArrayList<>();
        if (!request.rawQuery().isEmpty()) {
            query.add(request.rawQuery());
        }
        query.add(parameter(PresignedQuery.ALGORITHM, SigningKey.ALGORITHM));
        query.add(parameter(PresignedQuery.CREDENTIAL, credential.text()));
        query.add(parameter(PresignedQuery.DATE, AmzDate.format(time)));
        query.add(parameter(PresignedQuery.EXPIRES, Long.toString(validFor.toSeconds())));
        query.add(parameter(PresignedQuery.SIGNED_HEADERS, String.join(";", names)));
        sessionToken.ifPresent(token -> query.add(parameter(TOKEN_PARAMETER, token)));
        WireRequest unsigned = withQuery(request, String.join("&", query));
        Payload payload = request.values(AuthorizationHeader.PAYLOAD_HEADER).stream()
                .findFirst()
                .map(Payload::new)
                .orElse(Payload.UNSIGNED);
        Signature signature = signature(unsigned, names, payload, credential, time);
        query.add(parameter(PresignedQuery.SIGNATURE, signature.text()));
        return withQuery(request, String.join("&", query));
    }

    private Signature signature(
            WireRequest request, List<String> names, Payload payload, Credential credential, Instant time) {
        // The first candidate has the path and query exactly as they will be sent.
        String canonical = CanonicalRequest.candidates(
                        request, QueryText.parse(request.rawQuery()), names, payload.text())
                .get(0);
        return key(credential).signRequest(time, canonical);
    }

    SigningKey key(Credential credential) {
        return new SigningKey(secret, credential.scope());
    }

    Credential credential(Instant time) {
        return new Credential(accessKey, new CredentialScope(AmzDate.dayOf(time), region, CredentialScope.S3));
    }

    private static WireRequest withQuery(WireRequest request, String query) {
        return new WireRequest(request.method(), request.rawPath(), query, request.headers());
    }

    private static String parameter(String name, String value) {
        return name + "=" + PercentCode.encodeQuery(value);
    }
}
