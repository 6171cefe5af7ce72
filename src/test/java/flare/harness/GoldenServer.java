package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.Signer;
import flare.auth.sigv4.WireRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Writes and verifies the objects, buckets and users of a {@link GoldenStore} up to feature level 9. */
final class GoldenServer {

    static final String ROOT_SECRET = "the-secret-of-nobodys-root";
    static final Signer ROOT = signer("root", ROOT_SECRET);

    private static final String ANNAS_SECRET = "the-secret-of-nobodys-anna";
    /** A user with read-only access to everything. */
    static final Signer ANNA = signer("ANNA", ANNAS_SECRET);

    private static final String BERTS_SECRET = "the-secret-of-nobodys-bert";

    private static final Duration LIMIT = Duration.ofMinutes(1);
    static final int CHUNK_BYTES = 64 * 1024;

    private static final String LIKE_ALL_OTHERS = ", in a line that goes on and ends as all others do\n";
    private static final String INLINE = text("inline", 100);
    private static final String ONE_CHUNK = text("one chunk", 20_000);
    private static final String CHUNKS = text("chunks", CHUNK_BYTES * 5 / 2);
    private static final String PART = text("part", CHUNK_BYTES + 1);
    private static final String LAST_PART = text("last part", 10);
    private static final String OLDER = text("older", 30_000);
    private static final String NEWER = text("newer", 200);
    private static final String PUBLIC = text("public", 5_000);
    /** Long enough to be erasure coded, with a short last data shard. */
    private static final String CODED = text("coded", 300_000);

    private static final String RECODED = text("recoded", 280_000);

    /** The value of the cluster setting {@code coding}, and the scheme that results from it. */
    record Scheme(String setting, String shards) {
        int codedBytes(URI admin) throws IOException {
            return Admin.status(admin).at("/stripes/bytesByScheme/" + shards).asInt();
        }
    }

    private final HttpClient http = HttpClient.newHttpClient();
    private final URI objects;

    /**
     * Creates a client for the fixture's data.
     *
     * @param objects the S3 endpoint of a server with the credentials {@link #ROOT}
     */
    GoldenServer(URI objects) {
        this.objects = objects;
    }

    void write(URI admin) throws Exception {
        put("/object/inline", INLINE);
        put("/object/one-chunk", ONE_CHUNK);
        put("/object/chunks", CHUNKS);
        String upload = first("UploadId", send(ROOT, "POST", "/object/parts?uploads", ""));
        put("/object/parts?partNumber=1&uploadId=" + upload, PART);
        put("/object/parts?partNumber=2&uploadId=" + upload, LAST_PART);
        List<String> tags = all("ETag", send(ROOT, "GET", "/object/parts?uploadId=" + upload, ""));
        send(
                ROOT,
                "POST",
                "/object/parts?uploadId=" + upload,
                "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + tags.get(0)
                        + "</ETag></Part><Part><PartNumber>2</PartNumber><ETag>" + tags.get(1)
                        + "</ETag></Part></CompleteMultipartUpload>");
        put("/versioned", "");
        put("/versioned?versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        put("/versioned/key", OLDER);
        put("/versioned/key", NEWER);
        send(ROOT, "DELETE", "/versioned/key", "");
        put("/open", "");
        put("/open?policy", """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject",
                 "Resource": "arn:aws:s3:::open/*"}]}""");
        put("/open/public", PUBLIC);
        order(admin, "/admin/users/anna", "{\"accessKey\": \"ANNA\", \"secretKey\": \"" + ANNAS_SECRET + "\"}");
        order(admin, "/admin/users/anna/policies/readonly", "");
        assertIntact();
    }

    /** Adds the features of levels 3 and 4: a lock, a quota, encryption and lifecycle rules. Small chunks are in packs. */
    void writeLevel4(URI admin) throws Exception {
        put(
                "/versioned?object-lock",
                "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>"
                        + "</ObjectLockConfiguration>");
        put(
                "/versioned/key?retention&versionId=" + oldestVersion(),
                "<Retention><Mode>COMPLIANCE</Mode><RetainUntilDate>2999-01-01T00:00:00Z</RetainUntilDate></Retention>");
        put(
                "/open?lifecycle",
                "<LifecycleConfiguration><Rule><ID>a-century</ID><Status>Enabled</Status><Filter/>"
                        + "<Expiration><Days>36500</Days></Expiration></Rule></LifecycleConfiguration>");
        put(
                "/open?encryption",
                "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"
                        + "<SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule>"
                        + "</ServerSideEncryptionConfiguration>");
        put("/open/encrypted", ONE_CHUNK);
        Admin.post(admin, "/admin/buckets/quota?bucket=object&max-objects=4");
        assertLevel4Intact();
    }

    /** Checks the data and settings of {@link #writeLevel4}. */
    void assertLevel4Intact() throws Exception {
        HttpResponse<String> encrypted = answer(Optional.of(ANNA), "GET", "/open/encrypted", "");
        assertThat(encrypted.body()).isEqualTo(ONE_CHUNK);
        assertThat(encrypted.headers().firstValue("x-amz-server-side-encryption"))
                .hasValue("AES256");
        assertThat(encrypted.headers().firstValue("x-amz-expiration").orElseThrow())
                .contains("a-century");
        String locked = "versionId=" + oldestVersion();
        assertThat(send(ROOT, "GET", "/versioned/key?retention&" + locked, "")).contains("COMPLIANCE", "2999-01-01");
        assertThat(answer(Optional.of(ROOT), "DELETE", "/versioned/key?" + locked, "")
                        .statusCode())
                .isEqualTo(403);
        assertThat(answer(Optional.of(ROOT), "PUT", "/object/fifth", "fifth").body())
                .contains("QuotaExceeded");
    }

    /** Adds an erasure coded object. Must precede {@link #writeLevel4}, because ciphertext would make the archive much larger. */
    void writeLevel6(URI admin, Scheme scheme) throws Exception {
        put("/open/coded", CODED);
        assertLevel6Intact(admin, scheme);
    }

    /** Checks the erasure coded object, its stripe totals and the coding scheme. */
    void assertLevel6Intact(URI admin, Scheme scheme) throws Exception {
        assertCoded(admin, scheme, CODED.length());
    }

    private void assertCoded(URI admin, Scheme scheme, int codedBytes) throws Exception {
        assertThat(read("/open/coded")).isEqualTo(CODED);
        assertThat(scheme.codedBytes(admin)).isEqualTo(codedBytes);
        assertThat(Admin.send(HttpRequest.newBuilder(admin.resolve("/admin/settings")))
                        .path("coding")
                        .asText())
                .isEqualTo(scheme.setting());
    }

    /** Recodes a blob that two objects and an open upload share. The upload keeps the old blob with its successor. */
    void writeLevel7(URI admin, Scheme scheme) throws Exception {
        Admin.post(admin, "/admin/settings?coding=off");
        // Uploads see a change of the settings only after a short delay.
        await().atMost(LIMIT).until(() -> {
            put("/open/recoded", RECODED);
            return scheme.codedBytes(admin) == CODED.length();
        });
        copy("/open/recoded", "/open/recoded-copy");
        copy(
                "/open/recoded",
                "/open/unfinished?partNumber=1&uploadId="
                        + first("UploadId", send(ROOT, "POST", "/open/unfinished?uploads", "")));
        Admin.post(admin, "/admin/settings?coding=" + scheme.setting().replace("+", "%2B"));
        assertThat(recode(admin)).isEqualTo(RECODED.length());
    }

    /** Checks the data of levels 6 and 7, and the saved state of the recode. */
    void assertLevel7Intact(URI admin, Scheme scheme) throws Exception {
        assertCoded(admin, scheme, CODED.length() + RECODED.length());
        assertThat(read("/open/recoded")).isEqualTo(RECODED);
        assertThat(read("/open/recoded-copy")).isEqualTo(RECODED);
        JsonNode recode = Admin.status(admin).path("recode");
        assertThat(recode.path("state").asText()).isEqualTo("done");
        assertThat(recode.path("doneBytes").asInt()).isEqualTo(RECODED.length());
        // A server with listed disks backs up its metadata by itself after a recode.
        if (!scheme.setting().equals("auto")) {
            assertThat(recode.path("exportNeeded").asBoolean()).isTrue();
        }
        assertThat(Admin.post(admin, "/admin/fsck").path("problems").asInt(-1)).isZero();
    }

    /** Adds a website configuration, and a user with a declared key. */
    void writeLevel8(URI admin) throws Exception {
        put(
                "/open?website",
                "<WebsiteConfiguration><IndexDocument><Suffix>public</Suffix></IndexDocument></WebsiteConfiguration>");
        apply(
                admin,
                false,
                "users.bert { policies = [readonly], keys = [{ access-key = BERT, secret-key = " + BERTS_SECRET
                        + " }] }");
        assertLevel8Intact(admin);
    }

    /** Checks the website configuration, and that the declared key works and is still marked as declared. */
    void assertLevel8Intact(URI admin) throws Exception {
        assertThat(send(ROOT, "GET", "/open?website", "")).contains("<Suffix>public</Suffix>");
        assertThat(send(signer("BERT", BERTS_SECRET), "GET", "/object/inline", ""))
                .isEqualTo(INLINE);
        assertThat(apply(admin, true, "users { anna.keys = [], bert.keys = [] }")
                        .findValuesAsText("action"))
                .containsExactly("remove key BERT");
    }

    /** Checks that the group's policy and the key's limit of {@link GoldenIdentities} both apply. */
    void assertLevel9Intact(URI admin) throws Exception {
        GoldenIdentities.assertIntact(admin);
        Signer clara = signer(GoldenIdentities.ACCESS_KEY, GoldenIdentities.SECRET);
        assertThat(send(clara, "GET", "/object/inline", "")).isEqualTo(INLINE);
        assertThat(answer(Optional.of(clara), "GET", "/open/coded?tagging", "").statusCode())
                .isEqualTo(403);
        assertThat(answer(Optional.of(clara), "DELETE", "/object/inline", "").body())
                .contains("the limit of the access key");
    }

    static JsonNode apply(URI admin, boolean dryRun, String declaration) throws IOException {
        return Admin.send(HttpRequest.newBuilder(admin.resolve("/admin/apply?dry-run=" + dryRun))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString("{\"text\": \"" + declaration + "\"}")));
    }

    /** Completes the open upload of level 7, and checks that a recode switches it to the stored successor. */
    void assertSuccessorIsReused(URI admin) throws Exception {
        String upload = "/open/unfinished?uploadId=" + first("UploadId", send(ROOT, "GET", "/open?uploads", ""));
        send(
                ROOT,
                "POST",
                upload,
                "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"
                        + first("ETag", send(ROOT, "GET", upload, "")) + "</ETag></Part></CompleteMultipartUpload>");
        long before = Admin.status(admin).at("/space/stored/blobBytes").asLong();
        assertThat(recode(admin)).as("bytes rewritten").isZero();
        assertThat(Admin.status(admin).at("/space/stored/blobBytes").asLong()).isEqualTo(before - RECODED.length());
        assertThat(read("/open/unfinished")).isEqualTo(RECODED);
    }

    /** Runs a recode, and returns the number of bytes that it rewrote. */
    private static long recode(URI admin) throws IOException {
        Admin.post(admin, "/admin/recode/start");
        return await().atMost(LIMIT)
                .until(
                        () -> Admin.status(admin).path("recode"),
                        recode -> recode.path("state").asText().equals("done"))
                .path("doneBytes")
                .asLong();
    }

    private void copy(String source, String target) throws Exception {
        HttpResponse<String> response =
                answer(Optional.of(ROOT), "PUT", target, "", Map.of("x-amz-copy-source", source));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    /** Copies until a response is sent before its commit, so that the version gets an announced id (level 13). */
    void writeAnnouncedVersion() throws Exception {
        put("/announced", "");
        put("/announced?versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        Map<String, String> headers =
                Map.of("x-amz-copy-source", "/object/chunks", "x-amz-checksum-algorithm", "SHA256");
        await().atMost(LIMIT)
                .until(() -> answer(Optional.of(ROOT), "PUT", "/announced/key", "", headers)
                        .headers()
                        .firstValue("x-amz-version-id")
                        .orElseThrow()
                        .contains("-"));
        put("/announced/key", NEWER);
        assertAnnouncedVersionIntact();
    }

    private void assertAnnouncedVersionIntact() throws Exception {
        String announced = all("VersionId", read("/announced?versions")).get(1);
        assertThat(read("/announced/key?versionId=" + announced)).isEqualTo(CHUNKS);
    }

    private String oldestVersion() throws Exception {
        return all("VersionId", read("/versioned?versions")).get(2);
    }

    /**
     * Asserts that all data is intact and readable by the stored user, and anonymously where a bucket policy allows it.
     */
    void assertIntact() throws Exception {
        assertThat(read("/object/inline")).isEqualTo(INLINE);
        assertThat(read("/object/one-chunk")).isEqualTo(ONE_CHUNK);
        assertThat(read("/object/chunks")).isEqualTo(CHUNKS);
        assertThat(read("/object/parts")).isEqualTo(PART + LAST_PART);
        assertThat(all("Key", read("/object?list-type=2"))).containsExactly("chunks", "inline", "one-chunk", "parts");
        List<String> buckets = all("Name", send(ROOT, "GET", "/", ""));
        if (buckets.contains("announced")) {
            assertAnnouncedVersionIntact();
        }
        assertThat(buckets)
                .filteredOn(name -> !name.equals(GoldenImport.BUCKET) && !name.equals(GoldenEvents.BUCKET))
                .filteredOn(name -> !GoldenOrdering.BUCKETS.contains(name) && !name.equals("announced"))
                .filteredOn(name -> !GoldenHistory.BUCKETS.contains(name) && !name.equals(GoldenKeys.BUCKET))
                .containsExactly("object", "open", "versioned");
        assertThat(answer(Optional.of(ANNA), "GET", "/versioned/key", "").statusCode())
                .isEqualTo(404);
        String versions = read("/versioned?versions");
        List<String> ids = all("VersionId", versions);
        assertThat(versions).containsOnlyOnce("<DeleteMarker>");
        assertThat(ids).hasSize(3);
        assertThat(read("/versioned/key?versionId=" + ids.get(1))).isEqualTo(NEWER);
        assertThat(read("/versioned/key?versionId=" + ids.get(2))).isEqualTo(OLDER);
        assertThat(answer(Optional.empty(), "GET", "/open/public", "").body()).isEqualTo(PUBLIC);
        assertThat(answer(Optional.empty(), "GET", "/object/inline", "").statusCode())
                .isEqualTo(403);
        assertThat(answer(Optional.of(ANNA), "PUT", "/object/more", "more").statusCode())
                .isEqualTo(403);
    }

    void put(String target, String body) throws Exception {
        send(ROOT, "PUT", target, body);
    }

    String read(String target) throws Exception {
        return send(ANNA, "GET", target, "");
    }

    String send(Signer signer, String method, String target, String body) throws Exception {
        HttpResponse<String> response = answer(Optional.of(signer), method, target, body);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, target, response.body())
                .isIn(200, 204);
        return response.body();
    }

    HttpResponse<String> answer(Optional<Signer> signer, String method, String target, String body) throws Exception {
        return answer(signer, method, target, body, Map.of());
    }

    HttpResponse<String> answer(
            Optional<Signer> signer, String method, String target, String body, Map<String, String> headers)
            throws Exception {
        URI plain = objects.resolve(target);
        Map<String, List<String>> signedHeaders = new TreeMap<>(Map.of("host", List.of(plain.getAuthority())));
        headers.forEach((name, value) -> signedHeaders.put(name, List.of(value)));
        WireRequest request = new WireRequest(
                method,
                plain.getRawPath(),
                Optional.ofNullable(plain.getRawQuery()).orElse(""),
                signedHeaders);
        WireRequest signed = signer.map(by -> by.presign(request, Instant.now(), Duration.ofMinutes(5)))
                .orElse(request);
        String query = signed.rawQuery().isEmpty() ? "" : "?" + signed.rawQuery();
        byte[] md5 = MessageDigest.getInstance("MD5").digest(body.getBytes(StandardCharsets.UTF_8));
        HttpRequest.Builder builder = HttpRequest.newBuilder(objects.resolve(signed.rawPath() + query));
        headers.forEach(builder::header);
        return http.send(
                builder.header("Content-MD5", Base64.getEncoder().encodeToString(md5))
                        .method(method, BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }

    void order(URI admin, String path, String json) throws Exception {
        Admin.send(HttpRequest.newBuilder(admin.resolve(path))
                .header("Content-Type", "application/json")
                .PUT(BodyPublishers.ofString(json)));
    }

    static Signer signer(String key, String secret) {
        return new Signer(new AccessKeyId(key), SecretKey.of(secret), "us-east-1");
    }

    /** Returns text of the given length that is unique to the name and offset but compresses well. */
    static String text(String name, int bytes) {
        StringBuilder text = new StringBuilder();
        for (int line = 0; text.length() < bytes; line++) {
            text.append(name).append(' ').append(line).append(LIKE_ALL_OTHERS);
        }
        return text.substring(0, bytes);
    }

    static String first(String element, String document) {
        return all(element, document).get(0);
    }

    static List<String> all(String element, String document) {
        return Pattern.compile("<" + element + ">([^<]*)</")
                .matcher(document)
                .results()
                .map((MatchResult found) -> found.group(1))
                .toList();
    }

    static void unpack(InputStream archive, Path directory) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(archive, StandardCharsets.UTF_8)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.copy(zip, file);
                }
            }
        }
    }
}
