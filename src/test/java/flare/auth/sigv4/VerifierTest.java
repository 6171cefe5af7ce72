package flare.auth.sigv4;

import static flare.auth.sigv4.Examples.PLAIN;
import static flare.auth.sigv4.Examples.PRESIGNED;
import static flare.auth.sigv4.Examples.SECRET;
import static flare.auth.sigv4.Examples.SIGNER;
import static flare.auth.sigv4.Examples.TIME;
import static flare.auth.sigv4.Examples.claimFault;
import static flare.auth.sigv4.Examples.errorOf;
import static flare.auth.sigv4.Examples.faultOf;
import static flare.auth.sigv4.Examples.request;
import static flare.auth.sigv4.Examples.verifiedClaim;
import static flare.auth.sigv4.Examples.verifier;
import static flare.auth.sigv4.Examples.verify;
import static flare.auth.sigv4.Examples.with;
import static flare.auth.sigv4.Examples.withTarget;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.testing.Seed;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VerifierTest {

    private static final WireRequest SIGNED = SIGNER.sign(PLAIN, Payload.UNSIGNED, TIME);

    @Test
    void identifiesTheSigner() {
        SignatureClaim claim = verifiedClaim(SIGNED, TIME);
        assertThat(claim.accessKey()).isEqualTo(Examples.ACCESS_KEY);
        assertThat(claim.location()).isEqualTo(SignatureClaim.Location.HEADER);
        assertThat(verifiedClaim(PRESIGNED, TIME).location()).isEqualTo(SignatureClaim.Location.QUERY);
    }

    @Test
    void rejectsSignatureForAnotherService() {
        Verifier sts = new Verifier(new Verifier.Rules("sts", Examples.REGION, Examples.SKEW, true));
        assertThatThrownBy(() -> sts.claim(SIGNED)).hasMessageContaining("'sts/aws4_request'");
        assertThatThrownBy(() -> sts.claim(PRESIGNED)).hasMessageContaining("'sts/aws4_request'");
    }

    @Test
    void findsNoSignatureInUnsignedRequest() {
        assertThat(verifier().claim(PLAIN)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " "})
    void rejectsAnEmptyAuthorization(String value) {
        assertThat(claimFault(with(SIGNED, "authorization", value))).isEqualTo(SignatureFault.NOT_SIGNED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "AWS HAHA",
                "AWS AKIAIOSFODNN7EXAMPLE:frJIUN8DYpKDtOLCwo//yllqDzg=",
                "AWS4-ECDSA-P256-SHA256 Credential=x",
                "AWS4-HMAC-SHA256"
            })
    void rejectsOtherSchemes(String value) {
        assertThat(claimFault(with(SIGNED, "authorization", value))).isEqualTo(SignatureFault.UNSUPPORTED_SCHEME);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Bearer token", "Basic eDp5", "\u0007"})
    void rejectsNonAwsSchemesWithoutEchoingPasswords(String value) {
        SignatureRejectedException error = errorOf(() -> verifier().claim(with(SIGNED, "authorization", value)));
        assertThat(error.fault()).isEqualTo(SignatureFault.NO_SIGNATURE);
        assertThat(error.details())
                .containsEntry("ArgumentName", "Authorization")
                .containsEntry("ArgumentValue", value.contains(" ") ? value.split(" ", 2)[0] : "REDACTED");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/us-east-1/|/",
                "/aws4_request|/aws4_request/more",
                "aws4_request|aws3_request",
                "/s3/|/iam/",
                "/us-east-1/|/eu-west-1/",
                "/us-east-1/|/us east/",
                "20130524|2013524",
                "20130524|20131324",
                "20130524|+2013052",
                "AKIA|AK<A",
                "Credential=|Credentials=",
                "Credential=|'Credential= '",
                ", SignedHeaders|; SignedHeaders",
                "SignedHeaders=host;x|SignedHeaders=x",
                "Signature=|Signature=,Signature=",
                "Signature=|Signature",
                "SignedHeaders=|SignedHeaders=Host;",
                "host;|host;host;",
                "host;x-amz-content-sha256|x-amz-content-sha256;host",
                "host;|host;;"
            })
    void rejectsAMalformedAuthorization(String part, String instead) {
        String right = SIGNED.values("authorization").get(0);
        assertThat(right).contains(part);
        SignatureFault fault = claimFault(with(SIGNED, "authorization", right.replace(part, instead)));
        assertThat(fault)
                .isEqualTo(
                        instead.equals("SignedHeaders=x")
                                ? SignatureFault.HEADERS_NOT_SIGNED
                                : SignatureFault.HEADER_MALFORMED);
    }

    @Test
    void rejectsDuplicateOrOversizedAuthorization() {
        String right = SIGNED.values("authorization").get(0);
        assertThat(claimFault(with(SIGNED, "authorization", right, right))).isEqualTo(SignatureFault.HEADER_MALFORMED);
        String padding = " ".repeat(AuthorizationHeader.MAX_LENGTH);
        assertThat(claimFault(with(SIGNED, "authorization", right + padding)))
                .isEqualTo(SignatureFault.HEADER_MALFORMED);
    }

    @Test
    void rejectsTooManySignedHeaders() {
        String many = "host;"
                + String.join(
                        ";",
                        java.util.stream.IntStream.range(0, SignedHeaders.MAX_HEADERS)
                                .mapToObj(i -> String.format(Locale.ROOT, "x%03d", i))
                                .toList());
        String authorization = SIGNED.values("authorization").get(0).replace("host;", many + ";");
        assertThat(claimFault(with(SIGNED, "authorization", authorization))).isEqualTo(SignatureFault.HEADER_MALFORMED);
    }

    @Test
    void rejectsUnknownAccessKeyEvenWithCorrectSignature() {
        Verifier verifier = verifier();
        SignatureClaim claim = verifier.claim(SIGNED).orElseThrow();
        assertThat(faultOf(() -> verifier.verify(claim, null, TIME))).isEqualTo(SignatureFault.UNKNOWN_ACCESS_KEY);
    }

    @Test
    void rejectsAnotherSecret() {
        Verifier verifier = verifier();
        SignatureClaim claim = verifier.claim(SIGNED).orElseThrow();
        assertThat(faultOf(() -> verifier.verify(claim, SecretKey.of("another secret"), TIME)))
                .isEqualTo(SignatureFault.SIGNATURE_MISMATCH);
    }

    @Test
    void rejectsAnUpperCaseATruncatedAndALongerSignature() {
        String right = SIGNED.values("authorization").get(0);
        int at = right.indexOf("Signature=") + "Signature=".length();
        String signature = right.substring(at);
        for (String wrong : List.of(
                signature.toUpperCase(Locale.ROOT), signature.substring(1), signature + "0", "0".repeat(64), "x")) {
            WireRequest forged = with(SIGNED, "authorization", right.substring(0, at) + wrong);
            assertThat(faultOf(() -> verify(forged, TIME))).isEqualTo(SignatureFault.SIGNATURE_MISMATCH);
        }
    }

    @Test
    void rejectsAScopeOfAnotherDay() {
        WireRequest forged = with(
                SIGNED, "authorization", SIGNED.values("authorization").get(0).replace("20130524", "20130523"));
        assertThat(faultOf(() -> verify(forged, TIME))).isEqualTo(SignatureFault.SIGNATURE_MISMATCH);
    }

    @Test
    void rejectsAScopeOfAnotherDayThatIsSignedWithThatDaysKey() {
        CredentialScope yesterday = new CredentialScope(AmzDate.dayOf(TIME).minusDays(1), Examples.REGION, "s3");
        Version4Claim claim = (Version4Claim) verifier().claim(SIGNED).orElseThrow();
        String canonical = CanonicalRequest.candidates(
                        SIGNED, QueryText.parse(SIGNED.rawQuery()), claim.signedHeaders(), "UNSIGNED-PAYLOAD")
                .get(0);
        SignatureClaim forged = new Version4Claim(
                SIGNED,
                claim.location(),
                new Credential(Examples.ACCESS_KEY, yesterday),
                claim.signedHeaders(),
                new SigningKey(SECRET, yesterday).signRequest(TIME, canonical),
                TIME,
                Duration.ZERO,
                claim.payload());
        assertThat(faultOf(() -> verifier().verify(forged, SECRET, TIME))).isEqualTo(SignatureFault.SIGNATURE_MISMATCH);
    }

    @Test
    void allowsClockSkewUpToTheLimit() {
        Duration more = Examples.SKEW.plusSeconds(1);
        assertThat(verify(SIGNED, TIME.plus(Examples.SKEW))).isNotNull();
        assertThat(verify(SIGNED, TIME.minus(Examples.SKEW))).isNotNull();
        assertThat(faultOf(() -> verify(SIGNED, TIME.plus(more)))).isEqualTo(SignatureFault.TIME_SKEWED);
        assertThat(faultOf(() -> verify(SIGNED, TIME.minus(more)))).isEqualTo(SignatureFault.TIME_SKEWED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "20130524",
                "2013-05-24T00:00:00Z",
                "20130524T000000",
                "20130524T240000Z",
                "20130230T000000Z",
                "20130524T00000\u0661Z",
                "-0130524T000000Z",
                "Fri, 24 May 2013 00:00:00 GMT"
            })
    void rejectsInvalidDate(String date) {
        assertThat(claimFault(with(SIGNED, "x-amz-date", date))).isEqualTo(SignatureFault.NO_DATE);
    }

    @Test
    void rejectsMissingOrDuplicateDate() {
        assertThat(claimFault(with(SIGNED, "x-amz-date"))).isEqualTo(SignatureFault.NO_DATE);
        assertThat(claimFault(with(SIGNED, "x-amz-date", "20130524T000000Z", "20130524T000000Z")))
                .isEqualTo(SignatureFault.NO_DATE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Fri, 24 May 2013 00:00:00 GMT", "Fri, 24 May 2013 00:00:00 -0000", "20130524T000000Z"})
    void fallsBackToDateHeader(String date) {
        WireRequest dated =
                with(request("GET", "/k", "host", "h", "x-amz-content-sha256", "UNSIGNED-PAYLOAD"), "date", date);
        List<String> names = List.of("date", "host", "x-amz-content-sha256");
        SigningKey key = new SigningKey(SECRET, new CredentialScope(AmzDate.dayOf(TIME), Examples.REGION, "s3"));
        Signature signature = key.signRequest(
                TIME,
                CanonicalRequest.candidates(dated, QueryText.parse(""), names, "UNSIGNED-PAYLOAD")
                        .get(0));
        WireRequest signed = with(
                dated,
                "authorization",
                "AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request,SignedHeaders="
                        + String.join(";", names) + ",Signature=" + signature.text());
        assertThat(verifiedClaim(signed, TIME).accessKey()).isEqualTo(Examples.ACCESS_KEY);
    }

    @Test
    void rejectsAnUnsignedHostAndUnsignedAmzHeaders() {
        String authorization = SIGNED.values("authorization").get(0);
        assertThat(claimFault(with(SIGNED, "authorization", authorization.replace("=host;", "="))))
                .isEqualTo(SignatureFault.HEADERS_NOT_SIGNED);
        assertThat(claimFault(with(SIGNED, "x-amz-acl", "public-read"))).isEqualTo(SignatureFault.HEADERS_NOT_SIGNED);
        assertThat(claimFault(with(PRESIGNED, "x-amz-acl", "public-read")))
                .isEqualTo(SignatureFault.HEADERS_NOT_SIGNED);
    }

    @Test
    void allowsUnsignedHeadersThatHaveNoEffect() {
        WireRequest passedOn = with(with(SIGNED, "x-forwarded-for", "1.2.3.4"), "x-amzn-trace-id", "Root=1");
        assertThat(verifiedClaim(passedOn, TIME).accessKey()).isEqualTo(Examples.ACCESS_KEY);
    }

    @Test
    void rejectsMissingSignedHeader() {
        WireRequest signed = SIGNER.sign(with(PLAIN, "range", "bytes=0-1"), Payload.UNSIGNED, TIME);
        assertThat(claimFault(with(signed, "range"))).isEqualTo(SignatureFault.SIGNATURE_MISMATCH);
    }

    @Test
    void rejectsMissingDuplicateOrUnknownPayloadHash() {
        assertThat(claimFault(with(SIGNED, "x-amz-content-sha256"))).isEqualTo(SignatureFault.NO_PAYLOAD_HASH);
        for (String word : List.of(
                "", "x", "STREAMING-AWS4-ECDSA-P256-SHA256-PAYLOAD", "a".repeat(63), "g".repeat(64), "UNSIGNED")) {
            assertThat(claimFault(with(SIGNED, "x-amz-content-sha256", word)))
                    .isEqualTo(SignatureFault.UNKNOWN_PAYLOAD_HASH);
        }
        assertThat(claimFault(with(SIGNED, "x-amz-content-sha256", Sha256.EMPTY, Sha256.EMPTY)))
                .isEqualTo(SignatureFault.UNKNOWN_PAYLOAD_HASH);
    }

    @Test
    void rejectsChangedPayloadMode() {
        for (Payload payload :
                List.of(Payload.SIGNED_CHUNKS, Payload.UNSIGNED_CHUNKS_WITH_TRAILER, Payload.of(new byte[0]))) {
            WireRequest forged = with(SIGNED, "x-amz-content-sha256", payload.text());
            assertThat(faultOf(() -> verify(forged, TIME))).isEqualTo(SignatureFault.SIGNATURE_MISMATCH);
        }
    }

    @Test
    void rejectsTwoSignatures() {
        WireRequest both =
                with(PRESIGNED, "authorization", SIGNED.values("authorization").get(0));
        assertThat(claimFault(both)).isEqualTo(SignatureFault.MULTIPLE_SIGNATURES);
        WireRequest old = withTarget(SIGNED, "GET", "/k", "AWSAccessKeyId=x&Signature=y&Expires=1");
        assertThat(claimFault(old)).isEqualTo(SignatureFault.MULTIPLE_SIGNATURES);
    }

    @Test
    void acceptsRepeatedParametersInAnyOrder() {
        WireRequest signed = SIGNER.sign(request("GET", "/b?a=2&a=1&a=&b", "host", "h"), Payload.UNSIGNED, TIME);
        for (String query : List.of("a=2&a=1&a=&b", "b=&a&a=1&a=2", "a=1&b&a=2&a=")) {
            assertThat(verify(withTarget(signed, "GET", "/b", query), TIME)).isNotNull();
        }
    }

    @Test
    void revealsNeitherSecretNorExpectedSignature() {
        String right = SIGNED.values("authorization").get(0);
        String signature = right.substring(right.indexOf("Signature=") + "Signature=".length());
        WireRequest forged = with(SIGNED, "authorization", right.replace(signature, "0".repeat(64)));
        assertThatThrownBy(() -> verify(forged, TIME))
                .hasMessageNotContaining(signature)
                .hasMessageNotContaining("wJalr");
        for (Class<?> type : List.of(SecretKey.class, Signature.class)) {
            assertThat(type.getDeclaredMethods())
                    .extracting(java.lang.reflect.Method::getName)
                    .doesNotContain("toString", "equals", "hashCode");
        }
    }

    @Test
    void rejectsInvalidRulesAndKeys() {
        assertThatThrownBy(() -> new Verifier.Rules("s3", "", Examples.SKEW, true))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new AccessKeyId("a/b")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> SecretKey.of("short"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageNotContaining("short");
        assertThatThrownBy(() -> SecretKey.of("x".repeat(SecretKey.MAX_BYTES + 1)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> request("GET", "/a b", "host", "h")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> request("GET", "/", "host", "h\nx:y")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void handlesRandomInputWithoutUnexpectedExceptions() {
        long seed = Seed.VALUE;
        Random random = new Random(seed);
        String authorization = SIGNED.values("authorization").get(0);
        for (int i = 0; i < 20_000; i++) {
            try {
                WireRequest odd = with(
                        withTarget(SIGNED, "GET", SIGNED.rawPath(), garbled(PRESIGNED.rawQuery(), random)),
                        "x-amz-date",
                        garbled("20130524T000000Z", random));
                verifier()
                        .claim(
                                random.nextBoolean()
                                        ? with(odd, "authorization")
                                        : with(
                                                withTarget(odd, "GET", "/", garbled("a=b", random)),
                                                "authorization",
                                                garbled(authorization, random)));
            } catch (SignatureRejectedException refused) {
                assertThat(refused.fault()).isNotNull();
            } catch (IllegalArgumentException notSent) {
                assertThat(notSent)
                        .as("seed %d", seed)
                        .hasMessageMatching("(?s)(Invalid method, path or query|Header).*");
            }
        }
    }

    static String garbled(String text, Random random) {
        StringBuilder out = new StringBuilder(text);
        for (int i = random.nextInt(4); i > 0 && out.length() > 0; i--) {
            int at = random.nextInt(out.length());
            switch (random.nextInt(4)) {
                case 0 -> out.deleteCharAt(at);
                case 1 -> out.insert(at, "%&=;,/ \t\u00fc+-0AZ".charAt(random.nextInt(14)));
                case 2 ->
                    out.setCharAt(at, (char) (random.nextInt(8) == 0 ? random.nextInt(0x3000) : random.nextInt(128)));
                default -> out.insert(at, out.substring(at, Math.min(out.length(), at + random.nextInt(30))));
            }
        }
        return out.toString();
    }
}
