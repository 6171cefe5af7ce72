package flare.auth.sigv4;

import flare.model.user.AccessKeyText;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the signatures of requests and forms in two steps. {@link #claim} parses the signature and identifies the
 * access key. {@link #verify} checks it with that key's secret, and is the only source of a {@link VerifiedRequest}.
 */
public final class Verifier {

    /** A dummy secret for unknown access keys. It makes an unknown key take as long to reject as a wrong signature. */
    private static final SecretKey DECOY = SecretKey.of("no key has this secret");

    private static final AccessKeyId DECOY_ACCESS_KEY = new AccessKeyId("nobody");
    private static final String DISCOVERY_REGION = "us-east-1";

    private final Rules rules;
    private final SigningKeys keys = new SigningKeys();

    /** Signatures that Amazon S3 rejects. */
    public enum Extension {
        ANY_REGION,
        VERSION_2_HEADERS,
        OPTIONAL_PAYLOAD_HASH
    }

    /**
     * @param service the service that the credential scope must name
     * @param region the region that the credential scope must name
     * @param maxSkew the maximum difference between the request time and the server time
     * @param version2Urls true to accept presigned URLs with Signature Version 2
     */
    public record Rules(
            String service, String region, Duration maxSkew, boolean version2Urls, Set<Extension> extensions) {

        public Rules {
            if (!CredentialScope.isRegion(region) || maxSkew.isNegative()) {
                throw new IllegalArgumentException("Invalid region '" + region + "' or negative clock skew");
            }
        }

        public Rules(String service, String region, Duration maxSkew, boolean version2Urls) {
            this(service, region, maxSkew, version2Urls, Set.of());
        }
    }

    public Verifier(Rules rules) {
        this.rules = rules;
    }

    /**
     * Parses the request's signature, or returns empty for an unsigned request. Throws
     * {@link SignatureRejectedException} if the signature is malformed, incomplete, duplicated or for another region.
     */
    public Optional<SignatureClaim> claim(WireRequest request) {
        return claim(request, false, name -> false);
    }

    /**
     * @param discovery true for a request that clients send before they know the region, and sign for us-east-1
     * @param isIgnored returns true for the name of a query parameter that has no effect on the request
     */
    public Optional<SignatureClaim> claim(WireRequest request, boolean discovery, Predicate<String> isIgnored) {
        QueryText query = QueryText.parse(request.rawQuery());
        boolean inHeader = request.has(AuthorizationHeader.NAME);
        boolean inQuery = PresignedQuery.isIn(query);
        boolean version2 = Version2Claim.isIn(query);
        if (inHeader ? inQuery || version2 : inQuery && version2) {
            throw new SignatureRejectedException(
                    SignatureFault.MULTIPLE_SIGNATURES,
                    "Only one authentication mechanism is allowed, but the request is signed "
                            + (inHeader ? "in the Authorization header and " : "twice ") + "in the query");
        }
        if (inHeader && rules.extensions().contains(Extension.VERSION_2_HEADERS) && Version2Claim.isInHeader(request)) {
            return Optional.of(Version2Claim.parseHeader(request, query, isIgnored));
        }
        if (inHeader) {
            // A body that is not empty then fails its verification.
            Optional<Payload> implied = !request.has(AuthorizationHeader.PAYLOAD_HEADER)
                            && rules.extensions().contains(Extension.OPTIONAL_PAYLOAD_HASH)
                    ? Optional.of(Payload.of(new byte[0]))
                    : Optional.empty();
            return Optional.of(checkRegion(
                    AuthorizationHeader.parse(request, rules.service(), implied),
                    discovery,
                    SignatureFault.HEADER_MALFORMED));
        }
        if (inQuery) {
            return Optional.of(checkRegion(
                    PresignedQuery.parse(request, query, rules.service()), discovery, SignatureFault.QUERY_MALFORMED));
        }
        if (version2 && !rules.version2Urls()) {
            throw new SignatureRejectedException(
                    SignatureFault.UNSUPPORTED_SCHEME,
                    "This server does not accept URLs presigned with Signature Version 2. Use Signature Version 4");
        }
        return version2 ? Optional.of(Version2Claim.parse(request, query, isIgnored)) : Optional.empty();
    }

    /**
     * Parses the Authorization header of a request whose body has already been read, and accepts any region. Throws
     * {@link SignatureRejectedException} if the header is missing or malformed.
     *
     * @param bodyHash the hash of the received body, which the signature must cover
     */
    public SignatureClaim claimInAnyRegion(WireRequest request, Payload bodyHash) {
        return AuthorizationHeader.parse(request, rules.service(), Optional.of(bodyHash));
    }

    /**
     * @param secret the secret for the claim's access key, or null if that key does not exist
     * @throws SignatureRejectedException unless the signature is valid at {@code now}
     */
    public VerifiedRequest verify(SignatureClaim claim, @Nullable SecretKey secret, Instant now) {
        if (claim instanceof Version4Claim version4) {
            return verifyVersion4(version4, secret, now);
        }
        return verifyVersion2((Version2Claim) claim, secret, now);
    }

    private VerifiedRequest verifyVersion4(Version4Claim claim, @Nullable SecretKey secret, Instant now) {
        requireTime(claim, now);
        SigningKey key = key(claim.credential(), secret);
        boolean match = false;
        for (String candidate : CanonicalRequest.candidates(claim)) {
            match |= key.signRequest(claim.time(), candidate).matches(claim.signature());
        }
        boolean dateMatchesScope =
                AmzDate.dayOf(claim.time()).equals(claim.credential().scope().date());
        requireMatch(match && dateMatchesScope, claim, secret, () -> MismatchDetails.of(claim));
        return new VerifiedRequest(claim, key);
    }

    private VerifiedRequest verifyVersion2(Version2Claim claim, @Nullable SecretKey secret, Instant now) {
        if (claim.location() == SignatureClaim.Location.QUERY) {
            requireUnexpired(claim.time(), now, Map.of());
        } else if (Duration.between(claim.time(), now).abs().compareTo(rules.maxSkew()) > 0) {
            throw new SignatureRejectedException(
                    SignatureFault.TIME_SKEWED,
                    "The request time " + claim.time() + " is too far from the server time " + now,
                    () -> skew(claim.time(), now));
        }
        boolean match = false;
        List<String> candidates = claim.stringsToSign();
        for (String candidate : candidates) {
            match |= orDecoy(secret).signVersion2(candidate).matches(claim.signature());
        }
        requireMatch(match, claim, secret, () -> MismatchDetails.of(claim));
        return new VerifiedRequest(claim);
    }

    private static void requireMatch(
            boolean match, SignatureClaim claim, @Nullable SecretKey secret, Supplier<Map<String, String>> details) {
        requireKnown(claim.accessKey(), secret);
        if (!match) {
            String names = claim instanceof Version4Claim version4
                    ? " (" + String.join(", ", version4.signedHeaders()) + ")"
                    : "";
            throw new SignatureRejectedException(
                    SignatureFault.SIGNATURE_MISMATCH,
                    "The request signature does not match for access key " + claim.accessKey() + " and host '"
                            + String.join(",", claim.request().values("host"))
                            + "'. Check that the secret key is correct, and that the signed headers" + names
                            + " have the values that were signed. A proxy may have changed them",
                    details);
        }
    }

    /**
     * Parses the signature of a POST form, or returns empty for a form without a policy. Throws
     * {@link SignatureRejectedException} with FORM_MALFORMED or UNSUPPORTED_SCHEME.
     *
     * @param fields the form fields by lower-case name
     */
    public Optional<FormClaim> formClaim(Map<String, String> fields) {
        Optional<FormClaim> claim = FormClaim.parse(fields, rules.service());
        claim.flatMap(FormClaim::credential)
                .ifPresent(credential -> requireRegion(credential, SignatureFault.FORM_MALFORMED));
        return claim;
    }

    /**
     * Verifies the signature and returns the policy's JSON. The signing time is not checked, because a form stays valid
     * until its policy expires.
     *
     * @param secret the secret for the claim's access key, or null if that key does not exist
     */
    public String verifyForm(FormClaim claim, @Nullable SecretKey secret) {
        Optional<Credential> credential = claim.credential();
        Signature match = credential.isPresent()
                ? key(credential.get(), secret).sign(claim.policy())
                : orDecoy(secret).signVersion2(claim.policy());
        requireKnown(claim.accessKey(), secret);
        if (!match.matches(claim.signature()) || !claim.dateMatchesScope()) {
            throw new SignatureRejectedException(
                    SignatureFault.SIGNATURE_MISMATCH,
                    "The policy signature does not match for access key " + claim.accessKey()
                            + ". Check that the secret key is correct and that the policy was not changed after signing",
                    () -> MismatchDetails.of(claim));
        }
        return claim.policyText();
    }

    private static SecretKey orDecoy(@Nullable SecretKey secret) {
        return secret == null ? DECOY : secret;
    }

    private SigningKey key(Credential credential, @Nullable SecretKey secret) {
        // Cache the signing key of the dummy secret too. If it were derived for every request, the response time would
        // reveal that the access key is unknown.
        return secret == null
                ? keys.of(new Credential(DECOY_ACCESS_KEY, credential.scope()), DECOY)
                : keys.of(credential, secret);
    }

    private void requireTime(Version4Claim claim, Instant now) {
        boolean presigned = claim.location() == SignatureClaim.Location.QUERY;
        if (claim.time().isAfter(now.plus(rules.maxSkew()))) {
            throw new SignatureRejectedException(
                    presigned ? SignatureFault.NOT_YET_VALID : SignatureFault.TIME_SKEWED,
                    "The request time " + claim.time() + " is too far ahead of the server time " + now,
                    () -> skew(claim.time(), now));
        }
        if (presigned) {
            requireUnexpired(
                    claim.time().plus(claim.validFor()),
                    now,
                    Map.of(
                            PresignedQuery.EXPIRES,
                            Long.toString(claim.validFor().toSeconds())));
        }
        if (!presigned && claim.time().isBefore(now.minus(rules.maxSkew()))) {
            throw new SignatureRejectedException(
                    SignatureFault.TIME_SKEWED,
                    "The request time " + claim.time() + " is too far behind the server time " + now,
                    () -> skew(claim.time(), now));
        }
    }

    private Map<String, String> skew(Instant requested, Instant now) {
        return Map.of(
                "RequestTime", AmzDate.format(requested),
                "ServerTime", seconds(now),
                "MaxAllowedSkewMilliseconds", Long.toString(rules.maxSkew().toMillis()));
    }

    private static void requireUnexpired(Instant end, Instant now, Map<String, String> extraDetails) {
        if (now.isAfter(end)) {
            throw new SignatureRejectedException(
                    SignatureFault.EXPIRED,
                    "Request has expired: the URL was valid until " + end + ", and the server time is " + now,
                    () -> {
                        Map<String, String> times = new LinkedHashMap<>(extraDetails);
                        times.put("Expires", seconds(end));
                        times.put("ServerTime", seconds(now));
                        return times;
                    });
        }
    }

    private static String seconds(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static void requireKnown(AccessKeyId accessKey, @Nullable SecretKey secret) {
        if (secret == null) {
            throw new SignatureRejectedException(
                    SignatureFault.UNKNOWN_ACCESS_KEY,
                    describeUnknown(accessKey),
                    () -> Map.of("AWSAccessKeyId", accessKey.redacted()));
        }
    }

    /** A temporary access key is unknown only without a token, because a wrong token fails before the signature check. */
    private static String describeUnknown(AccessKeyId accessKey) {
        if (accessKey.looksTemporary()) {
            return "The access key " + accessKey
                    + " is temporary, but the request has no session token. Give the client"
                    + " the token from the same STS response, for example in AWS_SESSION_TOKEN";
        }
        String message = "The access key " + accessKey.redacted() + " does not exist";
        return AccessKeyText.mayBeSecret(accessKey.text())
                ? message + ". Only its beginning is shown, in case the access key and the secret key were swapped"
                : message;
    }

    private SignatureClaim checkRegion(Version4Claim claim, boolean discovery, SignatureFault malformed) {
        if (!discovery || !claim.credential().scope().region().equals(DISCOVERY_REGION)) {
            requireRegion(claim.credential(), malformed);
        }
        return claim;
    }

    private void requireRegion(Credential credential, SignatureFault malformed) {
        String region = credential.scope().region();
        if (!rules.extensions().contains(Extension.ANY_REGION) && !region.equals(rules.region())) {
            throw new SignatureRejectedException(
                    malformed,
                    "the region '" + region + "' is wrong; expecting '" + rules.region() + "'",
                    () -> Map.of("Region", rules.region()));
        }
    }
}
