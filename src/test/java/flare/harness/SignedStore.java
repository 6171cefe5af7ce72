package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.auth.sigv4.Signer;
import flare.testing.Seed;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Sends signed S3 requests to random machines of a store, and reads every version that the store has. */
final class SignedStore {

    /** Requests for keys that contain this text carry an SSE-C key. */
    static final String CUSTOMER_KEY = "sse-c";

    private static final Pattern ENTRY = Pattern.compile("(?s)<(Version|DeleteMarker)>.*?</\\1>");
    private static final Pattern LATEST = Pattern.compile("<IsLatest>\\w+</IsLatest>");
    private static final Pattern STORED_HEADER =
            Pattern.compile("etag|last-modified|content-.*|x-amz-(meta|version|server-side|object-lock|tagging).*");
    private static final Map<String, String> CUSTOMER_HEADERS = Map.of(
            "x-forwarded-for", "127.0.0.1",
            "x-forwarded-proto", "https",
            "x-amz-server-side-encryption-customer-algorithm", "AES256",
            "x-amz-server-side-encryption-customer-key", Base64.getEncoder().encodeToString(new byte[32]),
            "x-amz-server-side-encryption-customer-key-md5", "cLyPS3KoaSFGi/joRB3OUQ==");

    /**
     * A version or a delete marker.
     *
     * @param listed its entry in the listing, without the flag that a later version would change
     * @param name the name for which {@link GoldenServer#text} returns its content, or empty if there is none
     */
    record Version(String listed, Map<String, List<String>> headers, String name, int length, int hash) {}

    private final Random random = new Random(Seed.VALUE);
    private final List<GoldenServer> machines;

    SignedStore(List<ServerProcess> servers) {
        machines = servers.stream()
                .map(server -> new GoldenServer(server.object("/")))
                .toList();
    }

    /** Sets the root credentials, and allows SSE-C without TLS. */
    static ServerProcess configure(ServerProcess server) {
        return server.environment("FLARE_ROOT_ACCESS_KEY", "root")
                .environment("FLARE_ROOT_SECRET_KEY", GoldenServer.ROOT_SECRET)
                .set("flare.http.trusted-proxies.0", "127.0.0.1");
    }

    /** Sends the request once. Throws {@link IOException} if its outcome is unknown. */
    HttpResponse<String> attempt(Signer signer, String method, String target, String body, Map<String, String> headers)
            throws Exception {
        Map<String, String> all = new HashMap<>(headers);
        if (target.contains(CUSTOMER_KEY)) {
            all.putAll(CUSTOMER_HEADERS);
        }
        HttpResponse<String> response =
                machines.get(random.nextInt(machines.size())).answer(Optional.of(signer), method, target, body, all);
        if (response.statusCode() >= 500) {
            throw new IOException(method + " " + target + ": " + response.body());
        }
        return response;
    }

    /** Repeats the request until its outcome is known. */
    HttpResponse<String> request(
            Signer signer, String method, String target, String body, Map<String, String> headers) {
        return await(method + " " + target)
                .atMost(Duration.ofMinutes(1))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> attempt(signer, method, target, body, headers), _ -> true);
    }

    /** Sends a request as root, which must succeed. */
    HttpResponse<String> send(String method, String target, String body, Map<String, String> headers) {
        HttpResponse<String> response = request(GoldenServer.ROOT, method, target, body, headers);
        assertThat(response.statusCode())
                .as(() -> method + " " + target + ": " + response.body())
                .isIn(200, 204);
        return response;
    }

    String send(String method, String target, String body) {
        return send(method, target, body, Map.of()).body();
    }

    void createVersioned(String bucket) {
        send("PUT", "/" + bucket, "");
        send(
                "PUT",
                "/" + bucket + "?versioning",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
    }

    /** Returns the versions of the buckets by their request targets. */
    Map<String, Version> readVersions(List<String> buckets) {
        Map<String, Version> versions = new TreeMap<>();
        for (String bucket : buckets) {
            String markers = "";
            do {
                String page = send("GET", "/" + bucket + "?versions" + markers, "");
                for (String entry :
                        ENTRY.matcher(page).results().map(MatchResult::group).toList()) {
                    String target = "/" + bucket + "/" + GoldenServer.first("Key", entry) + "?versionId="
                            + GoldenServer.first("VersionId", entry);
                    versions.put(
                            target, readVersion(target, LATEST.matcher(entry).replaceFirst("")));
                }
                markers = page.contains("<IsTruncated>true")
                        ? "&key-marker=" + S3Exchange.coded(GoldenServer.first("NextKeyMarker", page))
                                + "&version-id-marker=" + GoldenServer.first("NextVersionIdMarker", page)
                        : "";
            } while (!markers.isEmpty());
        }
        return versions;
    }

    private Version readVersion(String target, String listed) {
        if (listed.startsWith("<DeleteMarker>")) {
            return new Version(listed, Map.of(), "", 0, 0);
        }
        HttpResponse<String> response = send("GET", target, "", Map.of());
        Map<String, List<String>> headers = new TreeMap<>(response.headers().map());
        headers.keySet().removeIf(STORED_HEADER.asMatchPredicate().negate());
        String body = response.body();
        String name = body.substring(0, Math.max(0, body.indexOf(' ')));
        boolean isGenerated = body.equals(GoldenServer.text(name, body.length()));
        return new Version(listed, headers, isGenerated ? name : "", body.length(), body.hashCode());
    }
}
