package flare.auth.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.BadJWSException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import com.nimbusds.jwt.proc.ExpiredJWTException;
import flare.model.user.ExternalIdentity;
import java.text.ParseException;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A parsed JSON Web Token whose signature and claims are not yet checked. Keys come only from the provider: the header
 * fields {@code jku}, {@code x5u} and {@code jwk} are ignored.
 */
final class UnverifiedToken {

    private static final int MAX_SUBJECT_LENGTH = 255;

    private static final Set<JWSAlgorithm> ALGORITHMS = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512);

    private final SignedJWT jwt;
    private final JWTClaimsSet claims;

    private UnverifiedToken(SignedJWT jwt, JWTClaimsSet claims) {
        this.jwt = jwt;
        this.claims = claims;
    }

    static UnverifiedToken parse(String text) {
        UnverifiedToken token;
        try {
            SignedJWT jwt = SignedJWT.parse(text);
            token = new UnverifiedToken(jwt, jwt.getJWTClaimsSet());
        } catch (ParseException | RuntimeException e) {
            // The library's message is discarded, because it may quote the token.
            throw OidcException.invalid("The token is not a signed JSON Web Token");
        }
        JWSAlgorithm algorithm = token.jwt.getHeader().getAlgorithm();
        if (!ALGORITHMS.contains(algorithm)) {
            throw OidcException.invalid("The token is signed with the algorithm " + OidcException.quote(algorithm)
                    + ". Only the RS, PS and ES algorithms are accepted");
        }
        return token;
    }

    String issuer() {
        return Objects.requireNonNullElse(claims.getIssuer(), "");
    }

    List<String> audiences() {
        return claims.getAudience().stream().filter(Objects::nonNull).toList();
    }

    String text() {
        return jwt.getParsedString();
    }

    /** Returns a test for the key that the token's header names. The test does not refer to the parsed token. */
    Predicate<SigningKeys> keyTest() {
        JWKMatcher matcher = JWKMatcher.forJWSHeader(keyFields());
        return keys -> keys.has(matcher);
    }

    /** Returns the header fields that select the key. A published key need not have the certificate's thumbprint. */
    private JWSHeader keyFields() {
        JWSHeader header = jwt.getHeader();
        return header.getKeyID() == null
                ? header
                : new JWSHeader.Builder(header.getAlgorithm())
                        .keyID(header.getKeyID())
                        .build();
    }

    /** Checks the signature, the type, the issuer, the audience and the period of validity. */
    Claims verify(SigningKeys keys, String issuer, Set<String> audiences, Instant now) {
        if (!keyTest().test(keys)) {
            throw OidcException.invalid("The token is signed with a key that the provider does not publish");
        }
        DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
        JWSVerificationKeySelector<SecurityContext> selector =
                new JWSVerificationKeySelector<>(ALGORITHMS, new ImmutableJWKSet<>(keys.set()));
        processor.setJWSKeySelector((header, context) -> selector.selectJWSKeys(keyFields(), context));
        processor.setJWSTypeVerifier(new DefaultJOSEObjectTypeVerifier<>(
                JOSEObjectType.JWT,
                new JOSEObjectType("application/jwt"),
                new JOSEObjectType("at+jwt"),
                new JOSEObjectType("application/at+jwt"),
                null));
        processor.setJWTClaimsSetVerifier(claimsVerifier(issuer, audiences, now));
        try {
            processor.process(jwt, null);
        } catch (ExpiredJWTException e) {
            throw new OidcException(
                    OidcException.Kind.EXPIRED,
                    "The token expired at " + claims.getExpirationTime().toInstant() + ". The server's time is " + now);
        } catch (BadJWSException e) {
            throw OidcException.invalid("The token's signature is invalid");
        } catch (BadJOSEException | JOSEException e) {
            throw OidcException.invalid("The token failed a check: " + OidcException.quote(e.getMessage()));
        }
        String subject = claims.getSubject();
        if (subject == null || subject.isBlank() || subject.length() > MAX_SUBJECT_LENGTH) {
            throw OidcException.invalid("The token's claim sub must have 1 to " + MAX_SUBJECT_LENGTH + " characters");
        }
        Map<String, Object> values = new HashMap<>(claims.toJSONObject());
        // An issue time in the future would make all later tokens look outdated.
        if (values.get(ExternalIdentity.ISSUED_AT) instanceof Long issued
                && (issued <= 0 || issued > now.getEpochSecond() + ExternalIdentity.MAX_CLOCK_SKEW_SECONDS)) {
            values.remove(ExternalIdentity.ISSUED_AT);
        }
        return new Claims(values);
    }

    /** The sets are mutable copies, because the library asks them whether they contain null. */
    private static DefaultJWTClaimsVerifier<SecurityContext> claimsVerifier(
            String issuer, Set<String> audiences, Instant now) {
        JWTClaimsSet exact = new JWTClaimsSet.Builder().issuer(issuer).build();
        Set<String> required = new HashSet<>(List.of("sub", "exp"));
        DefaultJWTClaimsVerifier<SecurityContext> verifier =
                new DefaultJWTClaimsVerifier<>(new HashSet<>(audiences), exact, required, null) {
                    @Override
                    protected Date currentTime() {
                        return Date.from(now);
                    }

                    // The library counts a claim as present even if its value is null.
                    @Override
                    public void verify(JWTClaimsSet claims, SecurityContext context) throws BadJWTException {
                        super.verify(claims, context);
                        if (claims.getExpirationTime() == null) {
                            throw new BadJWTException("JWT has no expiration time");
                        }
                    }
                };
        verifier.setMaxClockSkew(ExternalIdentity.MAX_CLOCK_SKEW_SECONDS);
        return verifier;
    }
}
