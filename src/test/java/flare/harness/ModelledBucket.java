package flare.harness;

import static flare.harness.BucketModel.NULL_VERSION;
import static org.assertj.core.api.Assertions.assertThat;

import flare.harness.BucketModel.Content;
import flare.harness.BucketModel.Version;
import flare.harness.BucketModel.Versioning;
import flare.harness.S3Exchange.Response;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * Applies each request to both a server's bucket and a model, and checks that the response matches the model. All
 * choices depend only on the given random numbers and the bucket's contents, so any step can be omitted when shrinking.
 */
final class ModelledBucket {

    /** Some keys share a prefix. The last two sort differently as UTF-8 bytes than as Java strings. */
    private static final List<String> KEYS =
            List.of("a", "a/b", "a/b/c", "a/c", "a b+c", "b", "b//", "\uffee", "\ud83d\ude00");

    /** Sizes around the block size, the chunk size of 64 KiB, and the inline limit. */
    static final List<Integer> SIZES = List.of(0, 1, 100, 4_095, 4_096, 4_097, 65_535, 65_536, 65_537, 200_000);

    /** Sizes around the limit for erasure coding and around whole shards, and one that needs two stripes with 2+2. */
    static final List<Integer> STRIPE_SIZES = List.of(
            0, 100, 65_537, 262_144, 262_145, 393_216, 393_217, 524_287, 524_288, 700_001, 1_048_576, 8_388_609);

    private static final String NOTE = "x-amz-meta-note";
    private static final String ETAG = "etag";
    private static final String VERSION = "x-amz-version-id";
    private static final String MARKER = "x-amz-delete-marker";
    private static final byte[] NOTHING = {};

    private final S3Exchange server;
    private final String path;
    private final List<Integer> sizes;
    private final BucketModel model = new BucketModel();
    private final ModelledUploads uploads;
    private boolean encrypted;

    ModelledBucket(S3Exchange server, String name, List<Integer> sizes) throws IOException {
        this.sizes = sizes;
        this.server = server;
        this.path = "/" + name;
        this.uploads = new ModelledUploads(server, path, model, sizes);
        server.send("PUT", path, NOTHING).is(200);
    }

    void encryptByDefault() throws IOException {
        encrypted = true;
        String document = "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"
                + "<SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule>"
                + "</ServerSideEncryptionConfiguration>";
        server.send("PUT", path + "?encryption", document.getBytes(StandardCharsets.UTF_8))
                .is(200);
    }

    static byte[] someBytes(SplittableRandom random, List<Integer> sizes) {
        return new Body(random.nextLong(), sizes.get(random.nextInt(sizes.size()))).bytes();
    }

    static String someKey(SplittableRandom random) {
        return KEYS.get(random.nextInt(KEYS.size()));
    }

    String target(String key) {
        return path + "/" + S3Exchange.coded(key);
    }

    /** Runs one request, or a few related requests. */
    void step(SplittableRandom random) throws IOException {
        String key = someKey(random);
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3 -> put(key, random);
            case 4, 5, 6 -> get(key, random);
            case 7, 8 -> delete(key, random);
            case 9 -> deleteSome(random);
            case 10, 11 -> copy(key, random);
            case 12 -> list(random);
            case 13 -> listVersions(1 + random.nextInt(4));
            case 14 -> setVersioning(random.nextBoolean() ? Versioning.ENABLED : Versioning.SUSPENDED, random);
            default -> uploads.step(random);
        }
    }

    private void put(String key, SplittableRandom random) throws IOException {
        Content content = Content.of(someBytes(random, sizes), "n" + random.nextInt(100));
        Optional<Content> now = model.newest(key);
        List<String> headers = new ArrayList<>(List.of(NOTE, content.note()));
        int wanted = 200;
        switch (random.nextInt(8)) {
            case 0 -> {
                headers.addAll(List.of("If-None-Match", "*"));
                wanted = now.isPresent() ? 412 : 200;
            }
            case 1 -> {
                String etag = random.nextBoolean() ? now.map(Content::etag).orElse("none") : content.etag();
                headers.addAll(List.of("If-Match", '"' + etag + '"'));
                wanted = now.isEmpty() ? 404 : now.get().etag().equals(etag) ? 200 : 412;
            }
            default -> {}
        }
        Response response = server.send("PUT", target(key), content.bytes(), headers.toArray(String[]::new))
                .is(wanted);
        if (wanted == 200) {
            assertThat(response.header(ETAG)).isEqualTo('"' + content.etag() + '"');
            model.add(key, new Version(newVersion(model, response), Optional.of(content)));
        }
    }

    /** Returns the id of the version that a request created. Versions get unique ids only if versioning is enabled. */
    static String newVersion(BucketModel model, Response response) {
        String id = response.header(VERSION);
        assertThat(id.isEmpty() || id.equals(NULL_VERSION))
                .as("%s", response)
                .isEqualTo(model.versioning != Versioning.ENABLED);
        return id.isEmpty() ? NULL_VERSION : id;
    }

    /** Randomly returns either one of the key's versions or empty. */
    private Optional<Version> someVersion(String key, SplittableRandom random) {
        List<Version> versions = model.versions(key);
        return versions.isEmpty() || random.nextInt(3) > 0
                ? Optional.empty()
                : Optional.of(versions.get(random.nextInt(versions.size())));
    }

    private String target(String key, Optional<Version> version) {
        return target(key) + version.map(of -> "?versionId=" + of.id()).orElse("");
    }

    private void get(String key, SplittableRandom random) throws IOException {
        Optional<Version> version = someVersion(key, random);
        Optional<Content> content = version.isPresent() ? version.get().content() : model.newest(key);
        String target = target(key, version);
        if (content.isEmpty()) {
            Response response = server.send("GET", target, NOTHING).is(version.isPresent() ? 405 : 404);
            assertThat(response.header(MARKER)).isEqualTo(model.versions(key).isEmpty() ? "" : "true");
            return;
        }
        byte[] bytes = content.get().bytes();
        if (bytes.length > 0 && random.nextInt(3) == 0) {
            int from = random.nextInt(bytes.length);
            int to = from + random.nextInt(bytes.length);
            Response response = server.send("GET", target, NOTHING, "Range", "bytes=" + from + "-" + to)
                    .is(206);
            assertThat(response.body()).isEqualTo(Arrays.copyOfRange(bytes, from, Math.min(to + 1, bytes.length)));
            return;
        }
        check(target, version.map(Version::id), content.get(), random.nextInt(4) == 0);
    }

    private void check(String target, Optional<String> version, Content content, boolean headOnly) throws IOException {
        Response response = server.send(headOnly ? "HEAD" : "GET", target, NOTHING, "x-amz-checksum-mode", "ENABLED")
                .is(200);
        String checksum = response.header("x-amz-checksum-crc32c");
        // An object that was uploaded in parts may have no checksum.
        if (!checksum.isEmpty() || !content.etag().contains("-")) {
            assertThat(checksum).as("checksum of %s", response).isEqualTo(crc32c(content.bytes()));
        }
        assertThat(response.header("content-length")).isEqualTo("" + content.bytes().length);
        assertThat(response.header(ETAG)).isEqualTo('"' + content.etag() + '"');
        assertThat(response.header(NOTE)).isEqualTo(content.note());
        if (version.isPresent() && !version.get().equals(NULL_VERSION)) {
            assertThat(response.header(VERSION)).isEqualTo(version.get());
        }
        assertThat(headOnly || Arrays.equals(response.body(), content.bytes()))
                .as("bytes of %s", response)
                .isTrue();
    }

    private static String crc32c(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(Integer.BYTES)
                        .putInt((int) crc.getValue())
                        .array());
    }

    private void delete(String key, SplittableRandom random) throws IOException {
        Optional<Version> version = someVersion(key, random);
        Response response = server.send("DELETE", target(key, version), NOTHING).is(204);
        if (version.isPresent()) {
            assertThat(response.header(MARKER))
                    .isEqualTo(version.get().content().isEmpty() ? "true" : "");
            model.remove(key, version.get().id());
        } else {
            assertThat(response.header(MARKER)).isEqualTo(model.versioning == Versioning.OFF ? "" : "true");
            deleted(key, newVersion(model, response));
        }
    }

    private void deleted(String key, String marker) {
        if (model.versioning == Versioning.OFF) {
            model.remove(key, NULL_VERSION);
        } else {
            model.add(key, new Version(marker, Optional.empty()));
        }
    }

    private void deleteSome(SplittableRandom random) throws IOException {
        List<String> keys = IntStream.range(0, 1 + random.nextInt(4))
                .mapToObj(any -> someKey(random))
                .distinct()
                .toList();
        StringBuilder document = new StringBuilder("<Delete>");
        keys.forEach(key -> document.append("<Object><Key>").append(key).append("</Key></Object>"));
        byte[] body = document.append("</Delete>").toString().getBytes(StandardCharsets.UTF_8);
        String md5 = Base64.getEncoder().encodeToString(Content.md5(body));
        Response response =
                server.send("POST", path + "?delete", body, "Content-MD5", md5).is(200);
        List<String> reported = response.texts("Deleted", "Key");
        assertThat(reported).containsExactlyInAnyOrderElementsOf(keys);
        List<String> markers = response.texts("Deleted", "DeleteMarkerVersionId");
        assertThat(markers).hasSize(model.versioning == Versioning.OFF ? 0 : keys.size());
        for (int i = 0; i < keys.size(); i++) {
            deleted(reported.get(i), markers.isEmpty() ? NULL_VERSION : markers.get(i));
        }
    }

    private void copy(String to, SplittableRandom random) throws IOException {
        String from = someKey(random);
        Optional<Version> version = someVersion(from, random);
        Optional<Content> source = version.isPresent() ? version.get().content() : model.newest(from);
        boolean noted = random.nextBoolean();
        String note = "c" + random.nextInt(100);
        List<String> headers = new ArrayList<>(List.of("x-amz-copy-source", target(from, version)));
        if (noted) {
            headers.addAll(List.of("x-amz-metadata-directive", "REPLACE", NOTE, note));
        }
        // Default encryption counts as a change, so it allows a copy of an object onto itself.
        boolean ontoItself = from.equals(to) && version.isEmpty() && !noted && !encrypted;
        Response response = server.send("PUT", target(to), NOTHING, headers.toArray(String[]::new));
        if (ontoItself || source.isEmpty()) {
            response.is(ontoItself || version.isPresent() ? 400 : 404);
            return;
        }
        response.is(200);
        Content copied = noted ? source.get().noted(note) : source.get();
        assertThat(response.texts("CopyObjectResult", "ETag")).containsExactly('"' + copied.etag() + '"');
        model.add(to, new Version(newVersion(model, response), Optional.of(copied)));
    }

    private void setVersioning(Versioning to, SplittableRandom random) throws IOException {
        // Most buckets should stay unversioned for a while, or permanently.
        if (model.versioning == Versioning.OFF && random.nextInt(4) > 0) {
            return;
        }
        String word = to == Versioning.ENABLED ? "Enabled" : "Suspended";
        String document = "<VersioningConfiguration><Status>" + word + "</Status></VersioningConfiguration>";
        server.send("PUT", path + "?versioning", document.getBytes(StandardCharsets.UTF_8))
                .is(200);
        model.versioning = to;
    }

    private void list(SplittableRandom random) throws IOException {
        String prefix = List.of("", "", "a", "a/", "b", "x").get(random.nextInt(6));
        String delimiter = random.nextBoolean() ? "/" : "";
        String after = random.nextInt(3) == 0 && delimiter.isEmpty() ? someKey(random) : "";
        list(prefix, delimiter, after, 1 + random.nextInt(5));
    }

    private void list(String prefix, String delimiter, String after, int page) throws IOException {
        String query = path + "?list-type=2&max-keys=" + page + "&prefix=" + S3Exchange.coded(prefix) + "&delimiter="
                + delimiter + (after.isEmpty() ? "" : "&start-after=" + S3Exchange.coded(after));
        List<String> found = new ArrayList<>();
        Optional<String> token = Optional.of("");
        while (token.isPresent()) {
            Response response = server.send("GET", query + token.get(), NOTHING).is(200);
            List<String> listed = new ArrayList<>(response.texts("Contents", "Key"));
            listed.addAll(response.texts("CommonPrefixes", "Prefix"));
            listed.sort(BucketModel.LISTED);
            found.addAll(listed);
            token = response.texts("ListBucketResult", "NextContinuationToken").stream()
                    .findFirst()
                    .map(next -> "&continuation-token=" + S3Exchange.coded(next));
            assertThat(listed.size()).isLessThanOrEqualTo(page);
            assertThat(token.isEmpty() || listed.size() == page)
                    .as("%s is not a complete page", response)
                    .isTrue();
        }
        assertThat(found).as("%s", query).isEqualTo(model.listed(prefix, delimiter, after));
    }

    private void listVersions(int page) throws IOException {
        List<String> found = new ArrayList<>();
        String next = "";
        do {
            Response response = server.send("GET", path + "?versions&max-keys=" + page + next, NOTHING)
                    .is(200);
            found.addAll(response.versions());
            List<String> key = response.texts("ListVersionsResult", "NextKeyMarker");
            next = key.isEmpty()
                    ? ""
                    : "&key-marker=" + S3Exchange.coded(key.get(0))
                            + response.texts("ListVersionsResult", "NextVersionIdMarker").stream()
                                    .map(id -> "&version-id-marker=" + id)
                                    .findFirst()
                                    .orElse("");
        } while (!next.isEmpty());
        assertThat(found).isEqualTo(model.listedVersions());
    }

    /** Compares the whole bucket with the model, including the bytes of each version. */
    void compare() throws IOException {
        list("", "", "", 1_000);
        listVersions(1_000);
        uploads.compare();
        for (String key : KEYS) {
            for (Version version : model.versions(key)) {
                if (version.content().isPresent()) {
                    check(
                            target(key, Optional.of(version)),
                            Optional.of(version.id()),
                            version.content().get(),
                            false);
                }
            }
        }
    }
}
