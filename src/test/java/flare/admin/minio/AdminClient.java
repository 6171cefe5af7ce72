package flare.admin.minio;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.Payload;
import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.Signer;
import flare.auth.sigv4.WireRequest;
import flare.s3.StsClient;
import flare.testing.Seed;
import flare.util.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** Calls MinIO's admin API as mc does. In request bodies, single quotes stand for double quotes. */
record AdminClient(URI server, String accessKey, String secret, Optional<String> token) {

    static final String PREFIX = "/minio/admin/v3/";

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Random RANDOM = new Random(Seed.VALUE);

    record Response(int status, byte[] body) {

        String text() {
            return new String(body, UTF_8);
        }

        JsonNode json() {
            return parse(ok().body);
        }

        Response ok() {
            assertThat(status).as(text()).isBetween(200, 204);
            return this;
        }

        void isError(int expectedStatus, String code, String messagePart) {
            assertThat(status).as(text()).isEqualTo(expectedStatus);
            assertThat(parse(body).path("Code").asText()).isEqualTo(code);
            assertThat(parse(body).path("Message").asText()).contains(messagePart);
        }
    }

    /** Returns a client for a key whose secret key follows from its name. */
    AdminClient as(String key) {
        return new AdminClient(server, key, secretOf(key), Optional.empty());
    }

    static String secretOf(String key) {
        return "s3cret-of-" + key;
    }

    Response call(String method, String call, String json) {
        return send(signer(""), method, PREFIX + call, quoted(json));
    }

    Response get(String call) {
        return call("GET", call, "");
    }

    Response callEncrypted(String method, String call, String json) {
        return send(
                signer(""),
                method,
                PREFIX + call,
                EncryptedBody.newKey(false, key(), RANDOM).encrypt(quoted(json), RANDOM));
    }

    JsonNode decrypt(Response response) {
        byte[] body = response.ok().body();
        return parse(EncryptedBody.keyOf(body, key()).decrypt(body));
    }

    JsonNode getEncrypted(String call) {
        return decrypt(getAs("MinIO (linux; amd64) madmin-go/3.0.70", call));
    }

    Response getAs(String userAgent, String call) {
        WireRequest plain = wire("GET", PREFIX + call);
        Map<String, List<String>> headers = new HashMap<>(plain.headers());
        headers.put("user-agent", List.of(userAgent));
        WireRequest request = new WireRequest("GET", plain.rawPath(), plain.rawQuery(), headers);
        return send(signer("").sign(request, Payload.of(new byte[0]), Instant.now()), new byte[0]);
    }

    AdminClient addUser(String name, String... policies) {
        callEncrypted(
                        "PUT",
                        "add-user?accessKey=" + name,
                        "{'secretKey': '" + secretOf(name) + "', 'status': 'enabled'}")
                .ok();
        for (String policy : policies) {
            attach(policy, "user", name).ok();
        }
        return as(name);
    }

    Response attach(String policy, String kind, String name) {
        return callEncrypted(
                "POST", "idp/builtin/policy/attach", "{'policies': ['%s'], '%s': '%s'}".formatted(policy, kind, name));
    }

    /** @param more further fields, each after a comma */
    Response addKey(String user, String key, String more) {
        return callEncrypted(
                "PUT",
                "add-service-account",
                "{'targetUser': '%s', 'accessKey': '%s', 'secretKey': '%s'%s}"
                        .formatted(user, key, secretOf(key), more));
    }

    /** Returns the status of an S3 request. */
    int s3(String method, String path) {
        return send(signer("us-east-1"), method, path, new byte[0]).status();
    }

    /** Returns a client with temporary credentials from STS. */
    AdminClient session(String... parameters) throws IOException {
        StsClient session = new StsClient(server.getPort(), accessKey, secret, "").assumeRole(parameters);
        return new AdminClient(server, session.accessKey(), session.secretKey(), Optional.of(session.token()));
    }

    Response getPresigned(String call) {
        WireRequest signed =
                signer("us-east-1").presign(wire("GET", PREFIX + call), Instant.now(), Duration.ofMinutes(1));
        return send(signed, new byte[0]);
    }

    Response send(Signer signer, String method, String target, byte[] body) {
        return send(signer.sign(wire(method, target), Payload.of(body), Instant.now()), body);
    }

    Signer signer(String region) {
        Signer signer = new Signer(new AccessKeyId(accessKey), key(), region);
        return token.map(signer::withSessionToken).orElse(signer);
    }

    WireRequest wire(String method, String target) {
        String[] parts = target.split("\\?", 2);
        return new WireRequest(
                method, parts[0], parts.length > 1 ? parts[1] : "", Map.of("host", List.of(server.getAuthority())));
    }

    /** Returns the body of an endless response. */
    BufferedReader stream(String call) throws IOException, InterruptedException {
        WireRequest signed = signer("").sign(wire("GET", PREFIX + call), Payload.of(new byte[0]), Instant.now());
        return new BufferedReader(new InputStreamReader(
                HTTP.send(request(signed, new byte[0]), HttpResponse.BodyHandlers.ofInputStream())
                        .body(),
                UTF_8));
    }

    private HttpRequest request(WireRequest wire, byte[] body) {
        String query = wire.rawQuery().isEmpty() ? "" : "?" + wire.rawQuery();
        HttpRequest.Builder request = HttpRequest.newBuilder(server.resolve(wire.rawPath() + query))
                .timeout(Duration.ofSeconds(30))
                .method(wire.method(), HttpRequest.BodyPublishers.ofByteArray(body));
        wire.headers().forEach((name, values) -> {
            if (!name.equals("host")) {
                request.header(name, values.get(0));
            }
        });
        return request.build();
    }

    Response send(WireRequest wire, byte[] body) {
        try {
            HttpResponse<byte[]> response = HTTP.send(request(wire, body), HttpResponse.BodyHandlers.ofByteArray());
            return new Response(response.statusCode(), response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private SecretKey key() {
        return SecretKey.of(secret);
    }

    static byte[] quoted(String json) {
        return json.replace('\'', '"').getBytes(UTF_8);
    }

    static JsonNode parse(byte[] json) {
        try {
            return Json.mapper().readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
