package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.harness.BucketModel.Content;
import flare.harness.BucketModel.Version;
import flare.harness.S3Exchange.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The open multipart uploads of a modeled bucket. */
final class ModelledUploads {

    private static final int MAX_PARTS = 4;
    private static final byte[] NOTHING = {};

    /**
     * An uploaded part.
     *
     * @param etag for a copied range, not the MD5 of the bytes, because the server does not read them
     */
    private record Part(byte[] bytes, String etag) {}

    private record Upload(String key, String id, String note, NavigableMap<Integer, Part> parts) {}

    private final S3Exchange server;
    private final String path;
    private final BucketModel model;
    private final List<Integer> sizes;
    private final List<Upload> open = new ArrayList<>();

    ModelledUploads(S3Exchange server, String path, BucketModel model, List<Integer> sizes) {
        this.sizes = sizes;
        this.server = server;
        this.path = path;
        this.model = model;
    }

    void step(SplittableRandom random) throws IOException {
        if (open.isEmpty() || random.nextInt(6) == 0) {
            begin(random);
            return;
        }
        Upload upload = open.get(random.nextInt(open.size()));
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> put(upload, random);
            case 3, 4 -> copy(upload, random);
            case 5, 6 -> complete(upload, random);
            default -> {
                server.send("DELETE", target(upload), NOTHING).is(204);
                open.remove(upload);
            }
        }
    }

    private String target(Upload upload) {
        return path + "/" + S3Exchange.coded(upload.key) + "?uploadId=" + upload.id;
    }

    private String target(Upload upload, int part) {
        return target(upload) + "&partNumber=" + part;
    }

    private void begin(SplittableRandom random) throws IOException {
        String key = ModelledBucket.someKey(random);
        String note = "u" + random.nextInt(100);
        Response response = server.send(
                        "POST", path + "/" + S3Exchange.coded(key) + "?uploads", NOTHING, "x-amz-meta-note", note)
                .is(200);
        String id = response.texts("InitiateMultipartUploadResult", "UploadId").get(0);
        open.add(new Upload(key, id, note, new TreeMap<>()));
    }

    private void put(Upload upload, SplittableRandom random) throws IOException {
        int number = 1 + random.nextInt(MAX_PARTS);
        byte[] bytes = ModelledBucket.someBytes(random, sizes);
        Response response = server.send("PUT", target(upload, number), bytes).is(200);
        assertThat(response.header("etag")).isEqualTo(etag(bytes));
        upload.parts.put(number, new Part(bytes, etag(bytes)));
    }

    private void copy(Upload upload, SplittableRandom random) throws IOException {
        int number = 1 + random.nextInt(MAX_PARTS);
        String from = ModelledBucket.someKey(random);
        Optional<Content> source = model.newest(from);
        String header = path + "/" + S3Exchange.coded(from);
        if (source.isEmpty()) {
            server.send("PUT", target(upload, number), NOTHING, "x-amz-copy-source", header)
                    .is(404);
            return;
        }
        byte[] bytes = source.get().bytes();
        List<String> headers = new ArrayList<>(List.of("x-amz-copy-source", header));
        if (bytes.length > 0 && random.nextBoolean()) {
            int begin = random.nextInt(bytes.length);
            int end = begin + random.nextInt(bytes.length - begin);
            headers.addAll(List.of("x-amz-copy-source-range", "bytes=" + begin + "-" + end));
            bytes = Arrays.copyOfRange(bytes, begin, end + 1);
        }
        Response response = server.send("PUT", target(upload, number), NOTHING, headers.toArray(String[]::new))
                .is(bytes.length == 0 ? 400 : 200);
        if (bytes.length > 0) {
            upload.parts.put(number, copied(response, bytes));
        }
    }

    private static Part copied(Response response, byte[] bytes) {
        return new Part(bytes, response.texts("CopyPartResult", "ETag").get(0));
    }

    /** Completes the upload with some of its parts. A part that has been replaced must be rejected. */
    private void complete(Upload upload, SplittableRandom random) throws IOException {
        StringBuilder document = new StringBuilder("<CompleteMultipartUpload>");
        List<Part> parts = new ArrayList<>();
        boolean wrong = random.nextInt(4) == 0;
        for (Map.Entry<Integer, Part> entry : upload.parts.entrySet()) {
            if (random.nextInt(4) > 0) {
                Part part = entry.getValue();
                parts.add(part);
                String etag = wrong ? etag(new byte[] {1, 2, 3}) : part.etag;
                document.append("<Part><PartNumber>").append(entry.getKey()).append("</PartNumber><ETag>");
                document.append(etag).append("</ETag></Part>");
            }
        }
        byte[] body = document.append("</CompleteMultipartUpload>").toString().getBytes(StandardCharsets.UTF_8);
        Response response = server.send("POST", target(upload), body);
        boolean tooSmall = parts.stream().limit(Math.max(0, parts.size() - 1)).anyMatch(part -> part.bytes.length == 0);
        if (wrong || tooSmall || parts.isEmpty()) {
            response.is(400);
            return;
        }
        response.is(200);
        String etag =
                response.texts("CompleteMultipartUploadResult", "ETag").get(0).replace("\"", "");
        Content content = Content.ofParts(parts.stream().map(Part::bytes).toList(), upload.note);
        if (parts.stream().allMatch(part -> part.etag.equals(etag(part.bytes)))) {
            assertThat(etag).isEqualTo(content.etag());
        } else {
            content = new Content(content.bytes(), etag, content.note());
        }
        model.add(upload.key, new Version(ModelledBucket.newVersion(model, response), Optional.of(content)));
        open.remove(upload);
    }

    private static String etag(byte[] bytes) {
        return '"' + HexFormat.of().formatHex(Content.md5(bytes)) + '"';
    }

    void compare() throws IOException {
        assertThat(server.send("GET", path + "?uploads", NOTHING).is(200).texts("Upload", "UploadId"))
                .containsExactlyInAnyOrderElementsOf(
                        open.stream().map(Upload::id).toList());
        for (Upload upload : open) {
            Response response = server.send("GET", target(upload), NOTHING).is(200);
            assertThat(response.texts("Part", "ETag"))
                    .isEqualTo(upload.parts.values().stream().map(Part::etag).toList());
            assertThat(response.texts("Part", "PartNumber"))
                    .isEqualTo(
                            upload.parts.keySet().stream().map(String::valueOf).toList());
        }
    }
}
