package flare.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.harness.S3Exchange.Response;
import flare.testing.Rounds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stores every kind of object with 4+2 through the S3 API, and reads it back after two of six disks are wiped. */
@Tag("slow")
class ErasureCodingEndToEndTest {

    private static final int MIB = 1024 * 1024;
    private static final String CRC32C_HEADER = "x-amz-checksum-crc32c";
    private static final String[] ENCRYPTED = {"x-amz-server-side-encryption", "AES256"};
    private static final byte[] NO_BODY = {};

    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<String, byte[]> objects = new LinkedHashMap<>();

    @Test
    void everyObjectSurvivesTheLossOfTwoDisks(@TempDir Path directory) throws IOException {
        Path data = directory.resolve("server");
        try (EmbeddedServer server = new EmbeddedServer(data, """
                flare.coding = "4+2", flare.data.nodes = 6, flare.copy-lag-time = 1m, flare.health.timeout = 30s
                """)) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> server.admin("/health/ready").statusCode() == 200);
            S3Exchange s3 = new S3Exchange(server.flare::objects);

            put(s3, "plain", 17 * MIB + 1);
            put(s3, "encrypted", 6 * MIB + 2, ENCRYPTED);
            putInParts(s3, "parts");
            putInParts(s3, "encrypted-parts", ENCRYPTED);
            long objectBytes =
                    objects.values().stream().mapToLong(bytes -> bytes.length).sum();
            assertThat((double) chunkFileBytes(data) / objectBytes).isBetween(1.49, 1.55);
            put(s3, "small", 100_000);
            put(s3, "short-stripe", 300_000);
            copy(s3, "plain", "copy");
            copy(s3, "parts", "encrypted-copy", ENCRYPTED);
            copy(s3, "encrypted", "decrypted-copy");
            if (Rounds.isAll()) {
                readEverything(s3);
            }

            for (String disk : List.of("data-2", "data-5")) {
                Files.move(data.resolve(disk), directory.resolve(disk));
                Files.createDirectories(data.resolve(disk));
            }

            readEverything(s3);
        }
    }

    private void put(S3Exchange s3, String key, int size, String... headers) throws IOException {
        byte[] bytes = randomBytes(size);
        s3.send("PUT", "/object/" + key, bytes, headers).is(200);
        objects.put(key, bytes);
    }

    private void putInParts(S3Exchange s3, String key, String... headers) throws IOException {
        String[] options = Stream.concat(
                        Stream.of("x-amz-checksum-algorithm", "CRC32C", "x-amz-checksum-type", "FULL_OBJECT"),
                        Stream.of(headers))
                .toArray(String[]::new);
        String upload = s3.send("POST", "/object/" + key + "?uploads", NO_BODY, options)
                .is(200)
                .texts("InitiateMultipartUploadResult", "UploadId")
                .get(0);
        String target = "/object/" + key + "?uploadId=" + upload;
        byte[] bytes = randomBytes(7 * MIB);
        StringBuilder document = new StringBuilder("<CompleteMultipartUpload>");
        for (int number = 1; number <= 2; number++) {
            byte[] part = Arrays.copyOfRange(bytes, (number - 1) * 5 * MIB, Math.min(bytes.length, number * 5 * MIB));
            Response stored = s3.send("PUT", target + "&partNumber=" + number, part, CRC32C_HEADER, crc32c(part))
                    .is(200);
            document.append("<Part><PartNumber>%d</PartNumber><ETag>%s</ETag><ChecksumCRC32C>%s</ChecksumCRC32C></Part>"
                    .formatted(number, stored.header("etag"), crc32c(part)));
        }
        document.append("</CompleteMultipartUpload>");
        s3.send("POST", target, document.toString().getBytes(UTF_8), CRC32C_HEADER, crc32c(bytes))
                .is(200);
        objects.put(key, bytes);
    }

    private void copy(S3Exchange s3, String source, String key, String... headers) throws IOException {
        String[] options = Stream.concat(Stream.of("x-amz-copy-source", "/object/" + source), Stream.of(headers))
                .toArray(String[]::new);
        s3.send("PUT", "/object/" + key, NO_BODY, options).is(200);
        objects.put(key, objects.getOrDefault(source, NO_BODY));
    }

    private void readEverything(S3Exchange s3) throws IOException {
        for (Map.Entry<String, byte[]> object : objects.entrySet()) {
            String target = "/object/" + object.getKey();
            byte[] bytes = object.getValue();
            Response whole = s3.send("GET", target, NO_BODY, "x-amz-checksum-mode", "ENABLED")
                    .is(200);
            assertBody(whole, bytes);
            assertThat(whole.header(CRC32C_HEADER)).as("checksum of %s", target).isEqualTo(crc32c(bytes));
            for (int maxLength : List.of(1, 70_000, 70_000, 3 * MIB, Integer.MAX_VALUE)) {
                int from = random.nextInt(bytes.length);
                int until = from + Math.min(maxLength, bytes.length - from);
                Response range = s3.send("GET", target, NO_BODY, "range", "bytes=" + from + "-" + (until - 1));
                assertBody(range.is(206), Arrays.copyOfRange(bytes, from, until));
            }
        }
    }

    private static void assertBody(Response response, byte[] expected) {
        assertThat(Arrays.mismatch(response.body(), expected))
                .as("first wrong byte of %s", response)
                .isEqualTo(-1);
    }

    /** Returns the size of the chunk files, which hold all shards longer than 256 KiB. */
    private static long chunkFileBytes(Path data) throws IOException {
        long total = 0;
        for (int disk = 1; disk <= 6; disk++) {
            try (Stream<Path> files = Files.walk(data.resolve("data-" + disk).resolve("chunks"))) {
                total += files.filter(Files::isRegularFile)
                        .mapToLong(file -> file.toFile().length())
                        .sum();
            }
        }
        return total;
    }

    private byte[] randomBytes(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }

    private static String crc32c(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(Integer.BYTES)
                        .putInt((int) crc.getValue())
                        .array());
    }
}
