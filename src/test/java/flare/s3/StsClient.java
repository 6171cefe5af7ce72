package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.Payload;
import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.SignedForms;
import flare.auth.sigv4.Signer;
import flare.auth.sigv4.WireRequest;
import flare.model.PercentCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A client for STS and for S3 with temporary credentials. It signs STS requests independently of the server's code, and
 * omits the payload hash header as boto3 does.
 *
 * @param token empty for a permanent access key
 */
public record StsClient(int port, String accessKey, String secretKey, String token) {

    static final String FORM_TYPE = "application/x-www-form-urlencoded; charset=utf-8";

    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    static StsClient root(int port) {
        return new StsClient(port, SignedClient.KEY.text(), SignedClient.SECRET_TEXT, "");
    }

    /** Returns a user policy with one Allow statement. */
    public static String allow(String action, String resource) {
        return UsersPort.policy(
                "{'Effect': 'Allow', 'Action': '" + action + "', 'Resource': 'arn:aws:s3:::" + resource + "'}");
    }

    /** @param parameters alternating names and values */
    static String form(String action, String... parameters) {
        StringBuilder form = new StringBuilder("Action=" + action + "&Version=2011-06-15");
        for (int i = 0; i < parameters.length; i += 2) {
            form.append('&').append(parameters[i]).append('=').append(PercentCode.encodeQuery(parameters[i + 1]));
        }
        return form.toString();
    }

    static String element(RawClient.Response response, String name) {
        Matcher found = Pattern.compile("<" + name + ">([^<]*)<").matcher(response.body());
        assertThat(found.find()).as("%s in %s", name, response.body()).isTrue();
        return found.group(1);
    }

    StsClient withToken(String other) {
        return new StsClient(port, accessKey, secretKey, other);
    }

    StsClient withSecretKey(String other) {
        return new StsClient(port, accessKey, other, token);
    }

    StsClient at(int otherPort) {
        return new StsClient(otherPort, accessKey, secretKey, token);
    }

    RawClient.Response call(String action, String... parameters) throws IOException {
        String body = form(action, parameters);
        return send(sign(post("/", body), body, SignedClient.REGION, "sts"), body);
    }

    public StsClient assumeRole(String... parameters) throws IOException {
        return sessionOf(call("AssumeRole", parameters));
    }

    StsClient sessionOf(RawClient.Response response) {
        return new StsClient(
                port,
                element(response, "AccessKeyId"),
                element(response, "SecretAccessKey"),
                element(response, "SessionToken"));
    }

    static WireRequest post(String target, String body) {
        return SignedClient.request("POST", target, body.length(), "content-type", FORM_TYPE);
    }

    /** Signs a request whose query, if any, is already in canonical form. */
    WireRequest sign(WireRequest request, String body, String region, String service) {
        String stamp = STAMP.format(Instant.now());
        Map<String, List<String>> headers = new TreeMap<>(request.headers());
        headers.put("x-amz-date", List.of(stamp));
        if (!token.isEmpty()) {
            headers.put("x-amz-security-token", List.of(token));
        }
        String names = String.join(";", headers.keySet());
        StringJoiner canonical = new StringJoiner("\n");
        canonical.add(request.method()).add(request.rawPath()).add(request.rawQuery());
        headers.forEach((name, values) -> canonical.add(name + ":" + values.get(0)));
        canonical.add("").add(names).add(sha256(body));
        List<String> scope = List.of(stamp.substring(0, 8), region, service, "aws4_request");
        byte[] key = SignedClient.bytes("AWS4" + secretKey);
        for (String part : scope) {
            key = hmac("HmacSHA256", key, part);
        }
        String text = String.join("\n", "AWS4-HMAC-SHA256", stamp, String.join("/", scope), sha256(canonical + ""));
        headers.put(
                "authorization",
                List.of("AWS4-HMAC-SHA256 Credential=" + accessKey + "/" + String.join("/", scope) + ", SignedHeaders="
                        + names + ", Signature=" + HexFormat.of().formatHex(hmac("HmacSHA256", key, text))));
        return new WireRequest(request.method(), request.rawPath(), request.rawQuery(), headers);
    }

    public Signer signer() {
        Signer signer = new Signer(new AccessKeyId(accessKey), SecretKey.of(secretKey), SignedClient.REGION);
        return token.isEmpty() ? signer : signer.withSessionToken(token);
    }

    /** Sends an S3 request that is signed in its headers. */
    RawClient.Response s3(String method, String target, String body, String... headers) throws IOException {
        WireRequest request = SignedClient.request(method, target, body.length(), headers);
        return send(signer().sign(request, Payload.of(SignedClient.bytes(body)), Instant.now()), body);
    }

    RawClient.Response get(String target) throws IOException {
        return s3("GET", target, "");
    }

    RawClient.Response getPresigned(String target) throws IOException {
        return send(signer().presign(SignedClient.request("GET", target, 0), Instant.now(), Duration.ofDays(7)), "");
    }

    RawClient.Response getPresignedVersion2(String path) throws IOException {
        long expires = Instant.now().plusSeconds(600).getEpochSecond();
        String signature = version2("GET\n\n\n" + expires + "\nx-amz-security-token:" + token + "\n" + path);
        String query = "?AWSAccessKeyId=" + accessKey + "&Expires=" + expires + "&Signature="
                + PercentCode.encodeQuery(signature) + "&x-amz-security-token=" + PercentCode.encodeQuery(token);
        return send(SignedClient.request("GET", path + query, 0), "");
    }

    /** Uploads a POST form with Signature Version 4 or 2. */
    RawClient.Response postForm(String bucket, String key, int version) throws IOException {
        String fields = version == 2 ? "" : """
                , ["starts-with", "$x-amz-algorithm", ""], ["starts-with", "$x-amz-credential", ""],
                ["starts-with", "$x-amz-date", ""]""";
        String json = """
                {"expiration": "2999-01-01T00:00:00Z",
                 "conditions": [{"bucket": "%s"}, {"key": "%s"}, {"x-amz-security-token": "%s"}%s]}""".formatted(bucket, key, token, fields);
        String policy = Base64.getEncoder().encodeToString(SignedClient.bytes(json));
        Map<String, String> signed = version == 2
                ? Map.of(
                        "AWSAccessKeyId", accessKey,
                        "policy", policy,
                        "signature", version2(policy),
                        "x-amz-security-token", token)
                : SignedForms.fields(signer(), policy, Instant.now());
        List<String> all = new ArrayList<>(List.of("key", key));
        signed.forEach((name, value) -> all.addAll(List.of(name, value)));
        String body = FormUploadTest.form(all.toArray(String[]::new));
        return send(
                SignedClient.request("POST", "/" + bucket, body.length(), "content-type", FormUploadTest.FORM_TYPE),
                body);
    }

    RawClient.Response send(WireRequest request, String body) throws IOException {
        return new SignedClient(port, Clock.systemUTC()).send(request, body);
    }

    private String version2(String text) {
        return Base64.getEncoder().encodeToString(hmac("HmacSHA1", SignedClient.bytes(secretKey), text));
    }

    private static String sha256(String text) {
        return Payload.of(SignedClient.bytes(text)).text();
    }

    private static byte[] hmac(String algorithm, byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance(algorithm);
            mac.init(new SecretKeySpec(key, algorithm));
            return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }
}
